import Market
import NodeCrypto
import Settlement

extension NodeCore {
  /// The own offers that can still sell, the oldest first, and the hours to come that any own offer has sold or reserved.
  ///
  /// - Complexity: O(own orders and the trades of recent ones).
  public func supply(now: Timestamp) -> (offers: [(id: OrderID, offer: Offer)], sales: [SoldGPUs]) {
    let recent = exchange.ownOrders.values.filter {
      $0.order.side == .offer && $0.order.body.expiry + genesis.limits.horizonMilliseconds > now
    }.sorted { $0.placed < $1.placed }.map(\.order)
    let offers = recent.compactMap { order -> (OrderID, Offer)? in
      guard case .offer(let offer) = order.body, offer.expiry > now,
        [.open, .reserved].contains(ownOrderState(order.id, now: now)?.state)
      else { return nil }
      return (order.id, offer)
    }
    let trades = recent.flatMap { exchange.ledger.trades(of: $0.id) }.compactMap { exchange.ledger[$0] }.filter {
      // A stranger's proposal binds nothing until it is accepted.
      $0.terms.provider == own && $0.terms.end > now
        && ($0.state == .settled || $0.state == .held || $0.state == .proposed && $0.terms.taker == own)
    }
    return (offers, trades.compactMap { genesis.sold(by: $0.terms) })
  }
}
