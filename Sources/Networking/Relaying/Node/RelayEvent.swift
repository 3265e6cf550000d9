import Gossip
import Market
import NodeCrypto
import Wire

/// The subscriber from which a request comes: an IPv4 address or an IPv6 /64 network. Keys are free and addresses are
/// not, so limits apply to both.
public struct Origin: Hashable, Sendable {
  let name: String

  /// The origin with a name that no other one has.
  public init(_ name: String) { self.name = name }
}

/// The sender of a ``RelayRequest``.
public struct Requester: Hashable, Sendable {
  /// Names the request and its connection.
  public let id: RequestID
  /// The sender, which has proved this id.
  public let node: NodeID
  /// Where it connects from.
  public let origin: Origin
  let usesIPv6: Bool

  public init(id: RequestID, node: NodeID, origin: Origin, usesIPv6: Bool = false) {
    self.usesIPv6 = usesIPv6
    self.id = id
    self.node = node
    self.origin = origin
  }
}

/// A peer that has sent its hello.
public struct RelayPeer: Hashable, Sendable {
  /// The peer's id.
  public let node: NodeID
  /// The connection that carries it.
  public let connection: ConnectionID
  /// The address at the other end, as this node sees it.
  public let address: PeerAddress
  /// Who opened the connection.
  public let direction: Direction
  /// The relay through which the connection runs; nil if it is direct.
  public let relay: NodeID?
  /// Whether the peer reads relay messages.
  public let speaksRelay: Bool
  /// When the connection was opened.
  public let connectedAt: Timestamp

  /// Whether its hello names a worker.
  public var hasWorker: Bool = false
  /// Where it can be dialled, if it also takes calls over connections that it has not opened.
  public var listens: PeerAddress?
  let scope: AddressScope

  public init(
    node: NodeID, connection: ConnectionID, address: PeerAddress, direction: Direction, relay: NodeID?,
    speaksRelay: Bool,
    connectedAt: Timestamp
  ) {
    self.node = node
    self.connection = connection
    self.address = address
    self.direction = direction
    self.relay = relay
    self.speaksRelay = speaksRelay
    self.connectedAt = connectedAt
    scope = address.scope
  }
}

/// A relay's offer to punch a connection with a caller.
public struct Introduction: Hashable, Sendable {
  public let ticket: RequestID
  public let caller: NodeID
  /// At the address that this node has dialled.
  public let relay: NodeAddress
  /// Where the relay wants to be dialled instead. Nothing vouches for it.
  public let ipv6: PeerAddress?
  /// Whether this node has business with the caller.
  let isCounterparty: Bool
}

/// An input of ``RelayCore``.
public enum RelayEvent: Sendable {
  /// A peer has sent its hello. It replaces an earlier connection to the same node.
  case connected(RelayPeer)
  /// A connection to a peer has ended.
  case disconnected(connection: ConnectionID)
  /// A peer has sent a message.
  case received(RelayMessage, from: NodeID)
  /// A node has opened a connection with a request.
  case requested(RelayRequest, Requester)
  /// The result of ``RelayAction/checkTrade(_:_:)``; nil if the receipt is invalid.
  case tradeChecked(CircuitRequest, Requester, TradeFacts?)
  /// The connection of a request has closed.
  case closed(RequestID)
  /// The counterparties to stay connected with, the most important first.
  case wanted([NodeID])
  /// A ``RelayAction/connect(_:)`` is over, whatever its result.
  case attemptEnded(NodeID)
  /// A relay was not reached, or gave no working circuit.
  case relayFailed(NodeID)
  /// The owner has changed the limits.
  case limits(RelayLimits)
  /// The node now also takes requests at this IPv6 address.
  case listeningOnIPv6(PeerAddress)
  /// The router has opened or closed the port, so earlier dial-backs say nothing.
  ///
  /// - Parameter publicPort: the router's port, if that differs from the node's.
  case portMappingChanged(publicPort: UInt16?)
  /// Time has passed. It is due about once a second.
  case timer
}

/// An output of ``RelayCore``.
public enum RelayAction: Hashable, Sendable {
  /// Send a message to a peer.
  case send(RelayMessage, to: NodeID)
  /// Verify the receipt of a request, and look its trade up in the feeds.
  case checkTrade(CircuitRequest, Requester)
  /// Answer a request and close its connection. Without a refusal, it is the answer to a ping.
  case answer(RequestID, RelayRefusal?)
  /// Join two connections into a circuit, whose bytes are charged to `caller`.
  case join(caller: RequestID, callee: RequestID)
  /// Tell each of two connections the other's address, at the same moment.
  case introduce(caller: RequestID, callee: RequestID)
  /// Answer a request for the terms, and close its connection.
  case state(RelayTerms, to: RequestID)
  /// Answer a roll call, and close its connection.
  case report([Attendance], to: RequestID)
  /// Consider an introduction that one of this node's relays offers.
  case meet(Introduction)
  /// A relay has cut a transfer between this node and another.
  case noteCut(with: NodeID, relay: NodeID)
  /// Close the connection of a request.
  case close(RequestID)
  /// Open a connection to a relay, and accept the call with this ticket.
  case accept(ticket: RequestID, caller: NodeID, relay: NodeAddress)
  /// Dial a peer back. If that fails, send it ``RelayMessage/checkFailed``.
  case dialBack(NodeAddress)
  /// Try to link with a counterparty: at its published addresses, then through relays.
  case connect(NodeID)
  /// Stay connected with these relays.
  case keep([NodeID])
  /// Publish in the profile how this node can be reached.
  case publish(addresses: [PeerAddress], relays: [NodeAddress])
}
