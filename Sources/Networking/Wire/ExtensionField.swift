import SwiftProtobuf

/// A field that a later version adds to a signed message of the third network format.
///
/// It always holds bytes, so that whether a message is valid never depends on knowing the field.
public struct ExtensionField: Hashable, Sendable {
  /// The field numbers that are left to later versions.
  public static let numbers: ClosedRange<UInt32> = 20...536_870_911
  private static let lengthDelimited: UInt64 = 2

  public let number: UInt32
  /// Its content.
  public let value: [UInt8]

  /// - Precondition: `number` is one of ``numbers``.
  public init(number: UInt32, value: [UInt8]) {
    precondition(Self.numbers.contains(number), "field \(number) is not left to later versions")
    self.number = number
    self.value = value
  }

  /// Whether a reader has to understand it. As in Lightning's BOLT 1, an odd number may be skipped.
  public var isRequired: Bool { number.isMultiple(of: 2) }

  /// The canonical encoding.
  public func encoded() -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.append(varint: UInt64(number) << 3 | Self.lengthDelimited)
    bytes.append(varint: UInt64(value.count))
    return bytes + value
  }

  /// Reads the fields with which a message ends; nil unless they are extension fields, canonical and ascending.
  public static func list(decoding bytes: UnsafeRawBufferPointer) -> [ExtensionField]? {
    var fields: [ExtensionField] = []
    var position = 0
    while position < bytes.count {
      guard let tag = bytes.varint(at: &position), tag & 7 == lengthDelimited,
        let number = UInt32(exactly: tag >> 3), numbers.contains(number), number > fields.last?.number ?? 0,
        let length = bytes.varint(at: &position), length <= UInt64(bytes.count - position)
      else { return nil }
      let end = position + Int(length)
      fields.append(ExtensionField(number: number, value: Array(bytes[position..<end])))
      position = end
    }
    return fields
  }
}

extension SwiftProtobuf.Message {
  /// The message's own extension fields; nil if it has other unknown fields.
  public var extensionFields: [ExtensionField]? { unknownFields.data.withUnsafeBytes(ExtensionField.list) }

  /// Whether the message itself has an extension field that a reader has to understand.
  public var hasRequiredExtension: Bool { extensionFields?.contains(where: \.isRequired) == true }

  /// Adds an extension field behind all others.
  public mutating func append(_ field: ExtensionField) {
    do {
      try merge(serializedBytes: field.encoded())
    } catch {
      preconditionFailure("an extension field does not decode: \(error)")
    }
  }

  /// Removes the message's own extension fields. Other unknown fields stay.
  fileprivate mutating func dropExtensionFields() {
    if extensionFields != nil { unknownFields = UnknownStorage() }
  }
}

extension WireOperation {
  /// Like `decodeCanonical`, but an operation may be one extension field, and orders and checkpoints may end with some.
  public static func decodeExtensible(_ bytes: [UInt8]) throws(WireError) -> WireOperation {
    let known = try decode(bytes)
    if known.encoded() == bytes { return known }
    // The library writes unknown fields last, so equal bytes show that the extensions follow all known fields.
    guard let whole = try? WireOperation(serializedBytes: bytes), whole.encoded() == bytes,
      whole.withoutExtensions == known
    else { throw .notCanonical(message: protoMessageName, byteCount: bytes.count) }
    return whole
  }

  /// The operation without the extension fields that are allowed in it.
  public var withoutExtensions: WireOperation {
    var operation = self
    switch kind {
    case nil where extensionFields?.count == 1: operation.dropExtensionFields()
    case .offer: operation.offer.dropExtensionFields()
    case .bid: operation.bid.dropExtensionFields()
    case .amend(let amend):
      if case .offer = amend.new { operation.amend.offer.dropExtensionFields() }
      if case .bid = amend.new { operation.amend.bid.dropExtensionFields() }
    case .checkpoint(let checkpoint):
      operation.checkpoint.dropExtensionFields()
      for (index, order) in checkpoint.orders.enumerated() {
        if case .offer = order.terms { operation.checkpoint.orders[index].offer.dropExtensionFields() }
        if case .bid = order.terms { operation.checkpoint.orders[index].bid.dropExtensionFields() }
      }
    default: break
    }
    return operation
  }
}
