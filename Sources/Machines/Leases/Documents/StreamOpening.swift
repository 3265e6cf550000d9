import NodeCrypto
import Records
import Wire

/// Tells a phantom type apart from other identifiers.
public enum StreamTicketTag {}

/// Names a stream that one node has asked another one to open: 32 random bytes.
public typealias StreamTicket = Identifier<StreamTicketTag>

/// The first bytes on a stream between two nodes: what it is for.
///
/// The node that wants a service of a lease sends ``lease(_:service:)``. Where it cannot reach the other one, it asks for
/// a stream by a ticket, the other one opens it with ``ticket(_:)``, and everything else is as if the asker had opened it.
public enum StreamOpening: Hashable, Sendable, WireCoded {
  /// A service of a lease's container, by its name.
  case lease(TradeID, service: String)
  /// The stream that the receiver has asked for.
  case ticket(StreamTicket)
  /// The market's network file, for a node that is joining.
  case networkFile

  /// The longest encoding in bytes.
  public static let maximumBytes = 64
  private static let serviceBytes = 1...16

  /// The opening as a message.
  public var wire: WireStreamOpening {
    var wire = WireStreamOpening()
    switch self {
    case .lease(let trade, let service):
      wire.trade = .init(trade.bytes)
      wire.service = service
    case .ticket(let ticket):
      wire.ticket = .init(ticket.bytes)
    case .networkFile:
      wire.networkFile = true
    }
    return wire
  }

  /// Reads an opening.
  public init(wire: WireStreamOpening) throws(DocumentError) {
    if wire.networkFile {
      self = .networkFile
      guard wire == self.wire else { throw .field("network_file", value: "with other fields", allowed: "alone") }
    } else if wire.trade.isEmpty, wire.service.isEmpty {
      self = .ticket(try Field.identifier(wire.ticket, "ticket"))
    } else {
      guard wire.ticket.isEmpty else { throw .field("ticket", value: "given", allowed: "none beside a lease") }
      try Field.checkASCII(wire.service, "service", Self.serviceBytes)
      self = .lease(try Field.identifier(wire.trade, "trade"), service: wire.service)
    }
  }
}

/// The answer to an opening with a lease. After one without a reason both sides send the service's bytes.
public struct StreamAnswer: Hashable, Sendable, WireCoded {
  /// The longest reason in bytes.
  public static let maximumReasonBytes = 400
  /// The longest encoding in bytes.
  public static let maximumBytes = maximumReasonBytes + 3

  /// For people: why the service cannot be had; nil when it can.
  public let refusal: String?

  /// An answer. Of a long reason the beginning is sent.
  public init(refusal: String? = nil) {
    self.refusal = refusal.map {
      $0.isEmpty ? "no reason given" : Field.ascii($0, maximumBytes: Self.maximumReasonBytes)
    }
  }

  /// The answer as a message, which is empty without a reason.
  public var wire: WireStreamAnswer {
    var wire = WireStreamAnswer()
    wire.refusal = refusal ?? ""
    return wire
  }

  /// Reads an answer.
  public init(wire: WireStreamAnswer) throws(DocumentError) {
    try Field.checkASCII(wire.refusal, "refusal", 0...Self.maximumReasonBytes)
    refusal = wire.refusal.isEmpty ? nil : wire.refusal
  }
}
