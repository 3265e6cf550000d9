import Gossip
import Market
import NodeCore
import NodeCrypto
import Settlement

/// Orders and trades according to a set of feeds, computed by the rules of spec/PROTOCOL.md. It shares no code with the
/// product except the decoding of operations.
struct Account {
  /// One trade.
  struct Deal {
    let terms: Terms
    /// Whether the taker's feed contains the proposal.
    var isProposed = false
    /// The maker's first answer; nil while there is none.
    var isAccepted: Bool?
    /// When the maker accepted.
    var acceptedAt: Timestamp?
    /// Whether the taker has released its reservation.
    var isReleased = false
    /// Whether the taker's feed contains the maker's acceptance.
    var isCopied = false
    /// Whether the maker has freed what it held.
    var isFreed = false
    /// Whether the maker's feed contains the taker's confirmation.
    var isSettledByMaker = false
  }

  /// One purchase.
  struct Purchase {
    let id: PurchaseID
    let taker: Int
    let legs: [TradeID]
    let confirmBy: Timestamp
    /// The taker's first decision; nil while the purchase is open.
    var isConfirmed: Bool?
    /// Whether there is a confirmation after the last moment for it.
    var isConfirmedLate = false
  }

  /// By id. Never iterated, because the order of a dictionary is random.
  private(set) var deals: [TradeID: Deal] = [:]
  /// The trades, in reading order.
  private(set) var trades: [TradeID] = []
  /// The purchases, in reading order.
  private(set) var purchases: [Purchase] = []
  /// The orders and their GPUs, in reading order.
  private(set) var orders: [(id: OrderID, gpus: Int32)] = []
  /// Makers' answers to proposals that are not in the feeds.
  private var answers: [TradeID: Bool] = [:]

  /// Number of entries read.
  let entries: Int

  init(context: ExplorationContext, feeds: [[Int]]) {
    entries = feeds.reduce(0) { $0 + $1.count }
    for author in feeds.indices {
      for number in feeds[author] { read(number, of: author, context) }
    }
    for trade in trades where deals[trade]?.isAccepted == nil { deals[trade]?.isAccepted = answers[trade] }
  }

  private mutating func read(_ number: Int, of author: Int, _ context: ExplorationContext) {
    let entry = context.registry[number]
    for index in purchases.indices where purchases[index].taker == author && purchases[index].confirmBy < entry.time {
      decide(index, isConfirmed: false)
    }
    for (index, operation) in context.registry.operations(of: number).enumerated() {
      if case .place(let body) = operation {
        orders.append((MarketModel.orderID(UInt32(index), of: entry, network: context.genesis.networkID), body.gpus))
      }
      read(operation, at: entry.time, author)
    }
  }

  private mutating func read(_ operation: Operation, at time: Timestamp, _ author: Int) {
    switch operation {
    case .propose(let signed): propose(signed)
    case .accept(let signed, _):
      let trade = note(signed)
      if deals[trade]?.isAccepted == nil, answers[trade] == nil {
        deals[trade]?.isAccepted = true
        deals[trade]?.acceptedAt = time
      }
    case .reject(let trade, _, _):
      if deals[trade]?.isAccepted == nil, answers[trade] == nil { answers[trade] = false }
    case .receipt(let decision): deals[decision.statement.trade]?.isCopied = true
    case .release(let trade, _): deals[trade]?.isReleased = true
    case .purchase(let legs):
      for leg in legs { propose(leg) }
      guard let terms = legs.first?.statement.leg else { return }
      purchases.append(
        Purchase(
          id: terms.purchase, taker: author, legs: legs.map { Blake2b.hash($0.bytes) }, confirmBy: terms.confirmBy))
    case .confirm(let confirmation, _):
      guard let index = index(of: confirmation.statement.purchase) else { return }
      if time > purchases[index].confirmBy { purchases[index].isConfirmedLate = true }
      decide(index, isConfirmed: true)
    case .withdraw(let id, _):
      guard let index = index(of: id) else { return }
      decide(index, isConfirmed: false)
    case .settle(let trade, _): deals[trade]?.isSettledByMaker = true
    case .free(let trade, _): deals[trade]?.isFreed = true
    case .place, .cancel, .amend, .checkpoint, .rotate, .unknown: break
    }
  }

  private mutating func propose(_ signed: Signed<Terms>) {
    let trade = note(signed)
    deals[trade]?.isProposed = true
  }

  private mutating func note(_ signed: Signed<Terms>) -> TradeID {
    let trade: TradeID = Blake2b.hash(signed.bytes)
    guard deals[trade] == nil else { return trade }
    deals[trade] = Deal(terms: signed.statement)
    trades.append(trade)
    return trade
  }

  private func index(of purchase: PurchaseID) -> Int? { purchases.firstIndex { $0.id == purchase } }

  /// Notes a decision; only the first one counts.
  private mutating func decide(_ index: Int, isConfirmed: Bool) {
    if purchases[index].isConfirmed == nil { purchases[index].isConfirmed = isConfirmed }
  }

  // MARK: What follows

  /// Whether the purchase of a leg was confirmed; nil while it is open.
  func isConfirmed(_ deal: Deal) -> Bool? {
    guard let leg = deal.terms.leg, let index = index(of: leg.purchase) else { return nil }
    return purchases[index].isConfirmed
  }

  func state(of deal: Deal) -> TradeState {
    let isAccepted = deal.isAccepted == true || (deal.isCopied && deal.isAccepted != false)
    if deal.terms.leg == nil {
      if isAccepted { return .settled }
      if deal.isReleased { return .released }
      return deal.isAccepted == false ? .rejected : .proposed
    }
    if isConfirmed(deal) == true || deal.isSettledByMaker { return .settled }
    if isConfirmed(deal) == false || deal.isFreed { return .released }
    if isAccepted { return .held }
    return deal.isAccepted == false ? .rejected : .proposed
  }
}
