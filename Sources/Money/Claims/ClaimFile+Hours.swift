import Leases
import Market
import Settlement

/// Which hours a claim takes out of its lease, and at which price they are on sale.
extension ClaimFile {
  /// The price of foreclosed hours falls in so many steps, each of a twentieth of the opening price.
  private static let auctionSteps: Int64 = 18

  /// Brings the sales and the withheld hours of a status up to date.
  package func updateHours(in status: inout ClaimStatus, _ facts: ClaimFacts) {
    guard let hours = claim.hours?.timetable, status.outcome != .refused else { return }
    status.salesCount = max(status.salesCount, facts.sales.count)
    for resold in facts.sales where status.returns[resold.sale.trade] == nil {
      guard let ending = resold.lease?.earlyEnding else { continue }
      // The hours of a sale that never began return at once, since nothing has changed for their holder yet.
      let start = resold.sale.terms.start
      status.returns[resold.sale.trade] = ending.time < start ? start : facts.rules.earliestChange(after: ending.time)
    }
    var withheld = soldHours(in: status, facts).union(lockedHours(in: status, facts.rules))
    // A restored provider may not know every sale, and a lease is forgotten a week after its end.
    if facts.lease == nil || facts.sales.count < status.salesCount { withheld = withheld.union(status.withheld) }
    // It may have forgotten how the lease ended, too.
    if let closedAt = status.closedAt, closedAt < facts.restoreTime {
      withheld = withheld.union(status.withheld.part(to: facts.restoreTime))
    }
    if let ending = facts.lease?.earlyEnding, ending.isAbandoned {
      // The lease's last reading leaves these hours out, so they stay owed here whatever becomes of them.
      let owed = status.stage == .closed ? status.withheld : hours
      let until = ending.cause == .absent ? cutoff(in: status) : .maximum
      withheld = withheld.union(owed.part(from: ending.time, to: until))
    }
    // Failed hours stay withheld and are excused, which lets the credit for them go to the lender.
    if !failedHours(in: status, facts).isEmpty { withheld = withheld.union(status.withheld) }
    status.withheld = withheld.intersection(hours)
    let undelivered = facts.sales.sum { undeliveredGPUSeconds(of: $0, in: status, facts) + $0.excusedGPUSeconds }
    let excused = undelivered + facts.lostGPUSeconds + failedHours(in: status, facts).gpuSeconds
    status.excusedGPUSeconds = max(status.excusedGPUSeconds, excused)
  }

  private func undeliveredGPUSeconds(of resold: ClaimFacts.Resold, in status: ClaimStatus, _ facts: ClaimFacts) -> Int64
  {
    guard let lease = resold.lease else { return 0 }
    let until = status.returns[resold.sale.trade] ?? .maximum
    if let undelivered = lease.undeliveredGPUSeconds(until: until) { return undelivered }
    // A worker that stays away never allows a last reading.
    let isWorkerGone = facts.time >= lease.settlingEnd && facts.outages.contains(resold.sale.hours)
    return isWorkerGone ? lease.sale.gpuSeconds(until: until, beyond: lease.record.reading) : 0
  }

  /// The unsold hours of a pledge that were lost with its lease, once none of them can be sold any more.
  package func failedHours(in status: ClaimStatus, _ facts: ClaimFacts) -> Timetable {
    guard claim.kind == .pledge, status.activatedAt != nil, let time = facts.failureTime,
      status.stage == .closed || cutoff(in: status) <= time
    else { return Timetable() }
    return status.withheld.subtracting(soldHours(in: status, facts)).part(from: time)
  }

  /// The hours that the grantor pays for while they wait for a buyer or secure a loan.
  package func idleHours(in status: ClaimStatus, _ facts: ClaimFacts) -> Timetable {
    let end = min(cutoff(in: status), facts.failureTime ?? .maximum, status.closedAt ?? .maximum)
    return status.withheld.subtracting(soldHours(in: status, facts)).part(to: end)
  }

  /// The hours that stay off the provider's own market if the lease ends early. Owing for hours does not hold them.
  package func heldHours(in status: ClaimStatus, _ facts: ClaimFacts) -> Timetable {
    // A restored provider may not know every sale.
    guard facts.sales.count >= status.salesCount else { return committedHours }
    let remaining = remainingHours(in: status)
    // Closing frees only the hours that are still to come. Those that have passed cannot be delivered to anyone else.
    let unsold = status.closedAt.map { remaining.part(from: status.registeredAt, to: $0) } ?? remaining
    return unsold.union(soldHours(in: status, facts))
  }

  /// The hours that buyers hold.
  package func soldHours(in status: ClaimStatus, _ facts: ClaimFacts) -> Timetable {
    facts.sales.reduce(Timetable()) { $0.adding($1.sale.hours.subtracting(returnedHours(of: $1, in: status))) }
  }

  /// The hours of a sale that its buyer has lost by an early end. Those that the buyer has resold or pledged stay.
  package func returnedHours(of resold: ClaimFacts.Resold, in status: ClaimStatus) -> Timetable {
    guard let time = status.returns[resold.sale.trade] else { return Timetable() }
    return resold.sale.hours.part(from: time).subtracting(resold.committedHours)
  }

  /// The hours that a pledge keeps from its borrower.
  private func lockedHours(in status: ClaimStatus, _ rules: LeaseRules) -> Timetable {
    guard claim.kind == .pledge, let hours = claim.hours?.timetable else { return Timetable() }
    return hours.part(to: status.closedAt.map(rules.earliestChange) ?? .maximum)
  }

  /// The hours of a resale that are still its holder's, and that the provider may sell.
  package func consignedHours(in status: ClaimStatus?) -> Timetable {
    guard claim.kind == .resale, status?.stage != .closed else { return Timetable() }
    return remainingHours(in: status).subtracting(status?.withheld ?? Timetable())
  }

  /// The price at which its hours are on sale; nil while they are not.
  ///
  /// A lender that chose the price could sell to a key of its own for nothing. So foreclosed hours open at the price in
  /// the pledge, and fall to a tenth of it by the time that half of what was left until their end has passed.
  public func ask(now: Timestamp) -> Price? {
    guard let hours = claim.hours, let status, now < cutoff(in: status) else { return nil }
    if claim.kind == .resale, status.stage == .active { return status.ask ?? hours.ask }
    guard status.stage == .foreclosed, let since = status.foreclosedAt else { return nil }
    let steps = Self.auctionSteps.scaled(
      by: max(0, now - since).milliseconds, over: (claim.end - since).milliseconds / 2)
    return Price(micros: max(1, hours.ask.micros.scaled(by: 20 - min(steps, Self.auctionSteps), over: 20)))
  }
}
