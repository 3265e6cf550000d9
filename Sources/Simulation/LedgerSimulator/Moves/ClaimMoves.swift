import Accounts
import Claims
import Leases
import Market

/// Resales, pledges and shares between honest owners.
struct ClaimMoves {
  let world: World

  var all: [Move] {
    let grants = [
      Move("resell", .resale, weight: 4, "POST claims", play: resell),
      Move("pledge", .pledge, weight: 4, play: pledge),
      Move("share", .share, weight: 2, play: share),
      Move("buy claimed hours", nil, weight: 3) { buyClaimedHours() },
    ]
    return grants
      + ClaimAction.allCases.map { action in
        Move("claim \(action)", nil, "POST claims/{id}/instructions") {
          let open = world.honestOwners.flatMap { owner in owner.claims(allowing: action).map { (owner, $0) } }
          if let (owner, id) = world.pick(open) { instruct(action, on: id, by: owner) }
        }
      }
  }

  private func selection(of deal: Deal) -> HoursSelection {
    var selection = HoursSelection()
    if world.happens(oneIn: 3) { selection.gpus = world.draw(1...Int64(deal.terms.gpus)) }
    if world.happens(oneIn: 3) { selection.start = deal.terms.start + world.draw(0...deal.sale.duration) }
    return selection
  }

  private func resell() {
    guard let deal = world.pickLease(where: { $0.terms.end > world.time + 20 * .minute }),
      deal.renter.resell(deal, selection(of: deal), at: world.draw(.dollar / 2...2 * .dollar)) != nil
    else { return }
    if world.happens(oneIn: 3) { world.after(world.draw(0...(.slot))) { deal.renter.end(deal) } }
  }

  private func pledge() {
    guard let deal = world.pickLease(where: { $0.terms.end > world.time + 45 * .minute }),
      let lender = world.financier ?? world.pick(world.customers.filter { $0 !== deal.renter })
    else { return }
    let borrower = deal.renter
    let due = world.time + world.draw(10 * .minute...25 * .minute)
    let cost = deal.micros(for: deal.sale.hours.part(from: due + 10 * .minute))
    world.did(nil, by: borrower, on: deal, "asks \(lender) for a loan")
    if !deal.features.contains(.wallet) { borrower.pay(deal.provider, borrower.debt(to: deal.provider) + cost) }
    world.after(30_000) {
      guard
        let id = borrower.pledge(deal, selection(of: deal), to: lender, for: world.draw(1...max(1, cost / 2)), due: due)
      else { return }
      world.after(world.draw(20_000...3 * .minute)) { instruct(.accept, on: id, by: lender) }
      if world.happens(oneIn: 2) {
        world.after(due - world.time - world.draw(0...6 * .minute)) { instruct(.repay, on: id, by: borrower) }
      }
      world.after(due - world.time + world.draw(0...(.slot))) {
        if lender.instruct(.foreclose, on: id) {
          world.after(world.draw(.minute...10 * .minute)) { buyClaimedHours(of: id) }
        }
      }
    }
  }

  private func share() {
    guard let provider = world.pickRunning(world.providers), let investor = world.pick(world.customers) else { return }
    let period = Period(since: world.time, until: world.time + world.draw(1...12) * .hour)
    let isSold = world.happens(oneIn: 2)
    let draft = ClaimDraft.share(
      Claim.Earnings(period: period, gpuClass: nil), investor: investor.key, basisPoints: world.draw(1...6000),
      capMicros: isSold ? world.draw(.dollar...20 * .dollar) : nil,
      priceMicros: isSold ? world.draw(1...5 * .dollar) : 0)
    let key = world.actionCount
    guard let id = provider.grant(draft, idempotencyKey: key) else { return }
    world.after(world.draw(10_000...10 * .minute)) { instruct(.accept, on: id, by: investor) }
    guard world.happens(oneIn: 4) else { return }
    // The answer was lost, and the client sends the request again.
    if world.happens(oneIn: 2) { world.after(world.draw(0...60)) { provider.crash(for: 1000) } }
    world.after(world.draw(1...30_000)) {
      guard provider.restoredAt == nil else { return }
      world.require(
        provider.grant(draft, idempotencyKey: key) == nil, .repeatedRequest,
        "\(provider) has granted \(id.short()) twice")
    }
  }

  /// Gives an instruction, and pays by hand exactly what the node then asks for.
  private func instruct(_ action: ClaimAction, on id: ClaimID, by owner: Owner) {
    guard owner.instruct(action, on: id), action == .accept || action == .repay else { return }
    world.after(.minute) {
      guard let accounts = owner.node?.accounts, let file = accounts.claims[id],
        let micros = accounts.payableMicros(for: file, now: world.time),
        let provider = world.owner(of: file.claim.provider)
      else { return }
      let hasOtherPayment = accounts.journal(of: provider.key).unconfirmed.paid > 0
      let delay = world.draw(10_000...6 * .minute)
      guard let payment = owner.pay(provider, micros, arrivingAfter: delay), !hasOtherPayment else { return }
      world.after(delay + .minute) { PaymentAudit(world: world).check(payment, settles: action, of: id, at: provider) }
    }
  }

  func buyClaimedHours(of id: ClaimID? = nil, by chosen: Owner? = nil) {
    let claims = world.providers.flatMap(\.recordedClaims).filter { id == nil || $0.id == id }
    let offers = claims.flatMap(\.status.offers).compactMap { offer in world.witness.ask { $0.book.state(of: offer) } }
    guard let offer = world.pick(offers.filter(\.isOpen))?.order.body,
      let buyer = chosen ?? world.pickRunning(world.renters)
    else { return }
    var hours = GPUBlock(gpus: world.draw(1...Int64(offer.gpus)), slots: offer.window)
    hours.start = max(hours.start, (world.time + 11 * .minute).nextSlot)
    hours.end = min(hours.end, hours.start + world.draw(2...12) * .slot, world.horizon)
    guard hours.start < hours.end else { return }
    let limit = buyer.cheat == nil ? min(offer.price.micros, RentingMoves.priceLimit) : offer.price.micros
    buyer.buy(hours.bid(in: world, atMost: limit))
  }
}
