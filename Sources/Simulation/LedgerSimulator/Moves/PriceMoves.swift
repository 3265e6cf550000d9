import Leases
import Market
import NodeCore
import Simulator

/// Orders and trades that cost nothing, by keys that have no GPUs and no ledger.
struct PriceMoves {
  let world: World

  var all: [Move] {
    [
      Move("place fake offers", .prices, play: placeFakeOffers), Move("trade in a ring", .prices, play: tradeInRing),
      Move("inflate collateral", .prices, weight: 2, play: inflateCollateral),
    ]
  }

  /// Hours that no honest renter wants.
  private func distantHours(_ index: Int) -> GPUBlock {
    world.hours(gpus: 64, slots: 12, after: Int64(14 + index) * .day)
  }
  private func absurdPrice() -> Int64 { world.happens(oneIn: 3) ? 900 * .dollar : 10_000 }

  /// Places each order under a fresh key, which leaves after the audit.
  private func place(_ orders: [OrderBody]) {
    for order in orders {
      let node = world.network.addNode(identity: world.newIdentity())
      world.after(12_000) { node.command(.place(order)) }
      world.after(20_000) { node.crash(commitSurvives: true) }
    }
    world.after(18_000, PriceAudit(world: world).check)
  }

  private func placeFakeOffers() {
    guard world.coverage.moves["place fake offers"] == nil else { return }
    let price = absurdPrice()
    world.did(.prices, by: world.providers[0], "sees three fresh keys offer at \(money(price))")
    place((0..<3).map { .offer(distantHours(6 + $0).offer(in: world, at: price)) })
  }

  private func tradeInRing() {
    guard world.coverage.moves["trade in a ring"] == nil, world.happens(oneIn: 3) else { return }
    let provider = world.providers[0]
    let price = absurdPrice()
    world.did(.prices, by: provider, "follows the index while twelve fresh keys trade at \(money(price))")
    place(
      (0..<6).map(distantHours).flatMap {
        [.offer($0.offer(in: world, at: price)), .bid($0.bid(in: world, atMost: price))]
      })
    for (delay, formula) in [(2 * TimeSpan.minute, "index - 3%"), (15 * .minute, "2.10")] {
      world.after(delay) {
        provider.settings.sell(at: formula)
        provider.node?.supply?.applySettings()
      }
    }
  }

  /// A borrower's second key offers the pledged hours at an absurd price for some seconds.
  private func inflateCollateral() {
    let pledges = world.providers.flatMap(\.recordedClaims).filter { $0.claim.kind == .pledge && $0.isOpen }
    guard let hours = world.pick(pledges)?.claim.hours, let deal = world.deal(hours.lease),
      let block = hours.timetable.blocks.last,
      block.start > world.time + .minute
    else { return }
    world.did(.prices, by: deal.renter, on: deal, "praises its collateral under another key")
    var offer = block.offer(in: world, at: 900 * .dollar)
    offer.expiry = world.time + 20_000
    place([.offer(offer)])
  }
}
