import Accounts
import Leases
import Market
import Profiles

/// What the owners do in a run with claims, and what goes wrong.
extension LedgerSimulation {
  private static let tradingDays: Int64 = 40
  private static let selfDealingPrice = Price(micros: 50_000_000)

  /// Adds a provider that gives ample credit, so that buyers can fail to pay.
  ///
  /// - Returns: the policy of its customers.
  func addResellingProvider(earlyEnd: EarlyEndTerm) -> MoneyPolicy {
    var policy = MoneyPolicy()
    policy.rules.readingMilliseconds = 5 * Self.minute
    policy.rules.backoff.longestMilliseconds = Self.hour
    var providerPolicy = policy
    providerPolicy.hasWorker = true
    providerPolicy.strangerMicros = 500_000_000
    providerPolicy.strangersMicros = 100_000_000_000
    providerPolicy.earlyEnd = earlyEnd
    addOwner(policy: providerPolicy)
    return policy
  }

  /// Schedules the whole run.
  ///
  /// - Returns: when it is over.
  func planClaims() -> Timestamp {
    let policy = addResellingProvider(earlyEnd: happens(oneIn: 2) ? .wholeWindow : .timeUsed)
    let customers = (0..<4).map { _ in addOwner(policy: policy) }
    let span = Self.tradingDays * Self.day
    for _ in 0..<24 { after(draw(0...span)) { [self] in rentAndTrade(among: customers) } }
    for _ in 0..<5 { after(draw(0...span)) { [self] in offerShare(among: customers) } }
    after(draw(0...span)) { [self] in resellToOwnKey(policy) }
    for quarter in 1...4 * (Self.tradingDays + 12) { after(quarter * 6 * Self.hour) { [self] in settleAccounts() } }
    // Each period has one event, so that two nodes never lose the same document at the same time.
    for period in 0..<Self.tradingDays / 10 {
      after(period * 10 * Self.day + draw(0...Self.day)) { [self] in disturb(pick([provider] + customers)) }
    }
    after(span) { [self] in isNetworkFaulty = false }
    return now + span + 13 * Self.day
  }

  /// Everybody who is honest pays what it owes, and confirms what it has received.
  func settleAccounts() {
    for owner in owners { confirmPayments(to: owner) }
    for owner in owners.dropFirst() where owner.cheat == nil { payProvider(by: owner) }
    payOut()
  }

  // MARK: Leases

  /// A customer books hours, and then owners resell, pledge and buy them until they are over.
  private func rentAndTrade(among customers: [Owner]) {
    guard let holder = pick(customers),
      let deal = sell(gpus: draw(1...4), slots: draw(2...10), after: draw(0...12 * Self.hour), to: holder)
    else { return }
    let span = deal.sale.terms.end - now
    for _ in 0..<3 { after(draw(0...span / 2)) { [self] in encumber(deal, among: customers) } }
    for _ in 0..<8 { after(draw(0...span)) { [self] in actOnClaim(among: customers) } }
    for _ in 0..<5 { after(draw(0...span)) { [self] in buyResale(among: customers) } }
    after(draw(0...span)) { [self] in
      switch draw(1...6) {
      case 1: giveBack(deal)
      case 2: crash(holder, for: draw(Self.minute...2 * Self.hour))
      case 3: crash(provider, for: draw(1000...10 * Self.minute))
      default: break
      }
    }
  }

  private func encumber(_ deal: Deal, among customers: [Owner]) {
    let terms = deal.sale.terms
    var selection = HoursSelection()
    if happens(oneIn: 2) { selection.gpus = draw(1...Int64(terms.gpus)) }
    if happens(oneIn: 2) { selection.start = terms.start + draw(0...terms.end - terms.start) }
    guard happens(oneIn: 2), now < terms.start, let lender = pick(customers) else {
      let ask = Price(micros: draw(1_000_000...4_000_000))
      grant(.resale(deal.sale.trade, selection, ask: ask, terms: ResaleTerms()), by: deal.renter)
      return
    }
    let loan = Claim.Loan(dueTime: now + draw(0...terms.start - now), warningBasisPoints: 12_000)
    let micros = draw(1...terms.total.micros)
    let draft = ClaimDraft.pledge(
      deal.sale.trade, selection, lender: lender.key, loan, loanMicros: micros,
      debtMicros: micros + draw(0...micros / 5),
      ask: nil, terms: ResaleTerms())
    payProvider(by: deal.renter, ahead: terms.total.micros)
    after(Self.minute) { [self] in
      guard let claim = grant(draft, by: deal.renter) else { return }
      after(draw(Self.minute...10 * Self.minute)) { [self] in accept(claim, by: lender) }
      after(loan.dueTime - now + draw(0...10 * Self.minute)) { [self] in instruct(.foreclose, on: claim, by: lender) }
    }
  }

  private func accept(_ claim: ClaimID, by owner: Owner) {
    guard instruct(.accept, on: claim, by: owner) else { return }
    after(draw(1000...5 * Self.minute)) { [self] in payProvider(by: owner) }
  }

  private func actOnClaim(among customers: [Owner]) {
    guard let owner = pick(customers), let (claim, action) = pick(openActions(of: owner)) else { return }
    instruct(action, on: claim, by: owner, transferee: pick(customers))
    after(draw(1000...20 * Self.minute)) { [self] in payProvider(by: owner) }
  }

  private func buyResale(among customers: [Owner]) {
    let affordable = openListings.filter { $0.price?.micros ?? 0 < Self.selfDealingPrice.micros }
    guard let listing = pick(affordable), let buyer = pick(customers),
      let deal = buy(from: listing, gpus: draw(1...4), slots: draw(1...6), by: buyer)
    else { return }
    after(draw(0...deal.sale.terms.end - now)) { [self] in
      switch draw(1...6) {
      case 1: giveBack(deal)
      case 2, 3: encumber(deal, among: customers)
      default: break
      }
    }
  }

  // MARK: Shares

  private func offerShare(among customers: [Owner]) {
    guard let investor = pick(customers) else { return }
    let period = Period(since: now, until: now + draw(5...60) * Self.day)
    let isSold = happens(oneIn: 2)
    let draft = ClaimDraft.share(
      Claim.Earnings(period: period, gpuClass: nil), investor: investor.key, basisPoints: draw(1...6000),
      capMicros: isSold ? draw(1_000_000...40_000_000) : nil, priceMicros: isSold ? draw(1...20_000_000) : 0)
    guard let claim = grant(draft, by: provider) else { return }
    after(draw(Self.minute...Self.day)) { [self] in accept(claim, by: investor) }
  }

  // MARK: Cheats

  /// A renter resells its hours at a high price to a second key, which never pays.
  private func resellToOwnKey(_ policy: MoneyPolicy) {
    let holder = addOwner(policy: policy, cheat: .resellsToItself)
    let puppet = addOwner(policy: policy, cheat: .neverPays)
    guard let deal = sell(gpus: 2, slots: 4, after: Self.hour, to: holder) else { return }
    after(Self.minute) { [self] in
      let draft = ClaimDraft.resale(
        deal.sale.trade, HoursSelection(), ask: Self.selfDealingPrice, terms: ResaleTerms())
      let claim = grant(draft, by: holder)
      after(10 * Self.minute) { [self] in
        guard let listing = openListings.first(where: { $0.claim == claim }) else { return }
        if buy(from: listing, by: puppet) != nil { count(.selfDealing) }
      }
    }
  }
}
