import Gossip
import HeapModule
import Market
import NodeCrypto
import Settlement

/// Decides when to forget what has ended, so that a node's memory follows the live market.
///
/// | a feed is | while | and is |
/// |---|---|---|
/// | live | it has an open order or a recent entry, or has handed over to another key | in memory, and compared |
/// | dormant | it is not live, but this node needs it | in memory |
/// | archived | neither | on disk, from its last checkpoint on |
public struct Retention: Sendable {
  /// A feed with nothing open leaves the live market this long after its last entry.
  public static let silenceMilliseconds: TimeSpan = 25 * .hour
  /// The same for a feed that complains about others, so that newcomers hear of that.
  public static let complaintMilliseconds: TimeSpan = 30 * .day
  /// How long other people's trades stay in memory after they have ended.
  public static let endedTradeMilliseconds: TimeSpan = .hour
  /// After this time such a trade counts as ended even if its lease has not. Its hours stay taken in the book.
  static let longestTradeMilliseconds: TimeSpan = .day
  /// The prices in memory: enough for the spot index at every moment of the last day.
  public static let tapeMilliseconds: TimeSpan = 2 * .day + .hour
  /// The prices that a node asks its peers for: enough for the present spot index.
  static let recentPriceMilliseconds: TimeSpan = .day + .hour
  /// How long other people's receipts stay on disk.
  public static let receiptMilliseconds: TimeSpan = 7 * .day

  /// The least time for which a feed stays after it has arrived.
  static let shortestStayMilliseconds: TimeSpan = 10_000
  /// The same after it has been loaded, so that the peer or the owner who asked for it can read it.
  static let loadedStayMilliseconds: TimeSpan = 60_000
  /// The feeds and the trades that are looked at in one step, and the pause after it. That leaves the writer and the
  /// disk time for everything else.
  static let feedsPerStep = 256
  static let tradesPerStep = 4096
  static let pauseMilliseconds: TimeSpan = 50
  /// The pause while the store is busy. Own entries would otherwise wait behind the whole backlog.
  static let busyPauseMilliseconds: TimeSpan = 200

  /// What becomes of a feed that has left the live market.
  enum Verdict {
    case dormant(since: Timestamp)
    case archived(since: Timestamp)
  }

  /// Whether this node forgets anything.
  let forgets: Bool
  /// The nodes with which this one has traded, or has proposed to. Their feeds stay in memory. For look-up only.
  private var counterparties: Set<NodeID> = []
  /// No step is taken before this time.
  private var nextStep = Timestamp.zero
  private var reviews = Heap<Ending<NodeID>>()
  private var scheduled: Set<NodeID> = []

  init(forgets: Bool) { self.forgets = forgets }

  /// When the next step is due.
  func nextDue(tradeReview: Timestamp?) -> Timestamp? {
    guard let due = [reviews.min?.until, forgets ? tradeReview : nil].compactMap({ $0 }).min() else { return nil }
    return max(due, nextStep)
  }

  mutating func pause(until time: Timestamp) { nextStep = time }

  mutating func keep(counterparty: NodeID) { counterparties.insert(counterparty) }

  /// Has a feed looked at, unless that is planned already.
  mutating func schedule(_ author: NodeID, at time: Timestamp) {
    if scheduled.insert(author).inserted { reviews.insert(Ending(until: time, name: author)) }
  }

  /// Plans the first look at a feed that has arrived or grown.
  mutating func scheduleReview(of author: NodeID, lastActive: Timestamp, now: Timestamp) {
    let earliest = now + Self.shortestStayMilliseconds
    schedule(author, at: max(earliest, min(lastActive, now) + Self.silenceMilliseconds))
  }

  // MARK: Feeds

  /// The next feed that is due.
  mutating func takeDue(now: Timestamp) -> NodeID? {
    guard let next = reviews.min, next.until <= now else { return nil }
    reviews.removeMin()
    scheduled.remove(next.name)
    return next.name
  }

  /// Whether a feed stays in memory when it has left the live market.
  func needs(_ feed: Feed, of author: NodeID, own: NodeID) -> Bool {
    !forgets || feed.isClosed || author == own || counterparties.contains(author)
  }

  /// Looks at a feed, and plans the next look; nil while it is live or entries of it are on their way.
  mutating func review(
    _ feed: Feed, of author: NodeID, in exchange: Exchange, gossip: some FeedActivity, now: Timestamp
  )
    -> Verdict?
  {
    let end = Self.endOfLife(of: author, in: exchange, gossip: gossip, now: now)
    // An order that is cancelled meanwhile ends the feed's life sooner.
    let tomorrow = now + Self.silenceMilliseconds
    guard end <= now, !gossip.isBusy(with: author) else {
      schedule(author, at: end <= now ? now + Self.shortestStayMilliseconds : min(end, tomorrow))
      return nil
    }
    let isNeeded = needs(feed, of: author, own: exchange.own)
    guard isNeeded || gossip.peer(author) != nil else { return .archived(since: end) }
    schedule(author, at: isNeeded ? tomorrow : now + .hour)
    return .dormant(since: end)
  }

  /// When a feed leaves the live market unless it grows. It follows from the feed, so that nodes compare the same ones.
  static func endOfLife(of author: NodeID, in exchange: Exchange, gossip: some FeedActivity, now: Timestamp)
    -> Timestamp
  {
    guard let feed = gossip.feeds.feed(of: author) else { return now + silenceMilliseconds }
    if let proven = gossip.proof(against: author)?.entries.map(\.time).min(), exchange.frozen.contains(author) {
      // A proof can bear any date, and must not keep its author in memory for years.
      let lastActive = proven > now + silenceMilliseconds ? feed.head.time : max(proven, feed.head.time)
      return lastActive + silenceMilliseconds
    }
    // The record of the key that took over depends on this feed.
    if feed.isClosed { return now + silenceMilliseconds }
    let hasComplaints = exchange.authors[author]?.state.complaints.isEmpty == false
    let silence = hasComplaints ? complaintMilliseconds : silenceMilliseconds
    let lastExpiry = exchange.authors[author]?.state.orders.live.expiries.map(\.expiry).max()
    return max(feed.head.time + silence, lastExpiry ?? .zero)
  }

  // MARK: Trades

  /// When another node's trade counts as ended.
  static func end(of trade: Trade, in exchange: Exchange) -> Timestamp {
    let terms = trade.terms
    // Which buyers of a fraud come first depends on all of its sales.
    let hasFrozenParty = exchange.frozen.contains(terms.provider) || exchange.frozen.contains(terms.buyer)
    let longest = hasFrozenParty ? exchange.genesis.limits.horizonMilliseconds : longestTradeMilliseconds
    return trade.isAccepted ? min(terms.end, trade.agreedAt + longest) : trade.agreedAt
  }
}

extension ArchivedFeed {
  /// What goes to the archive of a feed that leaves the memory with these bulletins.
  init(_ feed: Feed, of author: NodeID, isEstablished: Bool, hasTraded: Bool, bulletins: [Bulletin]) {
    let newKeyWorth: Worth = ProofOfWork.isCarried(by: author) ? .worked : hasTraded ? .traded : .plain
    // The entries before a false checkpoint are the evidence against it.
    let lastCheckpoint = feed.isDoubted ? nil : feed.checkpoints.last
    self.init(
      author: author, first: lastCheckpoint ?? feed.base + 1, head: feed.head.sequence,
      worth: isEstablished ? .established : newKeyWorth, bulletins: bulletins.filter(\.slot.isBrokenLease).map(\.bytes))
  }
}
