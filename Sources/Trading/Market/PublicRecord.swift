/// What a node's own feed says of its conduct. The counts only grow from entry to entry.
public struct FeedCounts: Hashable, Sendable {
  /// The time of the feed's first entry; nil when that is not known.
  public var since: Timestamp?
  /// Trades that it proposed as taker, including legs of purchases.
  public var proposals = 0
  /// Proposals that it accepted as maker, including legs of purchases.
  public var accepts = 0
  /// Proposals that it declined as maker.
  public var rejects = RejectCounts()
  /// Its own proposals that it took back: single trades, and each leg of a purchase that failed.
  public var releases = 0
  /// Trades that settled according to its own feed, on either side of the market: accepts of single trades, receipts,
  /// and the legs that it confirmed or settled.
  public var settled = 0
  /// What it sold in those trades.
  public var sold = GPUTime()
  /// What it bought in those trades.
  public var bought = GPUTime()

  /// The counts of a feed without entries.
  public init() {}

  /// Adds the counts of an earlier key's feed.
  mutating func add(_ earlier: FeedCounts) {
    since = [since, earlier.since].compactMap { $0 }.min()
    proposals += earlier.proposals
    accepts += earlier.accepts
    rejects.add(earlier.rejects)
    releases += earlier.releases
    settled += earlier.settled
    sold += earlier.sold
    bought += earlier.bought
  }

  /// The greatest count that a checkpoint may restate. Sums of such counts stay far from overflow.
  public static let maximum = 1 << 40
}

/// Proposals that a maker declined, by the reason that it gave.
public struct RejectCounts: Hashable, Sendable {
  /// The maker's order was not open.
  public var orderClosed = 0
  /// Less was left in the window than proposed.
  public var noCapacity = 0
  /// The terms did not follow from the two orders.
  public var badTerms = 0
  /// The maker was shutting down.
  public var stopping = 0
  /// The maker held no more of the order for purchases, or nothing more for this taker.
  public var noHold = 0

  /// No declined proposals.
  public init() {}

  mutating func add(_ others: RejectCounts) {
    orderClosed += others.orderClosed
    noCapacity += others.noCapacity
    badTerms += others.badTerms
    stopping += others.stopping
    noHold += others.noHold
  }

  /// How many there are in all.
  public var total: Int { orderClosed + noCapacity + badTerms + stopping + noHold }

  /// Those that came after another buyer, or after the order's end. They are nobody's fault.
  public var lostRaces: Int { orderClosed + noCapacity }
}

/// An amount of GPU time in whole GPU-seconds. Sums are clamped to ``maximum``: made-up trades cannot overflow them,
/// and all nodes get the same value.
public struct GPUTime: Hashable, Comparable, Sendable {
  /// GPU-seconds, from 0 to those of ``maximum``.
  public private(set) var gpuSeconds: Int64

  /// The largest amount, which also stands for all above it: the largest integer that every JSON reader takes exactly.
  public static let maximum = GPUTime(gpuSeconds: 1 << 53)

  /// The given number of GPU-seconds, clamped to 0 and ``maximum``.
  public init(gpuSeconds: Int64 = 0) { self.gpuSeconds = min(max(gpuSeconds, 0), 1 << 53) }

  /// `gpus` GPUs from one moment to another; parts of a second do not count.
  public init(gpus: Int32, from start: Timestamp, until end: Timestamp) {
    let (product, isOver) = Int64(max(gpus, 0)).multipliedReportingOverflow(by: max(0, end - start) / 1000)
    self.init(gpuSeconds: isOver ? .max : product)
  }

  /// The sum, at most ``maximum``.
  public static func + (left: Self, right: Self) -> Self { GPUTime(gpuSeconds: left.gpuSeconds + right.gpuSeconds) }

  /// Adds, up to ``maximum``.
  public static func += (left: inout Self, right: Self) { left = left + right }

  /// By GPU-seconds.
  public static func < (left: Self, right: Self) -> Bool { left.gpuSeconds < right.gpuSeconds }
}

/// How reliably a node has traded, according to the feeds. It is a sum over single feeds, so nodes with the same feeds
/// agree on it.
public struct PublicRecord: Hashable, Sendable {
  /// What its own feed says.
  public var own = FeedCounts()
  /// Proposals to it that their takers took back because it did not answer, according to the takers' feeds.
  public var expiries = 0
  /// Holds for its own purchases that makers freed because the purchase failed, according to the makers' feeds.
  public var holdsLapsed = 0
  /// Proofs of fraud against it.
  public var proofs = 0
  /// Leases that both parties signed as its failure. Their proofs travel outside of the feeds, so nodes may differ in this.
  public var brokenLeases = 0

  /// An empty record.
  public init() {}

  /// A record of trades that settled and proposals that expired.
  public init(settled: Int, expiries: Int = 0) {
    own.settled = settled
    self.expiries = expiries
  }

  /// Adds the record of a key from which this one took over.
  public mutating func add(_ earlier: PublicRecord) {
    own.add(earlier.own)
    expiries += earlier.expiries
    holdsLapsed += earlier.holdsLapsed
    proofs += earlier.proofs
    brokenLeases += earlier.brokenLeases
  }

  /// Trades that settled, on either side of the market.
  public var settled: Int { own.settled }

  /// Proposals to it that it did not answer, or declined because it was shutting down.
  public var failed: Int { own.rejects.stopping + expiries }

  /// Whether at most `percent` percent of its trades failed or ended as broken leases; true for an empty record.
  public func failsAtMost(percent: UInt32) -> Bool {
    Self.percentUp(failed + brokenLeases, of: max(settled, brokenLeases) + failed) ?? 0 <= Int(percent)
  }

  /// The share of broken leases among its settled trades, in percent, rounded up; nil when there are none of either.
  public var brokenPercent: Int? { Self.percentUp(brokenLeases, of: max(settled, brokenLeases)) }

  /// The share of failed trades among those that settled or failed, in percent, rounded up; nil when there are none.
  public var failurePercent: Int? { Self.percentUp(failed, of: settled + failed) }

  /// The share of accepts among the proposals to it that it answered or let expire, in percent, rounded down; nil when
  /// there are none. Lost races do not count.
  public var acceptPercent: Int? {
    let asked = own.accepts + own.rejects.total - own.rejects.lostRaces + expiries
    return asked > 0 ? Int(clamping: 100 * Int128(own.accepts) / Int128(asked)) : nil
  }

  /// The share of its own proposals that it took back, in percent, rounded up; nil when there are none.
  public var releasePercent: Int? { Self.percentUp(own.releases, of: own.proposals) }

  private static func percentUp(_ part: Int, of whole: Int) -> Int? {
    whole > 0 ? Int(clamping: (100 * Int128(part) + Int128(whole) - 1) / Int128(whole)) : nil
  }
}
