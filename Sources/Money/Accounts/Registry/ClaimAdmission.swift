import Claims
import Leases
import Market
import Profiles
import Settlement

/// Which claims a provider records. A grantor's node applies the same rules first, so that it can refuse at once.
struct ClaimAdmission {
  /// The most claims that are open on one lease, and the most shares of one provider.
  private static let maximumLeaseClaims = 8
  private static let maximumShares = 64
  /// How often the same hours can be resold. Deciding a claim visits all that follow from it.
  private static let maximumResaleDepth = 16

  let leases: LeaseCore
  let accounts: AccountCore

  private var rules: LeaseRules { leases.rules }

  /// Why a new claim cannot be recorded, for people; nil if it can.
  ///
  /// - Parameter terms: the provider's terms for resales.
  func obstacle(to claim: Claim, terms: ResaleTerms?, now: Timestamp) -> String? {
    if accounts.provides(claim), !accounts.hasAllClaims(now: now) {
      return
        "the provider was restored, and records no new claim until the earlier ones have come back from their holders"
    }
    switch claim.scope {
    case .earnings(let earnings): return obstacle(toShare: claim, of: earnings, now: now)
    case .hours(let hours):
      guard let terms else { return "the provider does not resell its renters' hours" }
      guard claim.kind == .resale || terms.takesPledges else { return "the provider does not record pledges" }
      guard claim.basisPoints <= Claim.whole - terms.feeBasisPoints else {
        return "the provider's fee is now \(Decimal.percent(basisPoints: terms.feeBasisPoints))"
      }
      guard let lease = leases.lease(hours.lease), lease.sale.terms.provider == claim.provider,
        lease.sale.terms.buyer == claim.grantor, lease.sale.terms.gpuClass == hours.gpuClass
      else { return "only a lease that a worker delivers can be resold or pledged, and only by its renter" }
      guard lease.sale.terms.tier == .firm else { return "an interruptible lease cannot be resold or pledged" }
      return obstacle(to: hours.timetable, of: lease, now: now) ?? obstacle(toPledge: claim, of: lease, now: now)
    }
  }

  private func obstacle(to hours: Timetable, of lease: LeaseView, now: Timestamp) -> String? {
    guard !lease.record.hasEnd, hours.end > rules.earliestChange(after: now) else {
      return "the lease has ended, or the hours are over before they could be sold"
    }
    guard lease.coverDeadline == nil else { return "the booking is not covered, and is about to lapse" }
    let edges = hours.blocks.flatMap { [$0.start, $0.end] }
    guard edges.allSatisfy({ $0.sinceEpoch.isMultiple(of: rules.slotMilliseconds) }) else {
      return "the hours do not begin and end with the market's slots"
    }
    guard lease.sale.hours.subtracting(accounts.committedHours(of: lease.sale)).contains(hours) else {
      return "some of the hours are outside the lease, or are already resold, on sale or pledged"
    }
    let chain = sequence(first: lease.sale, next: origin(of:))
    guard Array(chain.prefix(Self.maximumResaleDepth + 1)).count <= Self.maximumResaleDepth else {
      return "these hours have already been resold \(Self.maximumResaleDepth) times"
    }
    let openCount = accounts.claims(on: lease.sale).count { $0.isOpen && $0.status != nil }
    return openCount < Self.maximumLeaseClaims ? nil : "a lease can have at most \(Self.maximumLeaseClaims) open claims"
  }

  /// The lease whose hours a sale has resold.
  private func origin(of sale: Sale) -> Sale? {
    accounts.claims.claim(selling: sale.terms.offer)?.claim.hours.flatMap { leases.lease($0.lease)?.sale }
  }

  private func obstacle(toPledge claim: Claim, of lease: LeaseView, now: Timestamp) -> String? {
    guard let loan = claim.loan, let hours = claim.hours?.timetable else { return nil }
    guard now < loan.dueTime, rules.earliestChange(after: loan.dueTime) <= hours.start else {
      return "the due date has to be in the future, and before the pledged hours"
    }
    guard !accounts.keys(of: claim.provider).union(accounts.keys(of: claim.grantor)).contains(claim.beneficiary) else {
      return "the lender has to be a third node"
    }
    let cost = lease.sale.terms.price.cost(gpuSeconds: hours.gpuSeconds)
    let other = lease.sale.node(lease.own.other)
    let journal = accounts.journal(of: other)
    let funds =
      lease.own == .provider
      ? accounts.coverMicros(of: other) - journal.agreed.net : accounts.depositMicros(with: other) + journal.agreed.net
    guard funds < cost else { return nil }
    let missing = Decimal.format(micros: cost - funds)
    return "only hours that are paid for can be pledged. Pay the provider \(missing) \(accounts.currency) more first"
  }

  private func obstacle(toShare claim: Claim, of earnings: Claim.Earnings, now: Timestamp) -> String? {
    guard !accounts.isFeedRecovering else { return "the node is still starting; try again in a moment" }
    guard now < earnings.period.until else { return "the period is over" }
    guard accounts.openShares.count < Self.maximumShares else {
      return "a node can have at most \(Self.maximumShares) open shares"
    }
    let promised = accounts.promisedBasisPoints(of: earnings)
    guard promised + claim.basisPoints > Claim.whole else { return nil }
    return "\(Decimal.percent(basisPoints: promised)) of these earnings are already promised, "
      + "so at most \(Decimal.percent(basisPoints: max(0, Claim.whole - promised))) are left"
  }
}
