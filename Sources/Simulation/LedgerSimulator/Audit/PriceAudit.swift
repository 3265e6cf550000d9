import Accounts
import Market
import OrderBook
import Standing

/// Promise 5: orders and trades that cost nothing cannot move anyone's money.
struct PriceAudit {
  /// Half to three times the reference price of the simulated GPU, with room for a margin of 3% and for rounding.
  private static let bounds: ClosedRange<Int64> = 900_000...5_620_000

  let world: World

  func check() {
    let (index, offers) = world.witness.ask {
      (
        $0.spotIndex(now: world.time),
        $0.book.ladder(gpuClass: world.gpuClass, side: .offer).filter { $0.order.body.tier == .firm }
      )
    }
    let asks = offers.map { SuggestedPrice.Ask(provider: $0.owner, price: $0.price) }
    let name = world.genesis.gpuClass(at: world.gpuClass).id
    let suggested = SuggestedPrice.of(name, index: index, asks: asks, genesis: world.genesis)?.priceMicros ?? 0
    world.require(Self.bounds.contains(suggested), .suggestion, "it is \(money(suggested))")

    for provider in world.providers {
      let claims = provider.recordedClaims
      // Only a standing offer reaches that far ahead.
      let standing = offers.filter {
        $0.owner == provider.key && world.genesis.start(of: $0.order.body.window.end) > world.time + 20 * .hour
      }
      for offer in standing {
        world.require(
          Self.bounds.contains(offer.price.micros), .followedPrice, "\(provider) asks \(money(offer.price.micros))")
      }
      claims.filter { $0.claim.kind == .pledge && $0.status.stage <= .active }.forEach(checkCollateral)
    }
  }

  private func checkCollateral(of pledge: Papers.RecordedClaim) {
    guard let deal = (pledge.claim.hours?.lease).flatMap(world.deal),
      let shown = world.owner(of: pledge.claim.beneficiary)?.document(of: pledge.id)
    else { return }
    guard let value = shown.hours?.valueMicros else {
      return world.require(!shown.warnings.isEmpty, .unpricedCollateral, "claim \(pledge.id.short())")
    }
    let cost = deal.micros(for: pledge.hours)
    world.require(value <= cost, .collateral, "claim \(pledge.id.short()) shows \(money(value)) for \(money(cost))")
  }
}
