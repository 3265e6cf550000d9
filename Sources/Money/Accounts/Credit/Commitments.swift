import Leases
import Market
import NodeCrypto
import Settlement

/// One renter's recent leases with running sums, so that a decision looks only at those that are due.
struct Commitments: Sendable {
  /// A lease, and whether money is set aside for all of it.
  struct Item: Sendable {
    var booking: Booking
    var billedMicros: Int64 = 0
    var readingTime = Timestamp.zero
    var isCovered = false
    /// Whether it has ever been about to lapse for lack of cover.
    var hasAwaitedCover = false
    /// The value of the hours that would be lost if the lease had to be ended now.
    var exitMicros: Int64
    /// What the lease was last told.
    var cover: Cover?

    var isActive: Bool { booking.phase != .closed }
    var remaining: Int128 { isActive ? Int128(max(0, booking.sale.keptMicros - billedMicros)) : 0 }

    /// What it will have used beyond its last reading by a moment.
    func cost(until time: Timestamp, now: Timestamp) -> Int128 {
      let since = booking.meteredUntil.map { max($0, readingTime) } ?? max(now, booking.sale.terms.start)
      return Int128(booking.sale.micros(from: since, to: min(time, booking.stopTime)))
    }
  }

  private(set) var items: [TradeID: Item] = [:]
  private(set) var due: Set<TradeID> = []
  private(set) var uncovered: Set<TradeID> = []
  /// The due leases that their renter could still enter before their windows.
  private(set) var enterable: Set<TradeID> = []
  /// What the covered leases will still cost.
  private(set) var reserved: Int128 = 0
  /// What the uncovered leases will still cost.
  private(set) var unreserved: Int128 = 0
  /// The value of the free time before windows.
  private(set) var early: Int128 = 0
  /// The value of the hours that were held without being billed.
  private(set) var held: Int128 = 0
  /// What ending the uncovered leases would add to that.
  private(set) var exits: Int128 = 0
  /// No uncovered lease that is not due costs less than this.
  private var cheapestUncovered = Int128.max
  /// The leases that have changed since their cover was last decided.
  var changed: Set<TradeID> = []

  /// Replaces a lease, or removes it with nil.
  mutating func set(_ trade: TradeID, to item: Item?) {
    if let old = items[trade] { add(old, sign: -1) }
    items[trade] = item
    due.remove(trade)
    uncovered.remove(trade)
    enterable.remove(trade)
    guard let item else { return }
    add(item, sign: 1)
    guard item.isActive else { return }
    changed.insert(trade)
    if item.booking.phase == .due { due.insert(trade) }
    if item.booking.phase == .due, item.booking.wantsEarlyEntry { enterable.insert(trade) }
    guard !item.isCovered else { return }
    uncovered.insert(trade)
    if item.booking.phase == .future { cheapestUncovered = min(cheapestUncovered, item.remaining) }
  }

  mutating func noteTold(_ trade: TradeID, _ cover: Cover) { items[trade]?.cover = cover }

  private mutating func add(_ item: Item, sign: Int128) {
    early += sign * Int128(item.booking.earlyMicros)
    held += sign * Int128(item.booking.heldMicros)
    if item.isCovered {
      reserved += sign * item.remaining
    } else {
      unreserved += sign * item.remaining
      exits += sign * min(item.remaining, Int128(item.exitMicros))
    }
  }

  // MARK: Setting money aside

  /// The uncovered leases that run or are about to.
  var payingAsTheyGo: [Item] { dueAndUncovered.compactMap { items[$0] } }

  var dueAndUncovered: Set<TradeID> { uncovered.intersection(due) }

  /// Sets money aside for as many leases as `funds` cover, the earliest first. A covered lease stays covered unless the
  /// funds have shrunk.
  ///
  /// - Parameter horizon: for a renter that pays a few minutes ahead. Setting those aside for one lease would pause the
  ///   others, so only bookings that start after this time, and would lapse, get money of their own.
  mutating func reserve(from funds: Int128, poolingUntil horizon: Timestamp?, now: Timestamp) {
    func isPooled(_ item: Item) -> Bool { horizon.map { item.booking.sale.terms.start <= $0 } ?? false }
    if horizon != nil, reserved > 0 {
      for (trade, item) in items where item.isActive && item.isCovered {
        if isPooled(item) || !item.hasAwaitedCover { setCovered(trade, false) }
      }
    }
    if reserved > max(0, funds) {
      for trade in items.filter({ $0.value.isActive && $0.value.isCovered }).keys { setCovered(trade, false) }
    }
    var candidates = dueAndUncovered
    let usedSinceReadings = payingAsTheyGo.reduce(0) { $0 + $1.cost(until: now, now: now) }
    var spare = funds - reserved - usedSinceReadings
    let examinesAll = spare >= cheapestUncovered
    if examinesAll {
      candidates = uncovered
      cheapestUncovered = .max
    }
    let ordered = candidates.compactMap { items[$0] }.sorted {
      ($0.booking.sale.terms.start, $0.booking.sale.trade) < ($1.booking.sale.terms.start, $1.booking.sale.trade)
    }
    for item in ordered {
      let needed = item.remaining - item.cost(until: now, now: now)
      if needed <= spare, horizon == nil || (item.hasAwaitedCover && !isPooled(item)) {
        spare -= needed
        setCovered(item.booking.sale.trade, true)
      } else if item.booking.phase == .future {
        cheapestUncovered = min(cheapestUncovered, item.remaining)
      }
    }
  }

  private mutating func setCovered(_ trade: TradeID, _ isCovered: Bool) {
    var item = items[trade]
    item?.isCovered = isCovered
    set(trade, to: item)
  }

  /// When the uncovered leases will have used `funds` between them; nil when they last.
  func runOutTime(of funds: Int128, now: Timestamp) -> Timestamp? {
    let running = payingAsTheyGo
    func isAffordable(untilSecond second: Int64) -> Bool {
      running.reduce(0) { $0 + $1.cost(until: Timestamp(seconds: second), now: now) } <= funds
    }
    guard let last = running.map(\.booking.stopTime).max() else { return nil }
    var low = now.seconds
    var high = max(low, last.seconds + 1)
    guard !isAffordable(untilSecond: high) else { return nil }
    while high - low > 1 {
      let middle = (low + high) / 2
      if isAffordable(untilSecond: middle) { low = middle } else { high = middle }
    }
    return Timestamp(seconds: low)
  }
}
