import Market
import NodeAPI

/// Selling hours both ways, and taking them back. The usual moves of renters, jobs and strangers buy them.
struct InterruptionMoves {
  let world: World

  var all: [Move] {
    [
      Move("change the tiers on sale", .offers, play: changeTiers),
      Move("outbid an interruptible lease", nil, weight: 5, play: outbid),
    ]
  }

  func sellBothWays(_ settings: inout Settings) {
    settings.standing?.interruptible = "50%"
    settings.standing?.notice = world.pick(["30s", "2m", "2m", "10m"])
  }

  private func changeTiers() {
    guard let provider = world.pickRunning(world.providers), let gpus = provider.settings.standing?.gpus else { return }
    provider.settings.sell(gpus, at: "2.00")
    sellBothWays(&provider.settings)
    switch world.draw(1...4) {
    case 1:
      provider.settings.standing?.price = StandingOfferDocument.noPrice
      provider.settings.standing?.interruptible = "0.95"
    case 2:
      provider.settings.standing?.interruptible = nil
      provider.settings.standing?.notice = nil
    default: break
    }
    world.did(.offers, by: provider, "now \(provider.settings)")
    provider.node?.supply?.applySettings()
  }

  /// Buys all firm hours of its machine for a while.
  private func outbid() {
    guard let deal = world.pickLease(where: { $0.terms.tier == .interruptible }), let machine = deal.provider.machine,
      let renter = world.pickRunning(world.renters)
    else { return }
    let hours = world.hours(gpus: Int64(machine.gpus.count), slots: world.draw(1...2))
    var bid = hours.bid(in: world, atMost: RentingMoves.priceLimit)
    bid.minimumGPUs = 1
    bid.requirements.providers = [deal.provider.key]
    renter.buy(bid)
  }
}

extension World {
  /// Whether the next purchase accepts interruptions: true for half of them where the market has any.
  func drawInterruptible() -> Bool { hasInterruptions && happens(oneIn: 2) }
}

extension Bid {
  /// Makes it a bid for interruptible hours with any notice.
  mutating func acceptInterruptions() { requirements.minimumNotice = InterruptionNotice(milliseconds: 1000) }
}
