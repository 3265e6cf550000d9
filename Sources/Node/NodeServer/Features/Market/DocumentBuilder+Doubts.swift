import Coordination
import Market
import MarketData
import NodeAPI
import NodeCore
import OrderBook

/// What looks like a mistake in an order, by the rules of ``OrderDoubts``.
extension DocumentBuilder {
  /// How far back a trade still says what a class costs.
  private static let tradeMemoryMilliseconds: TimeSpan = 86_400_000

  /// The doubts about an order that is not in the book yet.
  struct Doubts: Sendable {
    /// A sentence for each.
    var warnings: [String] = []
    /// GPUs that will be on offer for an offer's time, if others are already.
    var gpusOnOffer: Int64?
  }

  /// The doubts about a new order.
  ///
  /// - Parameter isSublet: whether it offers hours that the node holds, which are checked exactly.
  func doubts(about body: OrderBody, isSublet: Bool = false) -> Doubts {
    var doubts = Doubts(warnings: doubtsAboutPrice(of: body))
    if case .bid(let bid) = body, !bid.timeInForce.isImmediate, crossesOwnOffer(bid) {
      doubts.warnings.append("you offer some of these hours for no more than this bid, and your own orders never trade")
    }
    guard case .offer(let offer) = body, !offer.timeInForce.isImmediate, !isSublet else { return doubts }
    let others = core.book.ownOfferedGPUs(of: offer.gpuClass, during: offer.window)
    let gpus = Int64(offer.gpus)
    if others > 0 { doubts.gpusOnOffer = gpus + others }
    if let all = doubts.gpusOnOffer, !core.machine.isKnown {
      doubts.warnings.append(OrderDoubts.gpus(gpus, of: genesis.gpuClass(at: offer.gpuClass).id, amongAll: all))
    }
    return doubts
  }

  /// The doubts about changing one of our orders to `body`: about its price, if that changes.
  func doubts(about body: OrderBody, amending old: OrderBody) -> [String] {
    body.price == old.price ? [] : doubtsAboutPrice(of: body)
  }

  /// A sentence about each price of some planned offers that is far from the market's.
  func doubts(about offers: [PlannedOfferDocument]) -> [String] {
    let sentences = offers.compactMap { offer in
      genesis.gpuClass(named: offer.gpuClass).flatMap {
        OrderDoubts.price(.offer, offer.priceMicros, among: [prices(of: $0)])
      }
    }
    return Set(sentences).sorted()
  }

  private func crossesOwnOffer(_ bid: Bid) -> Bool {
    core.book.ownOffers(during: bid.window).contains { state in
      guard state.isOpen, case .offer(let offer) = state.order.body else { return false }
      return offer.price <= bid.price && offer.expiry > now && bid.gpuClasses.contains(offer.gpuClass)
    }
  }

  private func doubtsAboutPrice(of body: OrderBody) -> [String] {
    let doubt = OrderDoubts.price(
      .init(body.side), body.price.micros, among: body.gpuClasses.map(prices))
    return doubt.map { [$0] } ?? []
  }

  private func prices(of gpuClass: GPUClassIndex) -> OrderDoubts.ClassPrices {
    func best(_ side: Side) -> Int64? {
      core.book.bestPrice(gpuClass: gpuClass, side: side, expiringAfter: now) {
        core.staleness(of: $0, now: now) == nil
      }?.micros
    }
    let last = core.tradeTable.tape.last(
      of: genesis.gpuClass(at: gpuClass).id, since: now - Self.tradeMemoryMilliseconds)
    return OrderDoubts.ClassPrices(ask: best(.offer), bid: best(.bid), lastTrade: last?.price.micros)
  }
}
