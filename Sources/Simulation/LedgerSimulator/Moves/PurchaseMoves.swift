import Coordination
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Purchasing

/// Renting and extending by a plan, which the renter confirms after the market may have moved. This is promise 6.
struct PurchaseMoves {
  /// How long after the sale the wallet has certainly made the purchase's deposit.
  private static let depositMilliseconds: Int64 = 40_000
  /// How long a wallet may take to repeat a deposit that the chain has undone.
  private static let repeatMilliseconds: Int64 = 5 * .minute

  let world: World

  var all: [Move] { [Move("rent by a plan", nil, weight: 4, "POST purchases", play: purchase)] }

  private func purchase() {
    let extended = world.happens(oneIn: 3) ? world.pickLease() : nil
    guard let renter = extended?.renter ?? world.pickRunning(world.renters),
      let provider = extended?.provider ?? world.pickRunning(world.providers)
    else { return }
    let gpus = extended.map { Int64($0.terms.gpus) } ?? world.draw(1...3)
    let wish = Wish(provider: provider, gpus: gpus, durationMs: world.draw(1...12) * .slot, extended: extended)
    renter.market.post(.fetchProfile(provider.key))
    renter.node?.ask(provider.key)
    world.after(2000) {
      guard let confirmed = wish.plan(by: renter)?.terms else { return }
      world.did(nil, by: renter, "is shown \(money(confirmed.totalMicros)), locking \(money(confirmed.lockedMicros))")
      world.after(world.draw(0...10 * .minute)) { carryOut(wish, by: renter, confirmed: confirmed) }
    }
  }

  private func carryOut(_ wish: Wish, by renter: Owner, confirmed: PurchaseTerms) {
    let resolver = OrderResolver(genesis: World.genesis, now: world.time)
    guard let fresh = wish.plan(by: renter)?.terms,
      confirmed.allows(fresh, now: world.time.milliseconds, slotMs: .slot),
      case .bid(let bid)? = try? resolver.resolve(fresh.bid(for: wish.request, slotMs: .slot))
    else { return world.log("  the plan of \(renter) is out of date") }
    let depositedBefore = world.miner.depositedMicros(by: renter, with: wish.provider)
    let hadOtherBids = hasOpenBids(renter)
    let mayRepeatDeposit = world.time < world.miner.reorganisedAt + Self.repeatMilliseconds
    let dealsBefore = world.deals(from: wish.provider, to: renter).count
    // The bid itself counts as one.
    let actionCount = world.actionCount + 1
    renter.buy(bid, extending: wish.extended) { deal in
      let total = deal.terms.total.micros
      world.require(total <= confirmed.totalMicros, .plannedCost, "\(deal) costs \(money(total))")
      world.after(Self.depositMilliseconds) {
        guard renter.node != nil, !mayRepeatDeposit else { return }
        // Any other command or purchase may need a deposit of its own.
        let isOnlyDeal = world.deals(from: wish.provider, to: renter).count == dealsBefore + 1
        guard isOnlyDeal, !hadOtherBids, !hasOpenBids(renter), world.actionCount == actionCount else { return }
        let locked = world.miner.depositedMicros(by: renter, with: wish.provider) - depositedBefore
        world.require(locked <= confirmed.lockedMicros, .plannedLock, "\(deal) has locked \(money(locked))")
      }
    }
  }

  private func hasOpenBids(_ renter: Owner) -> Bool { renter.market.ask { !$0.restingBids(now: world.time).isEmpty } }
}
