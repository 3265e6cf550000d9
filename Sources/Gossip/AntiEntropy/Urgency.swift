import Market
import NodeCrypto

/// How soon a peer that lacks many feeds should fetch one of them. The smaller comes first.
///
/// A peer fetches feeds in the order in which it hears of them. So it gets live offers before history, and a flood of
/// new keys last.
struct Urgency: Comparable, Sendable {
  /// Established keys, then the ranks of new keys from the highest down.
  private var tier = 0
  /// Only a node with something open shows that it is alive.
  private var isSilent = false
  private var arrival = 0

  /// The same for every feed.
  init() {}

  init(of author: NodeID, feeds: Feeds, newKeys: NewKeyPool, liveness: Liveness) {
    let lastSignOfLife = feeds.feed(of: author)?.lastSignOfLife ?? .zero
    isSilent = feeds.latestTime - lastSignOfLife > liveness.silenceMilliseconds
    guard let member = newKeys[author] else { return }
    tier = NewKeyPool.Rank.allCases.count - member.rank.rawValue
    arrival = member.serial
  }

  static func < (left: Self, right: Self) -> Bool {
    (left.tier, left.isSilent ? 1 : 0, left.arrival) < (right.tier, right.isSilent ? 1 : 0, right.arrival)
  }
}
