import Accounts
import Claims
import Invoicing
import Leases
import Market

/// Promise 4, for revenue: claims, sales and invoices all count the same money.
struct RevenueAudit {
  let world: World
  let papers: Papers

  func check() {
    for recorded in papers.claims {
      guard let provider = world.owner(of: recorded.claim.provider) else { continue }
      // A cheat returns none of its documents to a restored provider.
      let predatesRestore = provider.restoredAt.map { recorded.claim.time < $0 } ?? false
      let mayBeLost = predatesRestore && world.owner(of: recorded.claim.grantor)?.cheat != nil
      checkProceeds(of: recorded, at: provider, mayBeLost: mayBeLost)
      if mayBeLost {
        world.allow(.lostClaim)
        continue
      }
      checkEscrow(of: recorded, at: provider)
      if recorded.claim.kind == .pledge { checkLoan(recorded) }
      if recorded.claim.kind == .share { checkShare(recorded, of: provider) }
    }
    for (owner, provider) in world.honestAccounts {
      checkSales(by: provider, to: owner)
      checkSales(by: owner, to: provider)
    }
    world.customers.forEach(checkFindings)
    world.providers.forEach(checkTax)
  }

  // MARK: Proceeds

  /// What a lease costs, without what its provider has passed on to lenders for undelivered hours.
  private func revenue(of deal: Deal) -> Int64 {
    papers.cost(of: deal) - papers.claims.filter { $0.claim.hours?.lease == deal.trade }.sum(compensation)
  }

  /// What a buyer has paid for a trade. It is one amount unless the account has corrections or debts, which name no trade.
  private func paidMicros(for deal: Deal) -> (least: Int64, most: Int64) {
    let renter = deal.renter
    let provider = deal.provider
    let admitted = papers.micros(.correction, from: provider, to: renter)
    let unpaid =
      papers.micros(.correction, from: renter, to: provider) + max(0, papers.balance(of: renter, with: provider))
    var cost = revenue(of: deal)
    if provider.machine == nil, papers.leases[deal.trade]?.agreedEnd == nil {
      let others = world.deals(from: provider, to: renter).filter { $0 !== deal }.sum(\.terms.total.micros)
      let admittedSince = papers.payments.values.filter {
        $0.kind == .correction && provider.has($0.payer) && renter.has($0.payee) && $0.time > deal.soldAt
      }
      cost = max(cost, min(deal.terms.total.micros, admittedSince.sum(\.micros) - others))
    }
    // A restored provider has lost what a cheat had signed and paid.
    if renter.cheat != nil {
      return (0, min(deal.terms.total.micros, provider.papers.debits(of: provider, with: renter)))
    }
    // A restored provider no longer knows whose fault an unbilled second was, and takes it off the bill. What it had
    // credited before stays credited.
    let highestCost = max(cost, provider.costsAtRestore[deal.trade] ?? 0)
    return (max(0, cost - unpaid), highestCost + admitted)
  }

  /// What a claim gets of a payment for a trade, before its cap.
  private func part(of micros: Int64, paidFor deal: Deal, for recorded: Papers.RecordedClaim) -> Int64 {
    // A restored provider may have lost a stranger's resale since it passed on the proceeds.
    let resale = papers.claim(behind: deal) ?? deal.provider.papers.claim(behind: deal)
    let passedOn = micros * (resale?.claim.basisPoints ?? 0) / Claim.whole
    guard let period = recorded.claim.earnings?.period else { return resale?.id == recorded.id ? passedOn : 0 }
    let overlap = max(0, min(deal.terms.end, period.until) - max(deal.terms.start, period.since))
    return (micros - passedOn) * overlap / deal.sale.duration * recorded.claim.basisPoints / Claim.whole
  }

