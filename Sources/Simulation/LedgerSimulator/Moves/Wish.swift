import Accounts
import Coordination
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook
import Purchasing

/// What a renter wants from one provider: a machine now, or the hours after a lease.
struct Wish {
  let provider: Owner
  let gpus: Int64
  let durationMs: Int64
  let extended: Deal?

  var request: PurchaseRequest {
    guard let extended else { return PurchaseRequest(machines: [], durationMs: durationMs) }
    return PurchaseRequest(extending: extended.trade.hex, durationMs: durationMs)
  }

  /// Nil if the provider has no such hours before the end of the run.
  func plan(by renter: Owner) -> PurchasePlan? {
    guard let node = renter.node else { return nil }
    let world = renter.world
    let genesis = World.genesis
    let start = extended?.terms.end ?? (world.time + 40_000).nextSlot
    let hours = GPUBlock(gpus: gpus, start: start, end: start + durationMs)
    let others = Set(world.providers.map(\.key)).subtracting([provider.key])
    let bid = hours.bid(atMost: RentingMoves.priceLimit)
    let matches = renter.market.ask { $0.quote(bid, isApart: false, skipping: others, now: world.time).soonest }
    guard hours.end + 2 * .slot <= world.horizon, let match = matches.first,
      let owner = renter.market.ask({ $0.book.order(match.offer)?.owner }), owner == provider.key,
      let total = genesis.total(match.price, gpus: match.gpus, slots: match.slots.count)
    else { return nil }
    var quote = QuoteDocument.Piece(
      offer: match.offer.hex, provider: owner.hex, providerRecord: RecordDocument(),
      gpuClass: genesis.gpuClass(at: match.gpuClass).id, gpus: gpus, startMs: hours.start.milliseconds,
      endMs: hours.end.milliseconds, priceMicros: match.price.micros, totalMicros: total.micros)
    quote.deposit = node.payments?.deposit(with: owner, for: UnbilledTime(quote))
    return PurchasePlan(quote, choice: 0, for: request, isUnattended: false, currency: genesis.currency)
  }
}
