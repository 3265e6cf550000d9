import HeapModule
import Market
import NodeCrypto

/// How long a node keeps what has ended, and when it looks at each feed again.
public struct Retention: Sendable {
  /// A feed with nothing open leaves the live market this long after its last entry.
  public static let silenceMilliseconds: Int64 = 25 * hour
  /// The same for a feed that complains about others, so that newcomers hear of that.
  public static let complaintMilliseconds: Int64 = 30 * day
  /// How long other people's trades stay in memory after they have ended.
  public static let endedTradeMilliseconds: Int64 = hour
  /// After this time such a trade counts as ended even if its lease has not. Its hours stay taken in the book.
  static let longestTradeMilliseconds: Int64 = day
  /// The prices in memory: enough for the spot index at every moment of the last day.
  public static let tapeMilliseconds: Int64 = 2 * day + hour
  /// The prices that a node asks its peers for: enough for the present spot index.
  static let recentPriceMilliseconds: Int64 = day + hour
  /// How long other people's receipts stay on disk.
  public static let receiptMilliseconds: Int64 = 7 * day

  /// The least time for which a feed stays after it has arrived.
  static let shortestStayMilliseconds: Int64 = 10_000
  /// The same after it has been loaded, so that the peer or the owner who asked for it can read it.
  static let loadedStayMilliseconds: Int64 = 60_000
  /// The feeds and the trades that are looked at in one step, and the pause after it. That leaves the writer and the
  /// disk time for everything else.
  static let feedsPerStep = 256
  static let tradesPerStep = 4096
  static let pauseMilliseconds: Int64 = 50
  /// The pause while the store is busy. Own entries would otherwise wait behind the whole backlog.
  static let busyPauseMilliseconds: Int64 = 200

  static let hour: Int64 = 3_600_000
  private static let day = 24 * hour

  /// The nodes with which this one has traded, or has proposed to. Their feeds stay in memory. For look-up only.
  var counterparties: Set<NodeID> = []
  /// No step is taken before this time.
  var nextStep = Timestamp.zero
  private var reviews = Heap<Ending<NodeID>>()
  private var scheduled: Set<NodeID> = []

  var nextReview: Timestamp? { reviews.min?.until }

  /// Has a feed looked at, unless that is planned already.
  mutating func schedule(_ author: NodeID, at time: Timestamp) {
    if scheduled.insert(author).inserted { reviews.insert(Ending(until: time, name: author)) }
  }

  /// The next feed that is due.
  mutating func takeDue(now: Timestamp) -> NodeID? {
    guard let next = reviews.min, next.until <= now else { return nil }
    reviews.removeMin()
    scheduled.remove(next.name)
    return next.name
  }
}
