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
extension NodeCore {
  /// Takes what the store has noted: the own bids whose pieces may lie apart. Others' pieces belong together.
  public mutating func restore(apart bids: some Sequence<OrderID>) { apartBids = Set(bids) }

  /// Whether the pieces of an own split bid may lie apart; nil for any other order.
  public func mayLieApart(_ id: OrderID) -> Bool? {
    exchange.ownOrders[id]?.order.body.isSplit == true ? apartBids.contains(id) : nil
  }

  /// Notes whether the pieces of an own bid may lie apart, for the entry that is being built.
  mutating func note(_ id: OrderID, isApart: Bool, into effects: inout [NodeEffect]) {
    guard apartBids.contains(id) != isApart else { return }
    if isApart { apartBids.insert(id) } else { apartBids.remove(id) }
    effects.append(.lieApart(id, isApart))
  }

  /// When what an order still wants is delivered.
  func pieceHours(of id: OrderID) -> PieceHours {
    guard mayLieApart(id) == false else { return .apart }
    return (boughtHours(of: id) ?? proposedHours(of: id)).map(PieceHours.only) ?? .together
  }

  /// The hours in which an own bid has bought a piece, the earliest if there are several.
  func boughtHours(of id: OrderID) -> SlotRange? { hours(of: id) { $0.state == .settled } }

  /// The hours that this node has proposed for a piece of an own bid, while that is undecided.
  private func proposedHours(of id: OrderID) -> SlotRange? {
    hours(of: id) { $0.terms.taker == own && ($0.state == .proposed || $0.state == .held) }
  }

  private func hours(of id: OrderID, where counts: (Trade) -> Bool) -> SlotRange? {
    exchange.ledger.trades(of: id).compactMap { trade in
      guard let trade = exchange.ledger[trade], trade.terms.bid == id, trade.terms.buyer == own, counts(trade) else {
        return nil
      }
      return genesis.slots(of: trade.terms)
    }.min { ($0.start, $0.end) < ($1.start, $1.end) }
  }

  /// Whether a proposal is to an own bid whose other pieces are delivered at another time.
  func isForOtherHours(_ terms: Terms) -> Bool {
    guard terms.buyer == own, case .only(let hours) = pieceHours(of: terms.bid) else { return false }
    return genesis.slots(of: terms) != hours
  }

  /// Whether an amend would move an own bid away from the hours in which it has bought a piece.
  func leavesBoughtHours(_ id: OrderID, _ body: OrderBody, isApart: Bool?) -> Bool {
    guard case .bid(let bid) = body, body.isSplit, !(isApart ?? apartBids.contains(id)),
      let hours = boughtHours(of: id)
    else { return false }
    return !bid.window.contains(hours) || bid.durationSlots != hours.count
  }

  /// Notes that the window of an own bid may have to be narrowed, if it is a bid that still wants something.
  mutating func noteBought(_ id: OrderID) {
    if mayLieApart(id) == false, exchange.book.state(of: id)?.isOpen == true { duties.matching.noteBought(id) }
  }

  /// Narrows the windows of own bids to the hours in which they have bought a piece. A bid for hours that have begun is
  /// cancelled: nothing can be had for them any more.
  mutating func narrowBids(_ builder: inout EntryBuilder) {
    for id in duties.matching.bought.sorted() where builder.hasRoom {
      duties.matching.narrowed(id)
      guard mayLieApart(id) == false, exchange.isLive(id, of: own), isOpen(id, at: builder.time),
        exchange.book.state(of: id)?.isOpen == true, let hours = boughtHours(of: id),
        case .bid(var bid)? = exchange.ownOrders[id]?.order.body, !bid.timeInForce.isImmediate
      else { continue }
      let start = genesis.start(of: hours.start)
      if start <= builder.time {
        write(.cancel(id), &builder)
      } else if bid.window != hours, bid.window.contains(hours), bid.durationSlots == hours.count {
        bid.window = hours
        bid.expiry = min(bid.expiry, start)
        write(.amend(id, .bid(bid)), &builder)
      }
    }
  }
}
