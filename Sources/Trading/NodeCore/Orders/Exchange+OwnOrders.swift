import Market
import NodeCrypto
import OrderBook
import Settlement

/// What the feeds say about this node's own orders.
extension Exchange {
  /// What was traded stays traded: an order that is filled stays so after its expiry and after it was cancelled.
  func state(of own: OwnOrder, now: Timestamp) -> OwnOrderState {
    let held = book.state(of: own.order.id)
    let isOver = own.isCancelled || held == nil || own.order.body.expiry <= now
    if !isOver, held?.isOpen == true { return .open }
    if traded(of: own.order).fills(own.order.body) { return .filled }
    if own.isCancelled { return .cancelled }
    if isOver { return .expired }
    return hasUndecidedTrade(own.order.id) ? .reserved : .filled
  }

  /// What settled trades have taken of one of our orders. O(its trades).
  func traded(of order: Order) -> TradedPart {
    let trades = tradeTable.trades(of: order.id).compactMap { tradeTable[$0] }.filter { trade in
      guard trade.state == .settled else { return false }
      return order.side == .offer
        ? trade.terms.offer == order.id && trade.terms.provider == order.owner
        : trade.terms.bid == order.id && trade.terms.buyer == order.owner
    }
    return TradedPart(
      trades.sorted { ($0.terms.deadline, $0.id) < ($1.terms.deadline, $1.id) }.map {
        TradedPart.Piece(trade: $0.id, gpus: $0.terms.gpus, slots: genesis.slots(of: $0.terms))
      })
  }

  /// Why one of our orders cannot be cancelled, or amended to `body`: trades stand against it. Nil when none do.
  func refusal(ofTraded id: OrderID, amendedTo body: OrderBody? = nil) -> CommandRefusal? {
    guard let order = ownOrders[id]?.order else { return nil }
    let traded = self.traded(of: order)
    if traded.fills(order.body), body.map(traded.fills) ?? true {
      return .alreadyTraded(order.id, order.side, trades: traded.trades)
    }
    guard let body, let live = authors[own]?.state.orders.live[order.id] else { return nil }
    // What is reserved for undecided trades counts too.
    let taken = live.taken.maximum(in: order.side == .offer ? body.window : nil)
    if Int64(body.gpus) < taken {
      return .fewerThanTraded(gpus: body.gpus, traded: taken, order.side, trades: traded.trades)
    }
    // Matching takes what remains of a bid for all of it.
    guard case .bid(let bid) = body, bid.isWhole || bid.minimumGPUs == bid.gpus else { return nil }
    return (1..<Int64(bid.gpus)).contains(taken) ? .partlyTaken(gpus: taken, trades: traded.trades) : nil
  }

  /// Own bids of which nothing is left or undecided. The protocol counts them as open until they expire or are
  /// cancelled. O(own orders in the book).
  var boughtBids: [OrderID] {
    book.orders(ownedBy: own).filter { $0.side == .bid && !$0.isOpen && !hasUndecidedTrade($0.id) }.map(\.id)
  }

  /// Whether the book has one of our orders besides ``boughtBids``.
  var hasLiveOwnOrder: Bool { book.orders(ownedBy: own).count > boughtBids.count }

  /// Whether part of one of our orders is still reserved for a trade.
  func hasUndecidedTrade(_ id: OrderID) -> Bool {
    tradeTable.trades(of: id).contains { trade in
      guard let trade = tradeTable[trade], trade.terms.takerOrder == id, trade.terms.taker == own else {
        return false
      }
      return trade.state == .proposed || trade.state == .rejected || trade.state == .held
    }
  }

  /// The latest terms of one of our offers; nil for any other order.
  func ownOffer(_ id: OrderID) -> Offer? {
    guard case .offer(let offer) = ownOrders[id]?.order.body else { return nil }
    return offer
  }

  /// Whether an order in the book has not expired by `time`.
  func isOpen(_ id: OrderID, at time: Timestamp) -> Bool {
    book.order(id).map { $0.body.expiry > time } ?? false
  }

  /// The GPUs in our open offers of a tier, including those that are sold.
  func offeredGPUs(of tier: Tier) -> Int64 {
    book.orders(ownedBy: own).reduce(0) { total, held in
      guard case .offer(let offer) = held.order.body, held.isOpen, offer.tier == tier else { return total }
      return total + Int64(offer.gpus)
    }
  }

  /// Whether one of our orders is in the book, with something left or reserved.
  func canStillSell(_ id: OrderID, now: Timestamp) -> Bool {
    guard book.order(id) != nil else { return false }
    let state = ownOrders[id].map { self.state(of: $0, now: now) }
    return state == .open || state == .reserved
  }

  /// The trades that have taken hours of one of our offers, or still may.
  func committedSales(of offer: OrderID) -> [Trade] {
    tradeTable.trades(of: offer).compactMap { tradeTable[$0] }.filter(isCommittedSale)
  }

  func isCommittedSale(_ trade: Trade) -> Bool {
    trade.terms.provider == own && (trade.state == .settled || awaitsBuyer(trade))
  }

  func awaitsBuyer(_ trade: Trade) -> Bool {
    // A stranger's proposal binds nothing until it is accepted.
    trade.state == .held || (trade.state == .proposed && trade.terms.taker == own)
  }

  func predecessor(_ id: OrderID) -> OrderPlacement.Predecessor {
    OrderPlacement.Predecessor(id: id, sales: Set(committedSales(of: id).map(\.id)))
  }

  /// The other party of a trade that one of this node's keys has agreed to; nil for any other trade. A proposal to this
  /// node does not count, because anybody can make one.
  func counterparty(in trade: Trade) -> NodeID? {
    if isOwn(trade.terms.taker) { return trade.terms.maker }
    return isOwn(trade.terms.maker) && trade.isAccepted ? trade.terms.taker : nil
  }
}
