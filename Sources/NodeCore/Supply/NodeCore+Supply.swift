import Market
import NodeCrypto
import Settlement

/// What this node has on sale, and what its offers have sold of the hours to come.
public struct OwnSupply: Sendable {
  /// The offers that can still sell, the oldest first.
  public var offers: [(id: OrderID, offer: Offer)] = []
  /// The hours that are sold or reserved.
  public var sales: [SoldGPUs] = []
  /// The hours that were sold and are free again, because their leases ended early.
  public var released: [SoldGPUs] = []
}

extension NodeCore {
  /// What this node has on sale and has sold.
  ///
  /// - Complexity: O(own orders and the trades of recent ones).
  public func supply(now: Timestamp) -> OwnSupply {
    let recent = exchange.ownOrders.values.filter {
      $0.order.side == .offer && $0.order.body.expiry + genesis.limits.horizonMilliseconds > now
        && !isResale($0.order.id)
    }.sorted { $0.placed < $1.placed }.map(\.order)
    let offers = recent.compactMap { order -> (OrderID, Offer)? in
      guard case .offer(let offer) = order.body, offer.expiry > now,
        [.open, .reserved].contains(ownOrderState(order.id, now: now)?.state)
      else { return nil }
      return (order.id, offer)
    }
    let trades = recent.flatMap { committedSales(of: $0.id) }.filter { $0.terms.end > now }
    var supply = OwnSupply(offers: offers)
    for trade in trades {
      guard var sold = genesis.sold(by: trade.terms) else { continue }
      if let released = machine.released(by: trade.id) {
        if released.gpus > 0 { supply.released.append(released) }
        var claimed = released
        claimed.gpus = sold.gpus - released.gpus
        if claimed.gpus > 0 { supply.sales.append(claimed) }
        sold.slots = SlotRange(start: sold.slots.start, end: released.slots.start)
      }
      if !sold.slots.isEmpty { supply.sales.append(sold) }
    }
    return supply
  }

  /// The trades that have taken hours of an own offer, or still may.
  func committedSales(of offer: OrderID) -> [Trade] {
    exchange.ledger.trades(of: offer).compactMap { exchange.ledger[$0] }.filter {
      // A stranger's proposal binds nothing until it is accepted.
      $0.terms.provider == own
        && ($0.state == .settled || $0.state == .held || $0.state == .proposed && $0.terms.taker == own)
    }
  }
}
