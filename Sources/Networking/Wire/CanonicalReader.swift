/// Reads the fields of a canonical message straight out of its bytes, for the few messages that come by the thousand:
/// nothing is allocated, and nothing is encoded again to check the encoding.
///
/// Fields are asked for in ascending order. A missing field has its default value, as in proto3. A message is refused
/// when it has a field with its default value, a padded or misplaced one, or one that is not asked for. So the reader
/// never accepts bytes that `decodeCanonical` refuses, which also says what is wrong with them. If all fields of a
/// message are asked for, both accept the same bytes.
public struct CanonicalReader {
  private let bytes: UnsafeRawBufferPointer
  private var position = 0
  private var isBroken = false

  /// A reader of the message in `bytes`, which must outlive it.
  public init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

  /// The message in the field `number` (1 to 255); nil when that is missing or not the only field.
  public static func only(_ number: UInt8, of bytes: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
    var reader = CanonicalReader(bytes)
    guard let message = reader.message(number), reader.isComplete else { return nil }
    return message
  }

  /// Whether everything has been read, and all of it was canonical.
  public var isComplete: Bool { !isBroken && position == bytes.count }

  /// The field `number` (1 to 255) with a number of up to 64 bits.
  @inline(__always)
  public mutating func uint64(_ number: UInt8) -> UInt64 {
    guard takeTag(number, wireType: 0) else { return 0 }
    let value = varint()
    if value == 0 { isBroken = true }
    return value
  }

  /// The field `number` (1 to 255) with a number of up to 32 bits.
  @inline(__always)
  public mutating func uint32(_ number: UInt8) -> UInt32 {
    let value = uint64(number)
    if value > UInt64(UInt32.max) { isBroken = true }
    return UInt32(truncatingIfNeeded: value)
  }

  /// The field `number` (1 to 255) with a truth value.
  @inline(__always)
  public mutating func bool(_ number: UInt8) -> Bool {
    let value = uint64(number)
    if value > 1 { isBroken = true }
    return value == 1
  }

  /// The field `number` (1 to 255) with bytes, which are valid as long as the reader's own; none for the default value.
  @inline(__always)
  public mutating func bytes(_ number: UInt8) -> UnsafeRawBufferPointer {
    guard let value = message(number) else { return UnsafeRawBufferPointer(start: nil, count: 0) }
    if value.isEmpty { isBroken = true }
    return value
  }

  /// The field `number` (1 to 255) with text; empty for the default value.
  @inline(__always)
  public mutating func string(_ number: UInt8) -> String {
    guard let text = String(validating: bytes(number), as: UTF8.self) else {
      isBroken = true
      return ""
    }
    return text
  }

  /// The field `number` (1 to 255) with a message, in its encoding; nil when it is not there. Asked for again, a
  /// repeated field gives its next message.
  @inline(__always)
  public mutating func message(_ number: UInt8) -> UnsafeRawBufferPointer? {
    guard takeTag(number, wireType: 2) else { return nil }
    let length = varint()
    guard !isBroken, length <= UInt64(bytes.count - position) else {
      isBroken = true
      return nil
    }
    let start = position
    position += Int(length)
    return UnsafeRawBufferPointer(rebasing: bytes[start..<position])
  }

  /// The rest of the message, which has to consist of extension fields.
  @inline(__always)
  public mutating func extensionFields() -> [ExtensionField] {
    guard !isBroken, position < bytes.count else { return [] }
    guard let fields = ExtensionField.list(decoding: UnsafeRawBufferPointer(rebasing: bytes[position...])) else {
      isBroken = true
      return []
    }
    position = bytes.count
    return fields
  }

  @inline(__always)
  private mutating func takeTag(_ number: UInt8, wireType: UInt8) -> Bool {
    let tag = UInt16(number) << 3 | UInt16(wireType)
    guard tag >= 0x80 else {
      guard position < bytes.count, bytes[position] == UInt8(truncatingIfNeeded: tag) else { return false }
      position += 1
      return true
    }
    guard bytes.count - position >= 2, bytes[position] == UInt8(truncatingIfNeeded: tag) | 0x80,
      bytes[position + 1] == UInt8(truncatingIfNeeded: tag >> 7)
    else { return false }
    position += 2
    return true
  }

  /// A number in its shortest form.
  @inline(__always)
  private mutating func varint() -> UInt64 {
    guard let value = bytes.varint(at: &position) else {
      isBroken = true
      return 0
    }
    return value
  }
}
