import Market
import NodeCrypto

/// Who opened a connection.
public enum Direction: Sendable, Hashable {
  /// The peer did.
  case inbound
  /// This node did.
  case outbound
}

/// What two connected nodes are to each other.
public enum LinkKind: Int, Sendable, Hashable {
  /// Neighbours in the overlay by chance: these keep it connected.
  case random = 1
  /// Neighbours in the overlay for their short round trip: these make it fast.
  case near = 2
  /// Counterparties of a trade: outside the overlay.
  case direct = 3
}

/// A node and where it can be dialled.
public struct NodeAddress: Hashable, Sendable {
  public var node: NodeID
  /// Where it can be dialled.
  public var address: PeerAddress

  public init(node: NodeID, address: PeerAddress) {
    self.node = node
    self.address = address
  }
}

/// The messages of the membership. Every list is bounded by ``GossipParameters/Walks/maximumAddresses``.
enum MembershipMessage: Hashable, Sendable {
  /// Asks for a link over this connection.
  case neighbour(LinkKind, isUrgent: Bool, roundTripMilliseconds: TimeSpan)
  /// Answers it; with addresses of others.
  case neighbourAnswer(isAccepted: Bool, addresses: [NodeAddress])
  /// Asks to be announced to others as a newcomer.
  case join
  /// Announces a newcomer.
  case forwardJoin(NodeAddress, steps: Int)
  /// Offers addresses for others.
  case shuffleRequest(id: UInt64, steps: Int, addresses: [NodeAddress])
  /// Answers a shuffle, and goes back the way that it came.
  case shuffleAnswer(id: UInt64, addresses: [NodeAddress])
  /// Gives a link up.
  case disconnect(addresses: [NodeAddress])
  /// Asks where a node can be dialled.
  case whois(id: UInt64, node: NodeID, steps: Int)
  /// Answers the question, and goes back the way that it came.
  case whoisAnswer(id: UInt64, address: NodeAddress)

  /// Whether it is about the link over which it arrives.
  var concernsLink: Bool {
    switch self {
    case .neighbour, .neighbourAnswer, .disconnect: true
    case .join, .forwardJoin, .shuffleRequest, .shuffleAnswer, .whois, .whoisAnswer: false
    }
  }

  /// Whether it asks for work, here or further on, and counts against the sender's budget.
  var isRequest: Bool {
    switch self {
    case .neighbour, .join, .forwardJoin, .shuffleRequest, .whois: true
    case .neighbourAnswer, .shuffleAnswer, .disconnect, .whoisAnswer: false
    }
  }
}

/// What the membership asks ``GossipCore`` to do.
enum MembershipAction: Sendable {
  /// Send a message to a connected node.
  case send(MembershipMessage, to: NodeID)
  /// Open a connection.
  case dial(PeerAddress)
  /// End the connection to a node, which the membership has forgotten already.
  case close(NodeID, DisconnectCause)
  /// A connection has become a link, or a link of another kind.
  case linked(NodeID, LinkKind)
}

/// What a connection was opened for.
enum DialPurpose: Hashable, Sendable {
  /// A random link.
  case random
  /// Measuring the round trip of a candidate; a feeler.
  case probe
  /// A neighbour whose connection broke.
  case lost
  /// A counterparty.
  case direct(NodeID)
}

/// A connected node, as the membership sees it.
struct Contact: Sendable {
  enum Phase: Hashable, Sendable {
    /// Connected, and no link yet.
    case open
    /// Asked for a link.
    case requested(LinkKind)
    /// A link.
    case linked(LinkKind)
  }

  let node: NodeID
  let direction: Direction
  /// Where the node can be dialled; nil when it is not known.
  var address: PeerAddress?
  /// The group of the address at the other end.
  let group: NetworkGroup
  let since: Timestamp
  /// Why this node opened it.
  let purpose: DialPurpose?
  /// Whether it runs through a relay. Such a connection can only become a direct link, and carries no addresses.
  var isRelayed = false
  /// From where the address at the other end can be dialled.
  var scope: AddressScope
  var phase = Phase.open
  /// Since when it has no link: since it connected, or since it was asked for a link of the overlay over a direct one.
  var unlinkedSince: Timestamp
  var linkedAt = Timestamp.zero
  /// The shortest round trip that was measured: queues only lengthen it.
  var roundTripMilliseconds: TimeSpan?
  /// When it last brought something new.
  var lastUseful: Timestamp?
  /// Whether this node asked for the link.
  var isOwnRequest = false
  /// Since when a direct link has not been wanted any more.
  var unwantedSince: Timestamp?
  /// Whether it has asked to be announced to others.
  var hasJoined = false
  /// Whether it neither pushes nor announces entries while others do. A silent link does not count towards the targets.
  var isSilent = false
  /// Whether it is to replace another random link.
  var isRotation = false

  var link: LinkKind? { if case .linked(let kind) = phase { kind } else { nil } }
  /// Whether it is a link of the overlay.
  var isNeighbour: Bool { link == .random || link == .near }
  var request: LinkKind? { if case .requested(let kind) = phase { kind } else { nil } }
}
