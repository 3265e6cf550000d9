import Market
import NodeCrypto

/// How far this node's clock is from those of its peers, by the times of the entries that they write and of their pongs.
///
/// The peers' median counts. Once this clock has agreed with it, it is one of them, so that a single newcomer whose
/// clock is wrong silences nobody.
struct PeerClocks: Hashable, Sendable {
  /// How many peers are remembered, those heard last.
  static let maximumPeers = 16
  /// How long what a peer has told counts. By then this clock may have been set right, with no entry since that shows it.
  static let memoryMilliseconds: TimeSpan = 60_000
  /// How long the first peer's first summary is waited for, in milliseconds. It mostly comes with the hello.
  private static let summaryMilliseconds: TimeSpan = 1000
  /// How long an entry may have been on its way, in milliseconds.
  private static let journeyMilliseconds: TimeSpan = 1000
  /// The longest wait for an entry that shows whether this clock is ahead, in milliseconds.
  private static let longestDoubtMilliseconds: TimeSpan = 10_000

  private struct Reading: Hashable, Sendable {
    var node: NodeID
    var heardAt: Timestamp
    /// How far the time of the latest entry that the peer takes is ahead of this clock, if it is.
    var ahead: TimeSpan?
    /// How far the peer's own latest entry was ahead of this clock when it came, in milliseconds.
    var last: TimeSpan?
    var lastAt = Timestamp.zero
    /// The same of an entry at least half a tick earlier.
    var previous: TimeSpan?

    /// Nil while nothing is known, or a single entry, which may have been late, says that the peer's clock is behind.
    func difference(beyond limit: TimeSpan, now: Timestamp) -> TimeSpan? {
      let last = Self.isRecent(lastAt, now: now) ? last : nil
      if let ahead, ahead > limit, Self.isRecent(heardAt, now: now) { return max(ahead, last ?? ahead) }
      guard let last else { return nil }
      guard last < -limit else { return last }
      guard let previous, previous < -limit else { return nil }
      return max(last, previous)
    }

    private static func isRecent(_ time: Timestamp, now: Timestamp) -> Bool {
      abs(now - time) <= memoryMilliseconds
    }
  }

  private let skewMilliseconds: TimeSpan
  private let tickMilliseconds: TimeSpan
  /// How far two clocks may be apart before it counts, in milliseconds.
  private let limit: TimeSpan
  /// The one heard last is the last.
  private var readings: [Reading] = []
  private var hasAgreed = false
  /// Until when this clock may be ahead, since a peer's book seems old; nil when nothing says so. A feed with an entry of
  /// tomorrow would be silent until then, so nothing is written meanwhile.
  private(set) var doubtedUntil: Timestamp?
  private var isAwaitingSummary = false

  init(limits: GenesisLimits) {
    skewMilliseconds = limits.skewMilliseconds
    tickMilliseconds = limits.tickMilliseconds
    limit = max(skewMilliseconds, 1000)
  }

  /// How far the peers' clocks are ahead of this one, in milliseconds, negative when they are behind; nil while that is
  /// no more than the market bears, or not known.
  func difference(now: Timestamp) -> TimeSpan? {
    let median = median(withOwn: hasAgreed, now: now)
    return abs(median) > limit ? median : nil
  }

  /// Notes the time of the latest entry of a peer's own, which it has brought itself.
  mutating func hear(_ time: Timestamp, from node: NodeID, now: Timestamp) {
    let difference = time - now
    update(node, now: now) { [tickMilliseconds] reading in
      if now - reading.lastAt >= tickMilliseconds / 2 { reading.previous = reading.last }
      reading.last = difference < 0 ? min(0, difference + Self.journeyMilliseconds) : difference
      reading.lastAt = now
    }
    concludeReading(now: now)
  }

  /// Notes what a peer's clock showed when it answered a ping. The round trip bounds the error, so one answer is enough.
  mutating func measure(_ time: Timestamp, of node: NodeID, askedAt: Timestamp, now: Timestamp) {
    let difference = time - min(max(time, askedAt), now)
    update(node, now: now) { reading in
      reading.previous = difference
      reading.last = difference
      reading.lastAt = now
    }
    concludeReading(now: now)
  }

  private mutating func concludeReading(now: Timestamp) {
    isAwaitingSummary = false
    doubtedUntil = nil
    // Whoever has an order writes once a tick. What others wrote before that may tell of this clock as it was before it was
    // set right.
    for index in readings.indices where abs(now - readings[index].lastAt) > 3 * tickMilliseconds {
      (readings[index].last, readings[index].previous) = (nil, nil)
    }
    if !hasAgreed, readings.last?.difference(beyond: limit, now: now) != nil {
      hasAgreed = abs(median(withOwn: false, now: now)) <= limit
    }
  }

  /// The first peer has said hello.
  mutating func awaitSummary(now: Timestamp) {
    isAwaitingSummary = true
    doubtedUntil = now + Self.summaryMilliseconds
  }

  /// A first summary has come, if an invalid one.
  mutating func endWait() {
    if isAwaitingSummary { (isAwaitingSummary, doubtedUntil) = (false, nil) }
  }

  /// Notes how new a peer's book is. Nobody takes an entry that is further ahead of the clock than the market's skew, and
  /// whoever has an order writes once a tick.
  mutating func hear(_ summary: Summary, from node: NodeID, now: Timestamp) {
    let ahead = summary.bookTime - skewMilliseconds - now
    update(node, now: now) { $0.ahead = ahead > 0 ? ahead : nil }
    guard doubtedUntil == nil, summary.orders > 0, !readings.contains(where: { $0.last != nil }),
      summary.bookTime < now - 3 * tickMilliseconds - limit
    else { return }
    doubtedUntil = now + min(2 * tickMilliseconds, Self.longestDoubtMilliseconds)
  }

  private mutating func update(_ node: NodeID, now: Timestamp, _ change: (inout Reading) -> Void) {
    var reading = Reading(node: node, heardAt: now)
    if let index = readings.firstIndex(where: { $0.node == node }) { reading = readings.remove(at: index) }
    reading.heardAt = now
    change(&reading)
    readings.append(reading)
    if readings.count > Self.maximumPeers { readings.removeFirst() }
  }

  /// The median; of two in the middle the one that is nearer to this clock.
  private func median(withOwn: Bool, now: Timestamp) -> TimeSpan {
    let sorted = (readings.compactMap { $0.difference(beyond: limit, now: now) } + (withOwn ? [0] : [])).sorted()
    guard !sorted.isEmpty else { return 0 }
    return sorted[(sorted.count - 1) / 2...sorted.count / 2].min { abs($0) < abs($1) } ?? 0
  }
}
