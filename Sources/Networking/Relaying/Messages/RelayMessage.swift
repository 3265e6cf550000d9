import Gossip
import NodeCrypto
import Records
import Wire

/// Names a request to a relay. The relay draws it at random, and uses it as the ticket of a call or an echo.
public struct RequestID: Hashable, Comparable, Sendable {
  /// The number on the wire.
  public let rawValue: UInt64

  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// By number.
  public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

/// A message about relaying or reachability between two directly connected peers.
public enum RelayMessage: Hashable, Sendable, WireCoded {
  /// Whether the sender relays for the receiver.
  case available(Bool)
  /// From a relay: `caller` wants a circuit to the receiver, which accepts it with the ticket.
  case call(ticket: RequestID, caller: NodeID)
  /// From a relay: another node measures the round trip to the receiver.
  case echo(RequestID)
  /// The reply to an echo.
  case echoReply(RequestID)
  /// Asks for a dial-back to this port. It has no host, so that nobody can direct a dial at a third party.
  case check(port: UInt16)
  /// The dial-back did not reach the receiver.
  case checkFailed
  /// Where a failed dial-back went. It precedes ``checkFailed``, in a message that earlier versions can ignore.
  case seenAs(PeerAddress)
  /// From a relay: `caller` wants to punch a connection. The receiver accepts with the ticket, at `ipv6` if that is given.
  case introduction(ticket: RequestID, caller: NodeID, ipv6: PeerAddress?)
  /// From a relay: it has cut a stream between the receiver and this node for lack of allowance.
  case transferCut(with: NodeID)

  /// The longest encoding in bytes.
  public static let maximumBytes = 128

  /// The generated message.
  public var wire: WireRelayMessage {
    var wire = WireRelayMessage()
    switch self {
    case .available(let isAvailable): wire.available = isAvailable
    case .call(let ticket, let caller):
      wire.call.ticket = ticket.rawValue
      wire.call.caller = .init(caller.bytes)
    case .echo(let id): wire.echo = id.rawValue
    case .echoReply(let id): wire.echoReply = id.rawValue
    case .check(let port): wire.checkPort = UInt32(port)
    case .checkFailed: wire.checkFailed = true
    case .seenAs(let address): wire.seenAs = address.description
    case .introduction(let ticket, let caller, let ipv6):
      wire.introduction.ticket = ticket.rawValue
      wire.introduction.caller = .init(caller.bytes)
      wire.introduction.ipv6 = ipv6?.description ?? ""
    case .transferCut(let node): wire.transferCut = .init(node.bytes)
    }
    return wire
  }

  /// Reads a message.
  public init(wire: WireRelayMessage) throws(DocumentError) {
    switch wire.kind {
    case .available(let isAvailable): self = .available(isAvailable)
    case .call(let call):
      guard call.ipv6.isEmpty else { throw .field("ipv6", value: "given", allowed: "none in a call") }
      self = .call(ticket: RequestID(call.ticket), caller: try Field.identifier(call.caller, "caller"))
    case .echo(let id): self = .echo(RequestID(id))
    case .echoReply(let id): self = .echoReply(RequestID(id))
    case .checkPort(let port): self = .check(port: UInt16(try Field.number(port, "check_port", 1...65_535)))
    case .introduction(let call):
      let caller: NodeID = try Field.identifier(call.caller, "caller")
      self = .introduction(ticket: RequestID(call.ticket), caller: caller, ipv6: try Field.address(call.ipv6, "ipv6"))
    case .transferCut(let node): self = .transferCut(with: try Field.identifier(node, "transfer_cut"))
    case .seenAs(let text):
      guard let address = try Field.address(text, "seen_as") else {
        throw .field("seen_as", value: "empty", allowed: "a host and a port")
      }
      self = .seenAs(address)
    case .checkFailed(true): self = .checkFailed
    case .checkFailed, nil: throw .field("kind", value: "missing", allowed: "one kind of message")
    }
  }
}
