import HeapModule
import Market
import NodeCrypto
import Settlement

/// What one author's entries add up to. It depends on the author's feed alone, so a checkpoint can restate it, and
/// feeds may arrive in any order.
struct AuthorState: Sendable {
  /// A proposal of the author's with neither a release nor a receipt.
  struct Proposal: Sendable {
    let signed: Signed<Terms>
    /// Whether it takes from the author's order, which it does if that was live when the proposal was made.
    let isTaken: Bool
  }

  /// The author's purchase that is neither confirmed nor withdrawn. An author has one at a time.
  struct Purchase: Sendable {
    let id: PurchaseID
    let legs: [Signed<Terms>]
    /// The ids of the legs' trades.
    let trades: [TradeID]
    /// The latest entry time of its confirm. Any later entry of the author's ends the purchase.
    let confirmBy: Timestamp
    /// Whether it takes from the author's bid.
    let isTaken: Bool

    /// A purchase of these legs; nil if the terms are not legs of a purchase.
    init?(legs: [Signed<Terms>], isTaken: Bool) {
      guard let leg = legs.first?.statement.leg else { return nil }
      id = leg.purchase
      confirmBy = leg.confirmBy
      self.legs = legs
      self.isTaken = isTaken
      trades = legs.map { Blake2b.hash($0.bytes) }
    }

    /// The bid that it is to fill.
    var bid: OrderID { legs[0].statement.bid }
  }

  /// A purchase that the author has confirmed. It is kept until its last lease is over.
  struct Confirmed: Equatable, Sendable {
    let confirmation: Digest
    /// The entry time from which on it can be forgotten.
    let until: Timestamp
  }

  /// GPUs that the author holds for a leg, which it has accepted and neither settled nor freed.
  struct Hold: Sendable {
    let signed: Signed<Terms>
    let decision: Signed<Acceptance>
    /// Whether it takes from the author's order.
    let isTaken: Bool
  }

  /// A checkpoint of which the last part has not come yet.
  struct Unfinished: Sendable {
    let first: UInt64
    let totals: CheckpointTotals
    var items: CheckpointItems
  }

  /// How often the author says that another node did not answer a proposal, as maker, and that it let a hold lapse, as
  /// taker.
  struct Complaint: Hashable, Sendable {
    var expiries = 0
    var lapses = 0
  }

  /// Of how many nodes an author can complain. Complaints about more are not counted.
  static let maximumComplaints = 1024

  var orders = AuthorOrders()
  /// Proposals with neither a release nor a receipt. For look-up only.
  private(set) var proposals: [TradeID: Proposal] = [:]
  /// The open purchase, if there is one.
  var purchase: Purchase?
  /// The purchases that it has confirmed. For look-up only.
  private(set) var confirmed: [PurchaseID: Confirmed] = [:]
  private var confirmedUntil = Heap<Ending<PurchaseID>>()
  /// The open holds. For look-up only.
  private(set) var holds: [TradeID: Hold] = [:]
  /// The open holds by the taker of the purchase. For look-up only.
  private(set) var holdsByTaker: [NodeID: Set<TradeID>] = [:]
  /// How many GPUs of an order are held, added up over all slots. For look-up only.
  private(set) var heldGPUs: [OrderID: Int64] = [:]
  private var holdsUntil = Heap<Ending<TradeID>>()
  /// The author's own part of its public record.
  var counts = FeedCounts()
  /// What the author's feed says of other nodes, for their public records.
  private(set) var complaints: [NodeID: Complaint] = [:]
  var unfinished: Unfinished?
  /// Whether entries before the unfinished checkpoint are missing, so that it cannot be checked.
  var isJump = false
  /// Whether something that only a later version reads may have changed this state since the last checkpoint.
  var isOpaque = false

  /// Trades that it has lately answered, released or acknowledged. Only the first time counts.
  private var done: Set<TradeID> = []
  private var doneUntil = Heap<Ending<TradeID>>()

