import Market
import NodeCrypto
import OrderBook

/// Which own orders are to be matched next, and which have to wait.
struct OwnMatching: Sendable {
  /// One of our orders and a counter-order with which a trade failed.
  struct Pair: Hashable, Comparable, Sendable {
    let own: OrderID
    let counter: OrderID
    static func < (left: Self, right: Self) -> Bool {
      left.own == right.own ? left.counter < right.counter : left.own < right.own
    }
  }

  /// Own orders to match again.
  private(set) var due: Set<OrderID> = []
  /// Counter-orders whose proposal from this node has been answered, so that other own orders can take from them again.
  private(set) var reopened: Set<OrderID> = []
  /// Own bids that wait until the open purchase is decided, since there is one at a time.
  private(set) var waiting: Set<OrderID> = []
  /// Own orders that wait until the makers of their matches have answered a call.
  private var awaitingCalls: Set<OrderID> = []
  /// Own immediate orders in the book. They are matched once, when they are placed, and cancelled as soon as none of
  /// their trades is undecided.
  private(set) var immediate: Set<OrderID> = []
  /// Immediate orders that have not been matched yet. After a crash they are not matched any more.
  private(set) var unmatched: Set<OrderID> = []
  /// Immediate orders that are to be cancelled.
  private(set) var spent: Set<OrderID> = []
  /// Own bids in the book that demand something of a provider's record.
  private(set) var recordBids: Set<OrderID> = []
  /// Own all-or-none bids in the book, which several offers may fill together.
  private(set) var wholeBids: Set<OrderID> = []
  /// When they are matched again.
  private var nextWholeMatch: Timestamp = .zero
  /// Own bids that have bought something since their windows were looked at.
  private(set) var bought: Set<OrderID> = []
  /// What own bids ask of machines. A restart forgets it: a group's bid is immediate, and the rest is a preference.
  var placements: [OrderID: OrderPlacement] = [:]
  /// When each pair may be tried again.
  private(set) var failures: [Pair: Timestamp] = [:]
  /// Our public record when it last changed.
  private var ownRecord: PublicRecord

  init(ownRecord: PublicRecord = PublicRecord()) { self.ownRecord = ownRecord }

  /// Whether there is nothing to match, and no window to look at.
  var isIdle: Bool { due.isEmpty && reopened.isEmpty && bought.isEmpty }

  /// When the next failed pair, or an all-or-none bid, is tried again.
  var nextRetry: Timestamp? {
    let failure = failures.values.min()
    return wholeBids.isEmpty ? failure : min(nextWholeMatch, failure ?? .maximum)
  }

  /// Notes one of our orders that is in the book now, or has other terms there.
  mutating func note(_ order: Order) {
    if order.body.timeInForce.isImmediate { immediate.insert(order.id) }
    if order.body.demandsRecord { recordBids.insert(order.id) } else { recordBids.remove(order.id) }
    if order.body.isWhole { wholeBids.insert(order.id) } else { wholeBids.remove(order.id) }
  }

  /// Notes that one of our orders is not in the book any more.
  mutating func left(_ id: OrderID) {
    matched(id)
    immediate.remove(id)
    spent.remove(id)
    recordBids.remove(id)
    wholeBids.remove(id)
    bought.remove(id)
    placements[id] = nil
  }

  /// Notes that one of our orders is to be matched, unless it has had its only match.
  mutating func match(_ id: OrderID) {
    if !immediate.contains(id) || unmatched.contains(id) { due.insert(id) }
  }

  /// Matches all own orders again, because more orders of others may be taken now.
  mutating func matchAll(in exchange: Exchange) {
    for held in exchange.book.orders(ownedBy: exchange.own) { match(held.id) }
  }

  /// Matches the orders again that depend on a record which has changed.
  mutating func match(aroundRecordOf node: NodeID, in exchange: Exchange) {
    for bid in recordBids { match(bid) }
    guard node == exchange.own else { return }
    let before = ownRecord
    ownRecord = exchange.record(of: node)
    guard ownRecord != before else { return }
    // The results go into a set, so the order of this loop has no effect.
    for bid in exchange.recordBids {
      guard let body = exchange.book.order(bid)?.body, body.accepts(ownRecord), !body.accepts(before) else { continue }
      for order in exchange.book.counterOrders(crossing: bid, ownedBy: node) { match(order) }
    }
  }

  /// Matches our all-or-none bids at an interval. Several offers may fill one now that could not before, because time
  /// has passed or others have taken, cancelled or amended orders.
  mutating func retryWholeBids(every milliseconds: TimeSpan, now: Timestamp) {
    guard !wholeBids.isEmpty, nextWholeMatch <= now else { return }
    nextWholeMatch = now + milliseconds
    for id in wholeBids { match(id) }
  }

  /// Notes that one of our orders has been matched as far as it can be now.
  mutating func matched(_ id: OrderID) {
    due.remove(id)
    waiting.remove(id)
    awaitingCalls.remove(id)
    unmatched.remove(id)
  }

  /// Notes that one of our orders cannot be matched now. An immediate one keeps its turn.
  mutating func postpone(_ id: OrderID) { due.remove(id) }

  /// Notes that one of our orders cannot be matched before some calls are answered.
  mutating func awaitCalls(_ id: OrderID) {
    postpone(id)
    awaitingCalls.insert(id)
  }

  /// Matches the orders that have waited for calls: one is answered.
  mutating func noteAnswer() {
    for id in exchange(&awaitingCalls, with: []) { match(id) }
  }

  /// Notes that our orders which cross a counter-order are to be matched, until one of them takes from it.
  mutating func reopen(_ counter: OrderID) { reopened.insert(counter) }

  /// Notes that no more own orders are to be matched because of a reopened counter-order.
  mutating func endLine(for counter: OrderID) { reopened.remove(counter) }

  // MARK: Purchases

  /// Notes that one of our bids has bought something, or has another window.
  mutating func noteBought(_ id: OrderID) { bought.insert(id) }

  /// Notes that the window of one of our bids was looked at.
  mutating func narrowed(_ id: OrderID) { bought.remove(id) }

  /// Notes that one of our bids has to wait until the open purchase is decided.
  mutating func wait(_ id: OrderID) {
    due.remove(id)
    waiting.insert(id)
  }

  /// Matches the bids that have waited: no purchase is open any more.
  mutating func endWait() {
    for id in waiting { match(id) }
    waiting = []
  }

  // MARK: Failures

  /// Notes that a pair is not to be tried again before `until`.
  mutating func failed(own: OrderID, counter: OrderID, until: Timestamp) {
    failures[Pair(own: own, counter: counter)] = until
  }

  /// Forgets failures whose time is up; their orders are matched again.
  mutating func retry(now: Timestamp) {
    guard failures.contains(where: { $0.value <= now }) else { return }
    for (pair, until) in failures where until <= now {
      failures[pair] = nil
      match(pair.own)
    }
  }

  // MARK: Immediate orders

  /// Notes that an immediate order is about to be placed, and is to be matched then.
  mutating func expect(_ id: OrderID) {
    immediate.insert(id)
    unmatched.insert(id)
  }

  /// Looks whether an immediate order has an undecided trade. If it has none and has been matched, it is spent.
  mutating func review(immediate id: OrderID, in exchange: Exchange) {
    guard immediate.contains(id) else { return }
    if exchange.hasUndecidedTrade(id) || unmatched.contains(id) { spent.remove(id) } else { spent.insert(id) }
  }

  /// Gives up matching orders that have not been matched yet, and returns them.
  mutating func giveUp() -> [OrderID] {
    let given = unmatched.sorted()
    for id in given { matched(id) }
    return given
  }
}
