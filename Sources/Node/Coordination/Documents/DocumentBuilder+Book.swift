import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook

/// The open orders of a class.
extension DocumentBuilder {
  /// The ids of a class's open orders, the best first. The book keeps an order until the feeds' time has passed its
  /// expiry; the API goes by the clock.
  ///
  /// - Parameter stale: the owners whose orders are not taken, and therefore not listed.
  package func openOrders(
    _ gpuClass: GPUClassIndex, _ side: Side, limit: Int, stale: Set<NodeID>, during slots: SlotRange? = nil
  ) -> [OrderID] {
    core.book.restingOrders(
      gpuClass: gpuClass, side: side, expiringAfter: now, limit: limit, without: stale, during: slots)
  }

  /// An order of the book; nil when it is no longer open.
  package func openOrder(_ id: OrderID) -> OrderDocument? {
    guard let held = core.book.state(of: id), held.isOpen, held.order.body.expiry > now else { return nil }
    return order(held.order, state: nil)
  }

  /// Every class at a glance.
  package func bookSummaries() -> [BookSummaryDocument] {
    let stale = core.ownersNotTaken(now: now)
    return genesis.gpuClassIndices.map { bookSummary($0, stale: stale) }
  }

  private func bookSummary(_ gpuClass: GPUClassIndex, stale: Set<NodeID>) -> BookSummaryDocument {
    let next = genesis.slot(startingFrom: now)
    let offers = core.book.total(gpuClass: gpuClass, side: .offer, expiringAfter: now, from: next, without: stale)
    let bids = core.book.total(gpuClass: gpuClass, side: .bid, expiringAfter: now, from: next, without: stale)
    var document = BookSummaryDocument(
      gpuClass: genesis.gpuClass(at: gpuClass).id, offers: offers.orders, gpusOffered: offers.gpus,
      bestOfferMicros: offers.best?.micros, bids: bids.orders, gpusWanted: bids.gpus,
      bestBidMicros: bids.best?.micros)
    document.bestInterruptibleMicros = offers.bestInterruptible?.micros
    document.staleOffers = offers.leftOut == 0 ? nil : offers.leftOut
    document.staleBids = bids.leftOut == 0 ? nil : bids.leftOut
    return document
  }
}
