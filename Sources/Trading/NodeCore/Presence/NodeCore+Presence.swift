import Gossip
import Market
import NodeCrypto
import OrderBook

/// What people and plans are told about who is usable.
extension NodeCore {
  /// Whether a node is online; nil until it has been called.
  public func presence(of node: NodeID) -> Presence? { trader.roster.presence(of: node, among: gossip.peers) }

  /// The nodes whose last call had this result. For look-up only.
  public func nodes(_ presence: Presence) -> Set<NodeID> { trader.roster.nodes(presence) }

  /// How a provider has failed this node lately; nil if it has not.
  public func recentFailure(of provider: NodeID, now: Timestamp) -> DeliveryOutcome.Failure? {
    trader.roster.recentFailure(of: provider, now: now)
  }

  /// The nodes to call before an order takes these matches; empty if it need not wait.
  public func nodesToCall(before matches: some Sequence<Match>, of order: OrderBody, now: Timestamp) -> [NodeID] {
    trader.roster.nodesToCall(before: matches, of: order, in: book, feeds: gossip.feeds, peers: gossip.peers, now: now)
  }

  /// The time of a node's last entry or heartbeat.
  public func lastSignOfLife(of owner: NodeID) -> Timestamp { gossip.feeds.lastSignOfLife(of: owner) }

  /// Whether another node has said goodbye, or has shown no sign of life for too long.
  public func isSilent(_ owner: NodeID, now: Timestamp) -> Bool {
    trader.roster.isSilent(owner, in: gossip.feeds, now: now)
  }

  /// Whether it is silent, or has not answered this node's call.
  public func isOffline(_ owner: NodeID, now: Timestamp) -> Bool {
    isSilent(owner, now: now) || nodes(.absent).contains(owner)
  }

  /// Why this node takes no orders of `owner` now; nil if it does.
  public func staleness(of owner: NodeID, now: Timestamp) -> Staleness? {
    trader.roster.staleness(of: owner, in: gossip.feeds, now: now)
  }

  /// All owners for whom there is a ``staleness(of:now:)``. O(feeds).
  public func ownersNotTaken(now: Timestamp) -> Set<NodeID> { ownersRuledOut(now: now).union(nodes(.absent)) }

  /// Those of them from whom not even a bid that names them buys. O(feeds).
  public func ownersRuledOut(now: Timestamp) -> Set<NodeID> { trader.roster.ownersRuledOut(in: gossip.feeds, now: now) }

  /// The owners with orders in the book that are offline, ascending. O(feeds).
  public func silentOwners(now: Timestamp) -> [NodeID] {
    ownersNotTaken(now: now).filter { isOffline($0, now: now) && exchange.book.hasOrders(ownedBy: $0) }.sorted()
  }
}
