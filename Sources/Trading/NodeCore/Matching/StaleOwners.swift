import Gossip
import Market
import NodeCrypto

/// Owners whose orders are not taken, because their feeds have been silent for three ticks or have a false checkpoint.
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
    /// The owner's feed has had no entry for three ticks.
    case silent
    /// The owner let a proposal of this node pass, or rejected many in a row: see ``SilentMakers``.
    case noAnswer = "no_answer"
    /// A checkpoint in the owner's feed contradicts the entries before it.
    case falseCheckpoint = "false_checkpoint"
  }

  /// The reason.
  public let reason: Reason
  /// The time of the last entry in the owner's feed.
  public let lastEntry: Timestamp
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
    let oldest = now - genesis.limits.staleMilliseconds
    return gossip.feeds.authors { $0.head.time < oldest || $0.isDoubted }
  }

  /// Whether an owner's orders are stale at `now`.
  func isStale(_ owner: NodeID, now: Timestamp) -> Bool { isDoubted(owner) || isSilent(owner, now: now) }

  /// Whether a checkpoint of an author contradicts its entries before it. Its orders are not taken.
  func isDoubted(_ author: NodeID) -> Bool { gossip.feeds.feed(of: author)?.isDoubted == true }
}

/// What people are told of owners whose orders are not taken.
extension NodeCore {
  /// Whether the feed of another node has been silent for three ticks.
  public func isSilent(_ owner: NodeID, now: Timestamp) -> Bool {
    owner != own && gossip.feeds.head(of: owner).time < now - genesis.limits.staleMilliseconds
  }

  /// Why this node takes no orders of `owner` now; nil if it does.
  public func staleness(of owner: NodeID, now: Timestamp) -> Staleness? {
    let lastEntry = gossip.feeds.head(of: owner).time
    if isDoubted(owner) { return Staleness(reason: .falseCheckpoint, lastEntry: lastEntry, until: nil) }
    if isSilent(owner, now: now) { return Staleness(reason: .silent, lastEntry: lastEntry, until: nil) }
    return duties.silent.avoidedUntil(owner).map { Staleness(reason: .noAnswer, lastEntry: lastEntry, until: $0) }
  }

  /// All owners for whom there is a ``staleness(of:now:)``. O(feeds).
  public func ownersNotTaken(now: Timestamp) -> Set<NodeID> {
    var owners = staleOwners(now: now).union(duties.silent.avoided)
    // This node may have written nothing while it was stopped.
    if !isDoubted(own) { owners.remove(own) }
    return owners
  }

  /// The owners with orders in the book whose feeds are silent, ascending. O(feeds).
  public func silentOwners(now: Timestamp) -> [NodeID] {
    staleOwners(now: now).filter { isSilent($0, now: now) && exchange.book.hasOrders(ownedBy: $0) }.sorted()
  }
}
