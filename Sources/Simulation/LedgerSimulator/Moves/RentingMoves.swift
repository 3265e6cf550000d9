import Accounts
import Coordination
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// What honest renters do.
struct RentingMoves {
  static let priceLimit = 5 * Int64.dollar

  let world: World

  var all: [Move] {
    [
      Move("rent", nil, weight: 12, "POST orders") { rent() },
      Move("launch", .unattended, weight: 3, "PUT leases/{id}/setup", "PUT rentals/{id}/setup") {
        rent(then: leaveUnattended)
      },
      Move("extend", nil, play: extend),
      Move("change a bid", nil, "PATCH orders/{id}", "DELETE orders/{id}", play: changeBid),
      Move("end", .ending, weight: 3, "POST leases/{id}/end", "POST rentals/{id}/end", play: end),
      Move("report", .ending, "POST leases/{id}/report", "POST leases/{id}/check", play: report),
      Move("sign", .correction, "POST leases/{id}/sign", play: sign),
    ]
  }

  private func rent(then plan: ((Deal) -> Void)? = nil) {
    guard let renter = world.pickRunning(world.happens(oneIn: 8) ? world.providers : world.renters) else { return }
    let delay = world.happens(oneIn: 3) ? world.draw(0...(.hour)) : 0
    var hours = world.hours(gpus: world.draw(1...3), slots: world.draw(1...18), after: delay)
    hours.end = min(hours.end, world.horizon)
    var bid = hours.bid(in: world, atMost: Self.priceLimit)
    hours.end = min(hours.end + 30 * .minute, world.horizon)
    bid.window = hours.slots
    if world.happens(oneIn: 4) { bid.minimumGPUs = 1 }
    if world.drawInterruptible() { bid.acceptInterruptions() }
    renter.buy(bid, then: plan)
  }

  func leaveUnattended(_ deal: Deal) {
    guard deal.renter.openLease(deal) != nil else { return }
    world.did(.unattended, by: deal.renter, on: deal, "runs unattended")
    deal.renter.node?.post(.lease(.setUp(Setup(trade: deal.trade, revision: 1, isUnattended: true))))
    guard world.happens(oneIn: 2) else { return }
    world.after(deal.terms.start - world.time + world.draw(.minute...20 * .minute)) { deal.renter.end(deal) }
  }

  private func extend() {
    guard let deal = world.pickLease(where: { $0.terms.end < world.horizon }) else { return }
    let end = min(world.horizon, deal.terms.end + world.draw(1...6) * .slot)
    let hours = GPUBlock(gpus: Int64(deal.terms.gpus), start: deal.terms.end, end: end)
    var bid = hours.bid(in: world, atMost: Self.priceLimit)
    bid.requirements.minimumNotice = deal.terms.notice
    deal.renter.buy(bid, extending: deal)
  }

  private func changeBid() {
    guard let renter = world.pickRunning(world.renters), let node = renter.node else { return }
    let hours = world.hours(gpus: 1, slots: 3, after: 15 * .minute)
    world.did(nil, by: renter, "places a low bid, and changes it")
    node.submit(.place(.bid(hours.bid(in: world, atMost: .dollar)))) { result in
      guard case .success(let id) = result else { return }
      node.after(world.draw(0...10 * .minute)) {
        node.submit(
          world.happens(oneIn: 2) ? .cancel(id) : .amend(id, .bid(hours.bid(in: world, atMost: Self.priceLimit))))
      }
    }
  }

  private func end() {
    guard let deal = world.pickLease() else { return }
    guard !world.happens(oneIn: 3) else { return deal.provider.end(deal) }
    let names = deal.renter.node?.purchases.rental(of: deal).leases.compactMap(world.deal) ?? []
    // A job ends its leases one by one, and a person ends a whole rental under any of its names.
    guard names.count > 1, !world.happens(oneIn: 4), let named = world.pick(names) else { return deal.renter.end(deal) }
    endRental(named: named)
  }

  private func endRental(named: Deal) {
    let renter = named.renter
    guard let node = renter.node else { return }
    let open = world.deals.filter { $0.renter === renter && renter.openLease($0) != nil }
    let affected = node.purchases.rental(of: named).openLeases(named: named.trade.hex).compactMap(world.deal)
    let isPledged = affected.compactMap(renter.openLease).contains { node.ledger.pledge(blockingEndOf: $0) != nil }
    guard !isPledged else { return }
    affected.reversed().forEach(renter.end)
    RentalAudit(world: world).checkEnding(under: named, openBefore: open)
  }

  private func report() {
    guard let deal = world.pickLease() else { return }
    deal.renter.report(deal)
    if world.happens(oneIn: 2) { deal.renter.end(deal) }
  }

  private func sign() {
    for deal in world.deals where deal.renter.cheat == nil {
      guard let node = deal.renter.node, let lease = node.ledger.leases.lease(deal.trade),
        let reading = node.ledger.signableReading(of: lease)
      else { continue }
      world.did(.correction, by: deal.renter, on: deal, "signs by hand")
      deal.isSignedByHand = true
      return node.post(.lease(.accepted(reading)))
    }
  }
}
