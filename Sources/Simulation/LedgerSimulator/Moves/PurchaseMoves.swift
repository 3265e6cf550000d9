import Coordination
import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// Renting and extending by a plan, which the renter confirms after the market may have moved. This is promise 6.
struct PurchaseMoves {
  /// How long after the sale the wallet has certainly made the purchase's deposit.
  private static let depositMilliseconds: TimeSpan = 40_000
  /// How long a wallet may take to repeat a deposit that the chain has undone.
  private static let repeatMilliseconds: TimeSpan = 5 * .minute

  let world: World

  var all: [Move] { [Move("rent by a plan", nil, weight: 4, "POST purchases", play: purchase)] }

  private func purchase() {
    let extended = world.happens(oneIn: 3) ? world.pickLease() : nil
    guard let renter = extended?.renter ?? world.pickRunning(world.renters),
      let provider = extended?.provider ?? world.pickRunning(world.providers)
    else { return }
    let durationMs = world.draw(1...12) * .slot
    var request = PurchaseRequest(gpus: world.draw(1...3), durationMs: durationMs)
    request.provider = provider.key.hex
    request.byHand = true
    request.machines?[0].interruptible = world.drawInterruptible()
    if let extended { request = PurchaseRequest(extending: extended.trade, durationMs: durationMs) }
    renter.market.post(.fetchProfile(provider.key))
    renter.node?.ask(provider.key)
    world.after(2000) {
      guard let confirmed = renter.node?.purchases.plans(for: request).plans.first?.terms else { return }
      world.did(nil, by: renter, "is shown \(money(confirmed.totalMicros)), locking \(money(confirmed.lockedMicros))")
      let order = PurchaseOrder(request: request, terms: confirmed)
      let key = "rent-\(world.actionCount)"
      world.after(world.draw(0...10 * .minute)) { carryOut(order, key: key, by: renter, from: provider) }
    }
  }

  private func carryOut(_ order: PurchaseOrder, key: String, by renter: Owner, from provider: Owner) {
    guard let desk = renter.node?.purchases else { return }
    let sentBefore = renter.node?.wallets?.pendingDepositMicros(with: provider) ?? 0
    let depositedBefore = world.miner.depositedMicros(by: renter, with: provider) + sentBefore
    let hadOtherBids = hasOpenBids(renter)
    let mayRepeatDeposit = world.time < world.miner.reorganisedAt + Self.repeatMilliseconds
    let dealsBefore = world.deals(from: provider, to: renter).count
    // The bid itself counts as one.
    let actionCount = world.actionCount + 1
    desk.buy(order, key: key) { deal in
      world.after(Self.depositMilliseconds) {
        guard renter.node != nil, !mayRepeatDeposit else { return }
        // Any other command or purchase may need a deposit of its own.
        let isOnlyDeal = world.deals(from: provider, to: renter).count == dealsBefore + 1
        guard isOnlyDeal, !hadOtherBids, !hasOpenBids(renter), world.actionCount == actionCount else { return }
        let locked = world.miner.depositedMicros(by: renter, with: provider) - depositedBefore
        world.require(
          locked <= order.terms.lockedMicros, .plannedLock,
          "\(deal) has locked \(money(locked))")
      }
    }
  }

  private func hasOpenBids(_ renter: Owner) -> Bool { renter.market.ask { !$0.restingBids(now: world.time).isEmpty } }
}

extension PurchaseRequest {
  init(gpus: Int64, durationMs: TimeSpan) {
    self.init(machines: [MachineRequest(gpuClasses: [World.gpuClassName], gpus: gpus)], durationMs: durationMs)
    unattended = false
  }
}
