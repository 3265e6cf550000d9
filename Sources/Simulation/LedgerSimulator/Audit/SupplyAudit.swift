import Accounts
import Claims
import Leases
import Market
import NodeCore
import OrderBook
import Settlement

/// Promise 1: what is free can be bought, and no hour is sold twice.
struct SupplyAudit {
  /// Well within how far ahead the standing offers sell.
  private static let reach = 8 * TimeSpan.hour

  private let provider: Owner
  private let papers: Papers
  private let sales: [Deal]
  private let time: Timestamp

  init(_ provider: Owner) {
    self.provider = provider
    papers = provider.papers
    sales = provider.world.deals.filter { $0.provider === provider }
    time = provider.world.time
  }

  private var world: World { provider.world }
  private var ownSales: [Deal] { sales.filter { papers.claim(behind: $0) == nil } }

  func check() {
    guard let machine = provider.machine, isSettled(since: time - .minute) else { return }
    checkDoubleSales(on: machine)
    guard hasHeardFromRenters else { return world.allow(.unheardRenter) }
    let free = Tier.allCases.map { (tier: $0, hours: freeHours(on: machine, in: $0)) }
    let unoffered = free.filter { unrentablePart(of: $0.hours, in: $0.tier) != nil }
    let unlisted = unlistedResales(on: machine)
    let unavailable = unavailableManualOffers(on: machine)
    guard !unoffered.isEmpty || !unlisted.isEmpty || !unavailable.isEmpty else { return }
    let standing = provider.settings.standing
    // The provider has a minute.
    world.after(.minute) {
      let later = SupplyAudit(provider)
      guard later.isSettled(since: time), machine.changedAt < time, provider.settings.standing == standing else {
        return
      }
      guard later.hasHeardFromRenters else { return world.allow(.unheardRenter) }
      for id in later.unlistedResales(on: machine) {
        world.require(!unlisted.contains(id), .resaleListed, "claim \(id.short())")
      }
      for price in later.unavailableManualOffers(on: machine) {
        world.require(!unavailable.contains(price), .manualOffer, "that of \(provider) at \(money(price))")
      }
      for (tier, hours) in unoffered { later.checkOffered(hours, on: machine, in: tier) }
    }
  }

  /// - Parameter free: what was free a minute ago.
  private func checkOffered(_ free: Timetable, on machine: Machine, in tier: Tier) {
    let stillFree = freeHours(on: machine, in: tier)
    guard stillFree.part(to: free.end) == free.part(from: firstSlot),
      let block = unrentablePart(of: stillFree, in: tier)
    else { return }
    let missing = world.text(Timetable(block))
    world.require(false, .freeHours, "\(provider) does not offer \(tier) \(missing) of \(world.text(stillFree))")
  }

  /// Whether the provider has been able to act, and the witness has its feed.
  private func isSettled(since start: Timestamp) -> Bool {
    provider.isUndisturbed(since: start) && provider.market.ask { $0.state == .running } && provider.hasPublishedItsFeed
  }

  /// A restored provider has to hear from its renters what has become of their leases.
  private var hasHeardFromRenters: Bool {
    guard let restoredAt = provider.restoredAt else { return true }
    return sales.filter { $0.soldAt < restoredAt && time < $0.terms.end }.allSatisfy { deal in
      let isCompared = provider.node?.ledger.leases.lease(deal.trade)?.isRestored == false
      let hasHeard = (isCompared || deal.renter.isUndisturbed(since: restoredAt)) && hasReached(deal.renter)
      // An end that never reached its renter was lost with the disk.
      let hasLostEnd = papers.endTime(of: deal) != nil && deal.renter.papers.endTime(of: deal) == nil
      return hasHeard && !hasLostEnd
    }
  }

  /// Finding a node by its key can take minutes with the simulation's sparse gossip.
  private func hasReached(_ renter: Owner) -> Bool {
    provider.node?.accounts.doubt(about: renter.key) != .notCompared
  }

  // MARK: What is free

  private var firstSlot: Timestamp { max(time + 30_000, provider.shedUntil).nextSlot }

  private func freeHours(on machine: Machine, in tier: Tier) -> Timetable {
    // A broken machine repeats its trial once a minute, and an index may not exist.
    guard let standing = provider.settings.standing, !standing.price.hasPrefix("index"),
      time > machine.changedAt + 2 * .minute, tier == .firm ? standing.sellsFirmHours : standing.interruptible != nil
    else { return Timetable() }
    let competing = ownSales.filter { $0.terms.tier == .firm || tier == .interruptible }
    let gpus = min(machine.workingGPUs, Int64(standing.gpus.prefix(while: \.isNumber)) ?? .max)
    let forSale = Timetable(GPUBlock(gpus: gpus, start: firstSlot, end: (time + Self.reach).nextSlot))
    // Hours that are offered by hand have terms of their own.
    return forSale.removing(machine.maintenance + provider.manualOffers.map(\.window)).subtracting(
      competing.map(papers.heldHours).total.adding(proposedHours))
  }

  /// The hours that wait for the answer of a bidder. It gets a minute, and the provider another to notice.
  private var proposedHours: Timetable {
    hours(of: proposals.filter { time < $0.deadline + 2 * .minute })
  }

