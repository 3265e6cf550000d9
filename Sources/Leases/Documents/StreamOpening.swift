import NodeCrypto
import Wire

/// Tells a phantom type apart from other identifiers.
public enum StreamTicketTag {}

/// Names a stream that one node has asked another one to open: 32 random bytes.
public typealias StreamTicket = Identifier<StreamTicketTag>

/// The first bytes on a stream between two nodes: what it is for.
///
/// The node that wants a service of a lease sends ``lease(_:service:)``. Where it cannot reach the other one, it asks for
/// a stream by a ticket, the other one opens it with ``ticket(_:)``, and everything else is as if the asker had opened it.
public enum StreamOpening: Hashable, Sendable {
  /// A service of a lease's container, by its name.
  case lease(TradeID, service: String)
  /// The stream that the receiver has asked for.
  case ticket(StreamTicket)

  /// The longest encoding in bytes.
  public static let maximumBytes = 64
  private static let serviceBytes = 1...16

  /// The canonical encoding.
  public func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    switch self {
    case .lease(let trade, let service):
      out.append(1, trade.bytes)
      out.append(2, service.utf8)
    case .ticket(let ticket):
      out.append(3, ticket.bytes)
    }
    return out.encoded
  }

  /// Reads an opening.
  public init(decoding bytes: [UInt8]) throws(DocumentError) {
    guard bytes.count <= Self.maximumBytes else { throw .tooLong(bytes.count, maximum: Self.maximumBytes) }
    self = try bytes.withBytes { (memory) throws(DocumentError) in try StreamOpening(memory) }
  }

  private init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    let (trade, service, ticket) = (reader.bytes(1), reader.string(2), reader.bytes(3))
    guard reader.isComplete else { throw .notCanonical("StreamOpening", bytes) }
    if trade.isEmpty, service.isEmpty {
      self = .ticket(try identifier(ticket, "ticket"))
    } else {
      guard ticket.isEmpty else { throw .field("ticket", value: "given", allowed: "none beside a lease") }
      try checkText(service, "service", Self.serviceBytes)
      self = .lease(try identifier(trade, "trade"), service: service)
    }
  }
}

/// The answer to an opening with a lease. After one without a reason both sides send the service's bytes.
public struct StreamAnswer: Hashable, Sendable {
  /// The longest reason in bytes.
  public static let maximumReasonBytes = 400
  /// The longest encoding in bytes.
  public static let maximumBytes = maximumReasonBytes + 3

  /// For people: why the service cannot be had; nil when it can.
  public let refusal: String?

  /// An answer. Of a long reason the beginning is sent.
  public init(refusal: String? = nil) {
    self.refusal = refusal.map { $0.isEmpty ? "no reason given" : printable($0, maximumBytes: Self.maximumReasonBytes) }
  }

  /// The canonical encoding; nothing for an answer without a reason.
  public func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    if let refusal { out.append(1, refusal.utf8) }
    return out.encoded
  }

  /// Reads an answer.
  public init(decoding bytes: [UInt8]) throws(DocumentError) {
    guard bytes.count <= Self.maximumBytes else { throw .tooLong(bytes.count, maximum: Self.maximumBytes) }
    refusal = try bytes.withBytes { (memory) throws(DocumentError) in
      var reader = CanonicalReader(memory)
      let text = reader.string(1)
      guard reader.isComplete else { throw .notCanonical("StreamAnswer", memory) }
      guard !text.isEmpty else { return nil }
      try checkText(text, "refusal", 1...Self.maximumReasonBytes)
      return text
    }
  }
}
