import Gossip
import Market
import NodeCrypto

/// Owners whose orders are not taken, because they have fallen silent or have a false checkpoint.
struct StaleOwners: Sendable {
  /// How often the feeds are looked through.
  static let checkMilliseconds: Int64 = 1000

  var owners: Set<NodeID> = []
  /// When ``owners`` was worked out.
  var checkedAt = Timestamp.zero
}

/// Why this node takes no orders of an owner now.
public struct Staleness: Hashable, Sendable {
  /// The kinds of reasons. The API names them by their raw values.
  public enum Reason: String, Sendable {
    /// The owner has said goodbye, or has shown no sign of life for too long: see ``Liveness``.
    case silent
    /// The owner is absent from the ``RollCall``, or one of the ``SilentMakers``.
    case noAnswer = "no_answer"
    /// A checkpoint in the owner's feed contradicts the entries before it.
    case falseCheckpoint = "false_checkpoint"
  }

  /// The reason.
  public let reason: Reason
  /// When this node tries the owner's orders again; nil where that depends on the owner.
  public let until: Timestamp?
}

extension NodeCore {
  /// Looks through the feeds for stale owners, unless that was done lately.
  mutating func refreshStaleOwners(now: Timestamp) {
    guard now - duties.stale.checkedAt >= StaleOwners.checkMilliseconds else { return }
    duties.stale = StaleOwners(owners: staleOwners(now: now), checkedAt: now)
  }

  func staleOwners(now: Timestamp) -> Set<NodeID> {
    let oldest = now - genesis.liveness.silenceMilliseconds
    return gossip.feeds.authors { $0.lastSignOfLife < oldest || $0.hasSaidGoodbye || $0.isDoubted }
  }

  /// Takes an owner's orders again if it was silent.
  mutating func noteSignOfLife(of owner: NodeID) {
    rollCall.noteSignOfLife(of: owner)
    guard duties.stale.owners.contains(owner), !isDoubted(owner), !hasSaidGoodbye(owner) else { return }
    duties.stale.owners.remove(owner)
    matchAgain()
  }

  private func hasSaidGoodbye(_ owner: NodeID) -> Bool {
    gossip.feeds.feed(of: owner)?.hasSaidGoodbye == true
  }

  /// Whether an owner's orders are stale at `now`.
  func isStale(_ owner: NodeID, now: Timestamp) -> Bool { isDoubted(owner) || isSilent(owner, now: now) }

  /// Whether a checkpoint of an author contradicts its entries before it. Its orders are not taken.
  func isDoubted(_ author: NodeID) -> Bool { gossip.feeds.feed(of: author)?.isDoubted == true }
}

/// What people are told of owners whose orders are not taken.
extension NodeCore {
  /// The time of a node's last entry or heartbeat.
  public func lastSignOfLife(of owner: NodeID) -> Timestamp { gossip.feeds.feed(of: owner)?.lastSignOfLife ?? .zero }

  /// Whether another node has said goodbye, or has shown no sign of life for too long.
  public func isSilent(_ owner: NodeID, now: Timestamp) -> Bool {
    owner != own && (hasSaidGoodbye(owner) || lastSignOfLife(of: owner) < now - genesis.liveness.silenceMilliseconds)
  }

  /// Whether it is silent, or has not answered this node's call.
  public func isOffline(_ owner: NodeID, now: Timestamp) -> Bool {
    isSilent(owner, now: now) || rollCall.nodes(.absent).contains(owner)
  }

  /// Why this node takes no orders of `owner` now; nil if it does.
  public func staleness(of owner: NodeID, now: Timestamp) -> Staleness? {
    if isDoubted(owner) { return Staleness(reason: .falseCheckpoint, until: nil) }
    if isSilent(owner, now: now) { return Staleness(reason: .silent, until: nil) }
    if let until = duties.silent.avoidedUntil(owner) { return Staleness(reason: .noAnswer, until: until) }
    return rollCall.nodes(.absent).contains(owner) ? Staleness(reason: .noAnswer, until: nil) : nil
  }

  /// All owners for whom there is a ``staleness(of:now:)``. O(feeds).
  public func ownersNotTaken(now: Timestamp) -> Set<NodeID> { ownersRuledOut(now: now).union(rollCall.nodes(.absent)) }

  /// Those of them from whom not even a bid that names them buys. O(feeds).
  public func ownersRuledOut(now: Timestamp) -> Set<NodeID> {
    var owners = staleOwners(now: now).union(duties.silent.avoided)
    // This node may have written nothing while it was stopped.
    if !isDoubted(own) { owners.remove(own) }
    return owners
  }

  /// The owners with orders in the book that are offline, ascending. O(feeds).
  public func silentOwners(now: Timestamp) -> [NodeID] {
    ownersNotTaken(now: now).filter { isOffline($0, now: now) && exchange.book.hasOrders(ownedBy: $0) }.sorted()
  }
}