  /// The provider's trades that are not decided.
  private var proposals: [Terms] {
    let trades = world.witness.ask { market in
      market.tradeTable.latest(.max, before: nil) { $0.state == .proposed && $0.terms.provider == provider.key }
    }
    return trades.map(\.terms)
  }

  private func hours(of proposals: [Terms]) -> Timetable {
    proposals.map { Timetable(GPUBlock(gpus: Int64($0.gpus), start: $0.start, end: $0.end)) }.total
  }

  /// Tries the longest lease for each number of GPUs.
  private func unrentablePart(of free: Timetable, in tier: Tier = .firm, atMost micros: Int64 = 1000 * .dollar)
    -> GPUBlock?
  {
    let leases = Set(free.blocks.map(\.gpus)).sorted().flatMap { gpus in
      free.intersection(Timetable(GPUBlock(gpus: gpus, start: .zero, end: .maximum))).blocks.filter { $0.gpus == gpus }
    }
    return world.witness.ask { market in
      let others = Set(market.feeds.sorted.map(\.author)).subtracting([provider.key])
      return leases.first { hours in
        var bid = hours.bid(in: world, atMost: micros)
        if tier == .interruptible { bid.acceptInterruptions() }
        return market.quote(bid, skipping: others, now: time).cheapest.isEmpty
      }
    }
  }

  /// The prices of the offers placed by hand whose unsold hours cannot be rented at that price.
  private func unavailableManualOffers(on machine: Machine) -> [Int64] {
    guard machine.workingGPUs == machine.gpus.count else { return [] }
    let unavailable = provider.manualOffers.filter { offer in
      let hours = Timetable(offer.hours)
      let overlapping = provider.manualOffers.count { !hours.intersection(Timetable($0.hours)).isEmpty }
      // Others may have bought its hours while the machine or another offer kept them from it. A restored node has
      // lost which offers it had withdrawn, and a new key starts without offers.
      let lastDisturbance = max(
        machine.changedAt, provider.shedUntil, provider.rotationTime, provider.restoredAt ?? .zero)
      guard offer.isInForce, overlapping == 1, lastDisturbance < offer.requestedAt else { return false }
      let sold = ownSales.filter { offerPrice(of: $0) == offer.priceMicros }.map(papers.heldHours).total
      // An offer expires a slot before its end.
      let unsold = hours.subtracting(sold.adding(proposedHours)).part(from: firstSlot + .slot)
      return unrentablePart(of: unsold, atMost: offer.priceMicros) != nil
    }
    return unavailable.map(\.priceMicros)
  }

  private func offerPrice(of deal: Deal) -> Int64? {
    provider.market.ask { $0.ownOrderState(deal.terms.offer, now: time)?.order.body.price.micros }
  }

  private func unlistedResales(on machine: Machine) -> [ClaimID] {
    guard machine.workingGPUs == machine.gpus.count, time > machine.changedAt + 2 * .minute else { return [] }
    let offered = world.witness.ask { $0.book.orders(ownedBy: provider.key).filter(\.isOpen).map(\.id) }
    let unlisted = provider.recordedClaims.filter { resale in
      // A note tells the holder why its hours are off the market.
      guard resale.claim.kind == .resale, resale.status.stage == .active, resale.status.note.isEmpty else {
        return false
      }
      let sold = sales.filter { resale.status.offers.contains($0.terms.offer) }.map(\.sale.hours).total
      // Resold hours stay reserved until their bidder answers.
      let reserved = hours(of: proposals.filter { resale.status.offers.contains($0.offer) })
      let unsold = resale.keptHours.subtracting(sold.adding(reserved)).part(from: firstSlot + 3 * .slot).removing(
        machine.maintenance)
      return !unsold.isEmpty && !resale.status.offers.contains(where: offered.contains)
    }
    return unlisted.map(\.id)
  }

  // MARK: What is sold

  private func checkDoubleSales(on machine: Machine) {
    // An offer's first sale can come moments before its claim lists it.
    for tier in Tier.allCases {
      let sold = ownSales.filter { $0.soldAt < time - 5000 && $0.terms.tier == tier }
      let held = sold.map(papers.heldHours).total.part(from: time.nextSlot)
      world.require(
        held.blocks.allSatisfy { $0.gpus <= machine.gpus.count }, .soldOnce, "\(provider) has sold \(world.text(held))")
    }
    for deal in sales where time < deal.terms.end {
      let claimed = papers.claimedHours(of: deal)
      world.require(deal.sale.hours.contains(claimed), .claimedOnce, "\(deal): \(world.text(claimed))")
      let resold = papers.resales(of: deal).map(papers.heldHours).total
      world.require(deal.sale.hours.contains(resold), .soldOnce, "\(deal) is resold as \(world.text(resold))")
    }
  }

  func checkDeliveries() {
    for deal in sales {
      // One container takes a moment to make way for the next, and none is stopped while the worker is down.
      let excess = deliveredWithResales(deal).subtracting(deal.sale.hours)
      let isBrief = excess.removing(provider.machine?.outages ?? []).blocks.allSatisfy { $0.end - $0.start < 5000 }
      world.require(excess.isEmpty, allowing: .handover, if: isBrief, .deliveredOnce, "\(deal): \(world.text(excess))")
    }
  }

  private func deliveredWithResales(_ deal: Deal) -> Timetable {
    deal.delivered.adding(papers.resales(of: deal).map(deliveredWithResales).total)
  }
}
