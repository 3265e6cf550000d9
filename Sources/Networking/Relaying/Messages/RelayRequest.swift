import Gossip
import NodeCrypto
import Records
import Settlement
import Wire

/// What a circuit is for.
public enum CircuitPurpose: Hashable, Sendable {
  /// A connection between peers, for lease and account messages.
  case link
  /// A stream to a lease.
  case stream
  /// A stream that fetches the files of a lease that is ending. It may use a reserve.
  case lastSave
  /// No circuit: the relay tells each node the other's address, so that they can punch a direct connection.
  case introduction

  var isStream: Bool { self == .stream || self == .lastSave }
}

/// Asks a relay for a circuit to another node.
public struct CircuitRequest: Hashable, Sendable {
  /// The node to reach.
  public var target: NodeID
  public var purpose: CircuitPurpose
  /// The receipt of a trade between the sender and the target; nil if they have not traded. Reading a request does not
  /// verify it.
  public var receipt: Receipt?

  public init(target: NodeID, purpose: CircuitPurpose, receipt: Receipt?) {
    self.target = target
    self.purpose = purpose
    self.receipt = receipt
  }

  fileprivate var wire: WireCircuitRequest {
    var wire = WireCircuitRequest()
    wire.target = .init(target.bytes)
    wire.stream = purpose.isStream
    wire.lastSave = purpose == .lastSave
    wire.introduction = purpose == .introduction
    guard let receipt else { return wire }
    wire.terms = .init(receipt.termsBytes)
    wire.takerSignature = .init(receipt.takerSignature.bytes)
    wire.acceptance = .init(receipt.acceptanceBytes)
    wire.makerSignature = .init(receipt.makerSignature.bytes)
    wire.confirmation = .init(receipt.confirmation?.bytes ?? [])
    wire.confirmationSignature = .init(receipt.confirmation?.signature.bytes ?? [])
    return wire
  }

  fileprivate init(wire: WireCircuitRequest) throws(DocumentError) {
    target = try Field.identifier(wire.target, "target")
    switch (wire.stream, wire.lastSave, wire.introduction) {
    case (false, false, false): purpose = .link
    case (true, false, false): purpose = .stream
    case (true, true, false): purpose = .lastSave
    case (false, false, true): purpose = .introduction
    default: throw .field("stream", value: "\(wire.stream)", allowed: "true for a last save, false for an introduction")
    }
    let hasReceipt = wire != self.wire
    guard hasReceipt else { return }
    var confirmation: SignedBytes?
    if !wire.confirmation.isEmpty || !wire.confirmationSignature.isEmpty {
      let signature = try Field.signature(wire.confirmationSignature, "confirmation_signature")
      confirmation = SignedBytes(bytes: Array(wire.confirmation), signature: signature)
    }
    receipt = Receipt(
      termsBytes: Array(wire.terms), takerSignature: try Field.signature(wire.takerSignature, "taker_signature"),
      acceptanceBytes: Array(wire.acceptance),
      makerSignature: try Field.signature(wire.makerSignature, "maker_signature"), confirmation: confirmation)
  }
}

/// The initiator's message on a connection with the purpose "relay".
public enum RelayRequest: Hashable, Sendable, WireCoded {
  /// Asks for a circuit.
  case circuit(CircuitRequest)
  /// Accepts the call with this ticket.
  case accept(RequestID)
  /// Asks the relay to send an echo to a node, and to answer when the reply arrives.
  case ping(NodeID)
  /// The connection is a dial-back to this host.
  case dialBack(host: String)
  /// Asks what the relay would carry between the sender and a node.
  case terms(NodeID)
  /// Asks which of these nodes are the receiver, or can be called through it.
  case rollCall([NodeID])

  /// The longest encoding in bytes.
  public static let maximumBytes = 4000
  /// The most nodes in a roll call.
  public static let maximumRoll: Int = 120

  /// The generated message.
  public var wire: WireRelayRequest {
    var wire = WireRelayRequest()
    switch self {
    case .circuit(let request): wire.circuit = request.wire
    case .accept(let ticket): wire.accept = ticket.rawValue
    case .ping(let node): wire.ping = .init(node.bytes)
    case .dialBack(let host): wire.dialBack = host
    case .terms(let node): wire.terms = .init(node.bytes)
    case .rollCall(let nodes): wire.rollCall = .init(nodes.flatMap(\.bytes))
    }
    return wire
  }

  /// Reads a request.
  public init(wire: WireRelayRequest) throws(DocumentError) {
    switch wire.kind {
    case .circuit(let request): self = .circuit(try CircuitRequest(wire: request))
    case .accept(let ticket): self = .accept(RequestID(ticket))
    case .ping(let node): self = .ping(try Field.identifier(node, "ping"))
    case .dialBack(let host):
      try Field.checkASCII(host, "dial_back", 1...255)
      let address = PeerAddress(host: host, port: 1)
      guard PeerAddress(address.description) == address else {
        throw .field("dial_back", value: "not a host", allowed: "an IP address or a DNS name")
      }
      self = .dialBack(host: host)
    case .terms(let node): self = .terms(try Field.identifier(node, "terms"))
    case .rollCall(let bytes):
      _ = try Field.number(bytes.count, "the length of roll_call", 1...Int64(Self.maximumRoll * NodeID.byteCount))
      var nodes: [NodeID] = []
      for start in stride(from: 0, to: bytes.count, by: NodeID.byteCount) {
        nodes.append(try Field.identifier(bytes.dropFirst(start).prefix(NodeID.byteCount), "roll_call"))
      }
      self = .rollCall(nodes)
    case nil: throw .field("kind", value: "missing", allowed: "one kind of request")
    }
  }
}