  /// - Parameter mayBeLost: whether the claim may get less than its part. It never gets more.
  private func checkProceeds(of recorded: Papers.RecordedClaim, at provider: Owner, mayBeLost: Bool) {
    let sales = recorded.status.activatedAt == nil ? [] : world.deals.filter { $0.provider === provider }
    let cap = recorded.claim.kind == .share ? recorded.claim.capMicros ?? .max : .max
    let least = min(cap, sales.sum { part(of: paidMicros(for: $0).least, paidFor: $0, for: recorded) })
    let most = min(cap, sales.sum { part(of: paidMicros(for: $0).most, paidFor: $0, for: recorded) })
    let credited = papers.micros(.proceeds, of: recorded.id)
    world.require(
      (mayBeLost || least <= credited) && credited <= most, .proceeds,
      "\(recorded.claim.kind) \(recorded.id.short()) of \(provider) has \(money(credited)), not \(money(least)) to \(money(most))"
    )
    if least < most, credited != most { world.allow(.unattributedPayment) }
    guard credited > 0 else { return }
    switch recorded.claim.kind {
    case .resale: world.count(.resale)
    case .share: world.count(.shareProceeds)
    case .pledge: world.count(.foreclosure)
    }
  }

  private func checkShare(_ share: Papers.RecordedClaim, of provider: Owner) {
    let time = share.status.registeredAt
    let promised = papers.claims.filter {
      $0.claim.kind == .share && provider.has($0.claim.provider) && $0.status.registeredAt <= time
        && time < min($0.claim.end, $0.status.closedAt ?? .maximum)
    }
    let abandoned = promised.filter(provider.hasAbandoned).sum(\.claim.basisPoints)
    world.require(
      promised.sum(\.claim.basisPoints), atMost: Claim.whole, allowing: [(.abandonedClaim, abandoned)], .overpromised,
      "with share \(share.id.short())")
    // A share that has reached its cap hears nothing more.
    guard share.claim.capMicros == nil else { return }
    let reports = papers.postings.filter { $0.claim == share.id }.compactMap(\.sale)
    for buyer in world.customers {
      let corrected =
        papers.micros(.correction, from: provider, to: buyer) - papers.micros(.correction, from: buyer, to: provider)
      let revenue = max(0, world.deals(from: provider, to: buyer).sum(revenue(of:)) + corrected)
      let reported = reports.filter { buyer.has($0.terms.buyer) }.sum(\.paidMicros)
      world.require(
        reported <= revenue, .refundedRevenue,
        "share \(share.id.short()) counts \(money(reported)) from \(buyer), who brought \(money(revenue))")
    }
  }

  // MARK: Loans

  /// What a lender has got for hours that were not delivered.
  private func compensation(_ recorded: Papers.RecordedClaim) -> Int64 {
    recorded.status.activatedAt == nil ? 0 : papers.micros(.refund, of: recorded.id, to: recorded.claim.beneficiary)
  }

  private func checkLoan(_ pledge: Papers.RecordedClaim) {
    let debt = pledge.claim.capMicros ?? 0
    let received = papers.micros(.proceeds, .repaid, of: pledge.id, to: pledge.claim.beneficiary) + compensation(pledge)
    let hasSurplus = papers.micros(.proceeds, of: pledge.id, to: pledge.claim.grantor) > 0
    world.require(
      hasSurplus ? received == debt : received <= debt, .debt,
      "claim \(pledge.id.short()): \(money(received)) of \(money(debt))")
    if papers.micros(.repaid, of: pledge.id) > 0 { world.count(.repayment) }
  }

  /// Whether a repayment waits for money that the borrower's node leaves to its owner: a debt that is doubtful after a
  /// restore, or readings that it has refused to sign.
  private func awaitsBorrower(_ recorded: Papers.RecordedClaim, at provider: Owner) -> Bool {
    guard recorded.status.repaymentMicros > recorded.status.repaidMicros,
      let borrower = world.owner(of: recorded.claim.grantor), let accounts = borrower.node?.accounts
    else { return false }
    if accounts.doubt(about: provider.key) != nil {
      return provider.node?.accounts.journal(of: borrower.key).agreed.net ?? 0 > 0
    }
    let isOwnerAsked = accounts.claims[recorded.id].flatMap { accounts.payableMicros(for: $0, now: world.time) } != nil
    return isOwnerAsked && accounts.journal(of: provider.key).unconfirmed.bought > 0
  }

