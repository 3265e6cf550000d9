import Market
import NodeCrypto

/// The hours that leases release of offers that were placed by hand.
///
/// An offer can never sell them again, and a second offer could not sell them together with the hours around them. So
/// the offer is suspended, and its replacement has both.
extension NodeCore {
  /// The offers that have released hours and can be replaced now, by id.
  ///
  /// - Parameter standing: the orders that standing offers have placed.
  public func offersToRelist(standing: Set<OrderID>, now: Timestamp) -> [OrderID] {
    let first = genesis.slot(startingFrom: now)
    let ended = Set(machine.bookings.values.filter { $0.releasedFrom != nil }.map(\.sold.offer))
    return ended.subtracting(standing).subtracting(suspendedOffers.flatMap(\.withdrawn)).sorted().filter { id in
      guard let own = exchange.ownOrders[id], case let body = own.order.body, !own.isCancelled, now < body.expiry,
        body.tier == .firm, !body.timeInForce.isImmediate,
        releasedHours(of: id).contains(where: { first < $0.slots.end })
      else { return false }
      guard canStillSell(id, now: now) else { return true }
      // What is on sale stays so while a replacement would be refused.
      return stock(of: machine.machine(selling: id)).availability.state == .selling
        && offerPolicy.violation(
          of: body, replacing: nil, openGPUs: offeredGPUs(of: .firm) - Int64(body.gpus), genesis: genesis)
          == nil
    }
  }

  /// What the leases of an own offer have released of its present window.
  func releasedHours(of id: OrderID) -> [OfferBlock] {
    guard case .offer(let offer)? = exchange.ownOrders[id]?.order.body else { return [] }
    let trades = exchange.ledger.trades(of: id).filter { !machine.relisted.contains($0) }
    return trades.flatMap(machine.released).filter { $0.gpuClass == offer.gpuClass }.compactMap { part in
      part.slots.common(with: offer.window).map { OfferBlock(gpus: part.gpus, slots: $0) }
    }
  }
}
