import Accounts
import Leases
import Market
import NodeCrypto
import Wire

/// What must hold at the end of a run with claims, once all honest owners have paid. The figures come from the audit and
/// from what the machine has run.
extension LedgerSimulation {
  private static let whole: Int64 = 10_000

  func judgeClaims() {
    guard let accounts = provider.core?.accounts else { return require(false, "the provider runs", "it is down") }
    for owner in owners.dropFirst() { judgeParty(owner, accounts) }
    for deal in deals { judgeHours(of: deal) }
    for (id, claim) in audit.claims.claims.sorted(by: { $0.key < $1.key }) {
      judgeProceeds(of: claim, id: id, status: accounts.claims[id]?.status)
      judgeEscrow(of: claim, id: id, status: accounts.claims[id]?.status)
    }
    let promised = accounts.promisedBasisPoints(
      of: Claim.Earnings(period: Period(since: .zero, until: .maximum), gpuClass: nil))
    require(promised <= Self.whole, "no more than all earnings are promised", "\(promised) basis points")
  }

  // MARK: Accounts

  private func judgeParty(_ owner: Owner, _ accounts: AccountCore) {
    let name = "owner \(owner.number)"
    let postings = audit.claims.postings.values.filter { ownersByKey[$0.party] === owner }
    let expected = postings.reduce(recomputedBalance(of: owner)) { $0 + ($1.kind.isCharge ? $1.micros : -$1.micros) }
    let theirs = owner.core?.accounts
    let balances = [
      accounts.journal(of: owner.key).agreed.net, theirs.map { -$0.journal(of: provider.key).agreed.net },
    ]
    require(
      balances == [expected, expected], "every balance equals its recomputation",
      "\(name): \(balances), not \(expected)")
    if owner.cheat == .resellsToItself {
      let received = audit.transfers.values.contains { ownersByKey[$0.payee] === owner }
      require(!received && expected >= 0, "nobody gains by reselling to a key of its own", "\(name) has \(-expected)")
    }
    guard let theirs else { return }
    for file in theirs.claims.all where theirs.role(in: file) != nil {
      var check = ClaimAudit(of: file, for: Set(theirs.ownKeys), now: now)
      check.publicSales = deals.map(\.sale)
      require(
        check.findings.isEmpty, "an honest provider is not accused", "\(name), \(file.id.short()): \(check.findings)")
    }
  }

  // MARK: Hours

  /// What a lease costs its renter: its reading, and the hours that claims have taken out of it.
  private func cost(of deal: Deal) -> Int64 {
    let read = deal.sale.terms.price.total(gpus: 1, seconds: audit.gpuSeconds[deal.sale.trade] ?? 0)?.micros ?? 0
    return read + audit.claims.hoursMicros(of: deal.sale.trade)
  }

  /// What the machine has run for a lease within its window, and for all resales of its hours.
  private func deliveredHours(of deal: Deal) -> Timetable {
    let own = deal.runs.reduce(Timetable()) { $0.adding(Timetable($1)) }
    let resales = deals.filter { $0.parent === deal }.map(deliveredHours)
    return resales.reduce(own.part(from: deal.sale.terms.start, to: deal.sale.terms.end)) { $0.adding($1) }
  }

  private func judgeHours(of deal: Deal) {
    let name = deal.sale.trade.short()
    let excess = deliveredHours(of: deal).subtracting(deal.sale.hours)
    require(excess.isEmpty, "no GPU-hour is delivered twice", "\(name): \(excess.blocks)")
    let total = deal.sale.terms.total.micros
    require(cost(of: deal) <= total, "no lease costs more than its total", "\(name): \(cost(of: deal)) of \(total)")
    guard let committed = provider.core?.accounts.committedHours(of: deal.sale) else { return }
    require(deal.sale.hours.contains(committed), "no GPU-hour carries two claims", "\(name): \(committed.blocks)")
  }

  // MARK: Money

  /// What the buyer of a lease has paid for it.
  private func paidMicros(for deal: Deal) -> Int64 { deal.renter.cheat == nil ? cost(of: deal) : 0 }

  /// What a claim is entitled to before its cap.
  private func entitlement(of claim: WireClaim, id: ClaimID) -> Int64 {
    let part = Int64(claim.basisPoints)
    guard case .earnings(let period)? = claim.scope else {
      return deals.filter { claimsByOffer[$0.sale.terms.offer] == id }.reduce(0) {
        $0 + paidMicros(for: $1) * part / Self.whole
      }
    }
    return deals.reduce(0) { total, deal in
      let terms = deal.sale.terms
      let resale = claimsByOffer[terms.offer].flatMap { audit.claims.claims[$0] }
      let earned = paidMicros(for: deal) - paidMicros(for: deal) * Int64(resale?.basisPoints ?? 0) / Self.whole
      let overlap =
        min(terms.end.milliseconds, Int64(period.endMs)) - max(terms.start.milliseconds, Int64(period.startMs))
      return total + earned * max(0, overlap) / (terms.end - terms.start) * part / Self.whole
    }
  }

  private func judgeProceeds(of claim: WireClaim, id: ClaimID, status: ClaimStatus?) {
    let credited = audit.claims.micros(.proceeds, of: id)
    let cap = claim.capMicros == 0 ? .max : Int64(claim.capMicros)
    let due = status?.activatedAt == nil ? 0 : min(entitlement(of: claim, id: id), claim.hasLoan ? .max : cap)
    require(
      credited == due, "a claim gets exactly its part of what buyers have paid", "\(id.short()): \(credited) of \(due)")
    if credited > 0, case .earnings? = claim.scope { count(.shareProceeds) }
    if status?.transfers.isEmpty == false { count(.transfer) }
    guard claim.hasLoan else { return }
    let toLender = audit.claims.micros(.proceeds, of: id) { $0.bytes == Array(claim.beneficiary) }
    let received = toLender + audit.claims.micros(.repaid, of: id)
    require(received <= cap, "a lender gets no more than the debt", "\(id.short()): \(received) of \(cap)")
    require(
      toLender == credited || received == cap, "a borrower gets only what exceeds the debt",
      "\(id.short()): \(received)")
    if toLender > 0 { count(.foreclosure) }
  }

  /// A price, a loan or a repayment takes effect or comes back, and the provider keeps none of it.
  private func judgeEscrow(of claim: WireClaim, id: ClaimID, status: ClaimStatus?) {
    func sum(_ kinds: ClaimTrail.Kind...) -> Int64 { kinds.reduce(0) { $0 + audit.claims.micros($1, of: id) } }
    let priceOfShare = !claim.hasLoan && status?.activatedAt != nil ? Int64(claim.priceMicros) : 0
    let taken = sum(.price, .repayment)
    let given = sum(.loan, .repaid, .refund) + priceOfShare
    require(taken == given, "what the provider holds in escrow is passed on", "\(id.short()): \(given) of \(taken)")
    if sum(.repaid) > 0 { count(.repayment) }
  }
}