  /// A price, a loan or a repayment takes effect or comes back, and the provider keeps none of it.
  private func checkEscrow(of recorded: Papers.RecordedClaim, at provider: Owner) {
    let priceOfShare =
      recorded.claim.kind == .share && recorded.status.activatedAt != nil ? recorded.claim.priceMicros : 0
    let taken = papers.micros(.price, .repayment, of: recorded.id)
    let given = papers.micros(.loan, .repaid, .refund, of: recorded.id) + priceOfShare - compensation(recorded)
    let waiting = awaitsBorrower(recorded, at: provider) ? recorded.status.repaymentMicros : 0
    world.require(
      abs(taken - given), atMost: 0, allowing: [(.waitingRepayment, waiting)], .escrow,
      "claim \(recorded.id.short()): \(money(given)) of \(money(taken))")
  }

  // MARK: What owners are shown

  private func checkSales(by seller: Owner, to buyer: Owner) {
    guard let own = seller.node?.accounts, let theirs = buyer.node?.accounts else { return }
    let sales = own.sales(with: buyer.key, by: .own).sum(\.micros)
    let purchases = theirs.sales(with: seller.key, by: .other).sum(\.micros)
    world.require(
      sales == purchases, .salesAgree, "\(seller) has sold \(money(sales)), and \(buyer) has bought \(money(purchases))"
    )
    let issued = seller.timelyInvoices(to: buyer)
    let received = theirs.invoices(with: seller.key, by: .other).invoices
    world.require(
      issued == received, .salesAgree, "\(buyer) has \(received.count) of the \(issued.count) invoices of \(seller)")
    guard seller.role == .customer else { return }
    let ownHours = papers.claims.filter { seller.has($0.claim.grantor) && buyer.has($0.claim.provider) }
    let most =
      ownHours.sum { papers.micros(.proceeds, of: $0.id) } + papers.micros(.correction, from: seller, to: buyer)
    world.require(
      sales <= most, .loanIsNoSale, "\(seller) shows sales of \(money(sales)), and its hours brought \(money(most))")
  }

  private func checkTax(of provider: Owner) {
    guard let accounts = provider.node?.accounts else { return }
    // A stranger may have left before it stated its rate.
    let ofStrangers = papers.claims.filter { world.owner(of: $0.claim.grantor)?.cheat != nil }
    let untaxedMicros = ofStrangers.sum { papers.micros(.proceeds, of: $0.id) }
    let rate = provider.settings.policy.invoicing.taxBasisPoints
    for amount in Income(of: accounts).adjustments where amount.kind == .passedOn {
      let tax = amount.micros * rate / (Claim.whole + rate)
      world.require(
        abs(amount.taxMicros - tax) <= 1, allowing: .unknownTaxRate, if: abs(amount.micros) <= untaxedMicros, .tax,
        "\(provider) deducts \(money(amount.micros)) with \(money(amount.taxMicros))")
    }
  }

  private func checkFindings(of owner: Owner) {
    guard let accounts = owner.node?.accounts else { return }
    for file in accounts.claims.all where accounts.role(in: file) != nil {
      var check = ClaimAudit(of: file, for: Set(accounts.ownKeys), now: world.time)
      check.publicSales = world.deals.filter { $0.provider.has(file.claim.provider) }.map(\.sale)
      world.require(
        check.findings.isEmpty, allowing: .lostAccount, if: check.findings.allSatisfy(isAboutLostAccount), .accusation,
        "\(owner), claim \(file.id.short()): \(check.findings)")
    }
  }

  private func isAboutLostAccount(_ finding: ClaimFinding) -> Bool {
    guard case .missingSale(let trade) = finding, let deal = world.deal(trade) else { return false }
    return world.hasLostAccount(deal.provider, with: deal.renter)
  }
}
