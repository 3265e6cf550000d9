import Market
import NodeCrypto
import OrderBook
import Settlement

/// When the pieces of own split bids are delivered: together, unless the owner lets them lie apart.
///
/// No feed says which. The taker of a trade chooses its hours, so this node buys all pieces for the same ones. Where the
/// owner of an offer is the taker, it chooses among the hours of the bid's window. So the node narrows the window to the
/// hours of the first piece that it has bought. That only reduces the bid, which keeps its priority, and nobody proposes
/// other hours any more. Were they only rejected, the offers' owners would try again until the bid expires, and each
/// reject would count against this node. A proposal from before that is rejected.
struct PieceRules: Sendable {
  /// Own bids whose pieces may lie apart.
  private var apartBids: Set<OrderID>

  init(apart bids: Set<OrderID> = []) { apartBids = bids }

  func isApart(_ id: OrderID) -> Bool { apartBids.contains(id) }

  /// Whether the pieces of an own split bid may lie apart; nil for any other order.
  func mayLieApart(_ id: OrderID, in exchange: Exchange) -> Bool? {
    exchange.ownOrders[id]?.order.body.isSplit == true ? apartBids.contains(id) : nil
  }

  /// Notes whether the pieces of one of our bids may lie apart, for the entry that is being built.
  mutating func note(_ id: OrderID, isApart: Bool, into effects: inout [NodeEffect]) {
    guard apartBids.contains(id) != isApart else { return }
    if isApart { apartBids.insert(id) } else { apartBids.remove(id) }
    effects.append(.lieApart(id, isApart))
  }

  /// When what an order still wants is delivered.
  func pieceHours(of id: OrderID, in exchange: Exchange) -> PieceHours {
    guard mayLieApart(id, in: exchange) == false else { return .apart }
    let hours = boughtHours(of: id, in: exchange) ?? proposedHours(of: id, in: exchange)
    return hours.map(PieceHours.only) ?? .together
  }

  /// The hours in which one of our bids has bought a piece, the earliest if there are several.
  private func boughtHours(of id: OrderID, in exchange: Exchange) -> SlotRange? {
    hours(of: id, in: exchange) { $0.state == .settled }
  }

  /// The hours that this node has proposed for a piece of one of our bids, while that is undecided.
  private func proposedHours(of id: OrderID, in exchange: Exchange) -> SlotRange? {
    hours(of: id, in: exchange) { $0.terms.taker == exchange.own && ($0.state == .proposed || $0.state == .held) }
  }

  private func hours(of id: OrderID, in exchange: Exchange, where counts: (Trade) -> Bool) -> SlotRange? {
    exchange.tradeTable.trades(of: id).compactMap { trade in
      guard let trade = exchange.tradeTable[trade], trade.terms.bid == id, trade.terms.buyer == exchange.own,
        counts(trade)
      else {
        return nil
      }
      return exchange.genesis.slots(of: trade.terms)
    }.min { ($0.start, $0.end) < ($1.start, $1.end) }
  }

  /// Whether a proposal is to one of our bids whose other pieces are delivered at another time.
  func isForOtherHours(_ terms: Terms, in exchange: Exchange) -> Bool {
    guard terms.buyer == exchange.own, case .only(let hours) = pieceHours(of: terms.bid, in: exchange) else {
      return false
    }
    return exchange.genesis.slots(of: terms) != hours
  }

  /// Whether an amend would move one of our bids away from the hours in which it has bought a piece.
  func leavesBoughtHours(_ id: OrderID, _ body: OrderBody, isApart: Bool?, in exchange: Exchange) -> Bool {
    guard case .bid(let bid) = body, body.isSplit, !(isApart ?? apartBids.contains(id)),
      let hours = boughtHours(of: id, in: exchange)
    else { return false }
    return !bid.window.contains(hours) || bid.durationSlots != hours.count
  }

  /// Whether the window of one of our orders may have to be narrowed: it is a bid that still wants something.
  func mayNeedNarrowing(_ id: OrderID, in exchange: Exchange) -> Bool {
    mayLieApart(id, in: exchange) == false && exchange.book.state(of: id)?.isOpen == true
  }

  /// What narrows the window of one of our bids to the hours in which it has bought a piece, if anything. A bid for hours that
  /// have begun is cancelled: nothing can be had for them any more.
  func narrowing(of id: OrderID, at time: Timestamp, in exchange: Exchange) -> Operation? {
    guard mayNeedNarrowing(id, in: exchange), exchange.isLive(id, of: exchange.own), exchange.isOpen(id, at: time),
      let hours = boughtHours(of: id, in: exchange), case .bid(var bid)? = exchange.ownOrders[id]?.order.body,
      !bid.timeInForce.isImmediate
    else { return nil }
    let start = exchange.genesis.start(of: hours.start)
    if start <= time { return .cancel(id) }
    guard bid.window != hours, bid.window.contains(hours), bid.durationSlots == hours.count else { return nil }
    bid.window = hours
    bid.expiry = min(bid.expiry, start)
    return .amend(id, .bid(bid))
  }
}