  /// Forgets what is over at the time of an entry of the author's. Returns whether its open purchase is overdue.
  @discardableResult
  mutating func expire(at time: Timestamp) -> Bool {
    orders.expire(at: time)
    while let next = doneUntil.min, next.until < time {
      done.remove(next.name)
      doneUntil.removeMin()
    }
    // A hold ends with its lease.
    while let next = holdsUntil.min, next.until <= time {
      _ = endHold(next.name)
      holdsUntil.removeMin()
    }
    while let next = confirmedUntil.min, next.until <= time {
      confirmed[next.name] = nil
      confirmedUntil.removeMin()
    }
    guard let purchase else { return false }
    return purchase.confirmBy < time
  }

  /// Notes an order that the author places.
  ///
  /// - Parameter limits: what the author may have open; nil when it is known that the order fits.
  /// - Returns: whether the order fits; otherwise it has no effect.
  mutating func place(_ order: Order, limits: GenesisLimits?) -> Bool {
    if let limits, room(for: order.body, limits: limits) != .enough { return false }
    let position = FeedPosition(sequence: order.priority.sequence, index: order.priority.index)
    orders.add(order.id, order.body, at: position)
    return true
  }

  /// Notes that a trade has been answered, released or acknowledged; false if it had been before.
  mutating func finish(_ trade: TradeID, until: Timestamp) -> Bool {
    guard done.insert(trade).inserted else { return false }
    doneUntil.insert(Ending(until: until, name: trade))
    return true
  }

  /// Whether the author has not proposed this trade before.
  func isNew(_ trade: TradeID) -> Bool { proposals[trade] == nil && !done.contains(trade) }

  mutating func open(_ trade: TradeID, _ proposal: Proposal) { proposals[trade] = proposal }

  /// Ends an open proposal.
  mutating func close(_ trade: TradeID) -> Proposal? {
    guard let proposal = proposals.removeValue(forKey: trade) else { return nil }
    _ = finish(trade, until: proposal.signed.statement.deadline)
    return proposal
  }

  mutating func hold(_ trade: TradeID, _ hold: Hold) {
    _ = endHold(trade)
    holds[trade] = hold
    let terms = hold.signed.statement
    holdsByTaker[terms.taker, default: []].insert(trade)
    heldGPUs[terms.makerOrder, default: 0] += Int64(terms.gpus)
    holdsUntil.insert(Ending(until: hold.signed.statement.end, name: trade))
  }

  /// Ends an open hold.
  mutating func endHold(_ trade: TradeID) -> Hold? {
    guard let hold = holds.removeValue(forKey: trade) else { return nil }
    let terms = hold.signed.statement
    holdsByTaker[terms.taker]?.remove(trade)
    if holdsByTaker[terms.taker]?.isEmpty == true { holdsByTaker[terms.taker] = nil }
    let left = heldGPUs[terms.makerOrder, default: 0] - Int64(terms.gpus)
    heldGPUs[terms.makerOrder] = left == 0 ? nil : left
    return hold
  }

  /// Ends the open purchase.
  mutating func endPurchase() -> Purchase? {
    guard let ended = purchase else { return nil }
    purchase = nil
    for trade in ended.trades { _ = finish(trade, until: ended.confirmBy) }
    return ended
  }

  /// Keeps a confirmed purchase until `keptMilliseconds` after its last lease.
  mutating func confirm(_ signed: Signed<Confirmation>, of legs: [Signed<Terms>], keptMilliseconds: TimeSpan) {
    guard let end = legs.map(\.statement.end).max() else { return }
    let id = signed.statement.purchase
    confirmed[id] = Confirmed(confirmation: Blake2b.hash(signed.bytes), until: end + keptMilliseconds)
    confirmedUntil.insert(Ending(until: end + keptMilliseconds, name: id))
  }

  /// Counts complaints about a node; false if the author has complained about too many others.
  mutating func complain(of node: NodeID, _ complaint: Complaint) -> Bool {
    guard complaints[node] != nil || complaints.count < Self.maximumComplaints else { return false }
    complaints[node, default: Complaint()].expiries += complaint.expiries
    complaints[node, default: Complaint()].lapses += complaint.lapses
    return true
  }

  /// Counts a trade that an entry of the author's has settled.
  mutating func settle(_ terms: Terms, by author: NodeID) {
    counts.settled += 1
    let time = GPUTime(gpus: terms.gpus, from: terms.start, until: terms.end)
    if terms.provider == author { counts.sold += time } else { counts.bought += time }
  }
}
