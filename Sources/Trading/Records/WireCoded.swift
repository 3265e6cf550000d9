import Wire

/// A value that is stored and sent as a generated protobuf message, in its canonical encoding.
public protocol WireCoded {
  /// The generated type.
  associatedtype Message: WireMessage

  /// The longest encoding in bytes.
  static var maximumBytes: Int { get }

  var wire: Message { get }

  /// Reads a message and checks its fields. Signatures are not verified.
  init(wire: Message) throws(DocumentError)
}

extension WireCoded {
  /// By default, what fits in one message between two nodes.
  public static var maximumBytes: Int { 65_000 }

  /// The canonical encoding.
  public func encoded() -> [UInt8] { wire.encoded() }

  /// Reads a canonical encoding and checks its fields. Signatures are not verified.
  public init(decoding bytes: some Collection<UInt8>) throws(DocumentError) {
    guard bytes.count <= Self.maximumBytes else { throw .tooLong(bytes.count, maximum: Self.maximumBytes) }
    try self.init(wire: Message(canonical: Array(bytes)))
  }
}

extension WireMessage {
  /// Reads a canonical encoding of any length, such as a row of the node's own store.
  public init(canonical bytes: [UInt8]) throws(DocumentError) {
    do {
      self = try Self.decodeCanonical(bytes)
    } catch {
      throw .malformed(error)
    }
  }
}
