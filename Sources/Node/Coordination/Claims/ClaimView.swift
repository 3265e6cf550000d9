import Accounts
import Claims
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Payments
import Profiles
import Settlement

/// A claim as this node's owner sees it.
package struct ClaimView: Sendable {
  /// How many missing sales a warning names.
  private static let namedSales = 3

  package let file: ClaimFile
  package let ownKeys: Set<NodeID>
  /// Of the lease's renter: the lease, and what all claims charge for its hours.
  package private(set) var lease: (charge: Charge, hoursMicros: Int64)?
  package var findings: [ClaimFinding] = []
  /// The periods in which the audit may have missed sales.
  package var unknownPeriods: [UnknownPeriodDocument]?
  private let isProvider: Bool
  private let currency: String
  private var base: ClaimDocument

  /// Nil when this node has no part in the claim.
  package init?(_ file: ClaimFile, in accounts: AccountCore, now: Timestamp) {
    guard let role = accounts.role(in: file) else { return nil }
    let claim = file.claim
    self.file = file
    ownKeys = Set(accounts.ownKeys)
    isProvider = accounts.provides(claim)
    currency = accounts.currency
    base = ClaimDocument(file, now: now)
    base.role = ClaimDocument.Role(role)
    base.actions = accounts.actions(for: file, now: now).map(ClaimDocument.Action.init)
    base.proceedsMicros = file.proceedsMicros(to: isShown)
    base.payableMicros = accounts.payableMicros(for: file, now: now)
    if let status = file.status, status.stage < .active {
      base.deadlineMs = file.deadline(of: status, accounts.policy.rules)
    }
    if let earnings = claim.earnings, file.status == nil {
      base.promisedBasisPoints = accounts.promisedBasisPoints(of: earnings)
    }
    guard let hours = claim.hours, role != .beneficiary else { return }
    base.hours?.chargedMicros = file.posting(.hours, to: claim.grantor)?.micros ?? 0
    let journal = accounts.journal(of: claim.provider)
    lease = journal.charges[hours.lease].map { ($0, journal.withheldMicros[hours.lease] ?? 0) }
  }

  /// Whether there is a provider's report to check.
  package var isAudited: Bool { !isProvider && file.status?.activatedAt != nil }

  /// A party sees what it is credited, and the provider what it credits.
  private func isShown(_ party: NodeID) -> Bool { isProvider || ownKeys.contains(party) }

  /// Adds what the book and the provider's profile say.
  package mutating func addMarket(_ core: NodeCore, now: Timestamp) {
    let claim = file.claim
    guard file.isOpen else { return }
    let offers = file.status?.offers ?? []
    base.hours?.offers = offers.filter { id in
      core.book.state(of: id).map { $0.isOpen && $0.order.body.expiry > now } ?? false
    }.map(\.hex)
    if claim.kind == .share, !isProvider, let published = core.profile(of: claim.provider)?.profile.claims {
      // The profile counts this share too, once it is newer than the offer.
      let isCounted = published.time >= file.status?.registeredAt ?? .maximum
      let others = published.promisedBasisPoints - (isCounted ? claim.basisPoints : 0)
      base.promisedBasisPoints = max(base.promisedBasisPoints ?? 0, others)
    }
    guard let collateral = Collateral(of: file, in: core, now: now) else { return }
    base.hours?.valueMicros = collateral.valueMicros
    base.hours?.costMicros = collateral.costMicros
    base.hours?.pricedGpuSeconds = collateral.pricedGPUSeconds
    if !isProvider { base.warnings = loanWarnings(collateral, now: now) }
  }

  /// The claim for a list.
  package var document: ClaimDocument {
    var document = base
    document.warnings += findingWarnings
    document.unknownPeriods = unknownPeriods
    return document
  }

  /// The claim with its sales and statements.
  package var detailedDocument: ClaimDocument {
    var document = document
    document.sales = file.sales.map { sale in
      ClaimSaleDocument(
        trade: sale.trade.hex, block: GPUBlockDocument(sale.terms), priceMicros: sale.terms.price.micros,
        paidMicros: sale.paidMicros, proceedsMicros: file.proceedsMicros(of: sale.trade, to: isShown))
    }
    document.statements = file.statements.map {
      ShareStatementDocument(month: "\($0.month)", sales: $0.salesCount, proceedsMicros: $0.micros)
    }
    return document
  }

  // MARK: Warnings

  private func money(_ micros: Int64) -> String { "\(Decimal.format(micros: micros)) \(currency)" }

  private func loanWarnings(_ collateral: Collateral, now: Timestamp) -> [String] {
    guard let loan = file.claim.loan, let debt = file.outstandingMicros, debt > 0 else { return [] }
    func worth(_ value: Int64) -> String {
      let ratio = Decimal.percent(basisPoints: Claim.whole.scaled(by: value, over: debt))
      return "The hours are worth \(money(value)), or \(ratio) of the debt."
    }
    var warnings = collateral.concerns.map { concern -> String in
      switch concern {
      case .unknownCost: "This node does not have the lease's trade, so it cannot check what the hours cost."
      case .noPrice: "The hours have no market price, so they may not cover the debt of \(money(debt))."
      case .belowAgreedRatio(let value):
        "\(worth(value)) The agreed minimum is \(Decimal.percent(basisPoints: loan.warningBasisPoints))."
      case .belowDebt(let value): worth(value)
      case .overpricedAuction: "A foreclosure would never fall to the lease's price, so the hours may not sell."
      }
    }
    if now >= loan.dueTime, file.status?.stage == .active { warnings.append("The debt of \(money(debt)) is overdue.") }
    return warnings
  }

  private var findingWarnings: [String] {
    var missing: [TradeID] = []
    var short: [Int64] = []
    var warnings: [String] = []
    for finding in findings {
      switch finding {
      case .missingSale(let trade): missing.append(trade)
      case .shortCredit(_, let micros): short.append(micros)
      case .missingStatement(let month): warnings.append("The provider has sent no statement for \(month).")
      case .wrongStatement(let month):
        warnings.append("The statement for \(month) shows more than was credited to you.")
      case .overcharge(let micros):
        warnings.append("The provider charges \(money(micros)) more than the lease's price.")
      case .unauthorisedTransfer: warnings.append("The provider has recorded a transfer that you did not sign.")
      case .unpublished: warnings.append("The provider's profile does not list this share.")
      case .overpromised: warnings.append("The provider's profile promises more than 100% of its earnings.")
      }
    }
    if !short.isEmpty {
      warnings.insert(
        "The provider has credited you \(money(short.sum { $0 })) less than its own reports require.", at: 0)
    }
    guard !missing.isEmpty else { return warnings }
    let named = missing.map { $0.short() }.excerpt(upTo: Self.namedSales)
    return ["The provider's public feed has sales that it has not reported to you: \(named)."] + warnings
  }
}

extension ClaimDocument {
  /// What follows from a claim's documents alone.
  package init(_ file: ClaimFile, now: Timestamp) {
    let claim = file.claim
    self.init(
      id: file.id.hex, kind: Kind(claim.kind), provider: claim.provider.hex, grantor: claim.grantor.hex,
      beneficiary: file.beneficiary.hex)
    createdMs = claim.time
    endMs = claim.end
    basisPoints = claim.basisPoints
    priceMicros = claim.priceMicros
    capMicros = claim.capMicros
    outstandingMicros = file.outstandingMicros
    dueMs = claim.loan?.dueTime
    warningBasisPoints = claim.loan?.warningBasisPoints
    switch claim.scope {
    case .earnings(let earnings):
      gpuClass = earnings.gpuClass
      machine = earnings.machine?.description
      startMs = earnings.period.since
      promisedBasisPoints = file.status?.promisedBasisPoints
    case .hours(let claimed):
      gpuClass = claimed.gpuClass
      startMs = claimed.timetable.start
      hours = ClaimHoursDocument(lease: claimed.lease.hex, blocks: claimed.timetable.blocks.map(GPUBlockDocument.init))
      hours?.gpuSeconds = claimed.timetable.gpuSeconds
      hours?.soldGpuSeconds = file.reportedHours.gpuSeconds
      hours?.askMicros = (file.ask(now: now) ?? file.status?.ask ?? claimed.ask).micros
      hours?.expectedMicros = file.expectedMicros
    }
    guard let status = file.status else { return }
    state = State(status.stage)
    outcome = status.outcome.map(Outcome.init)
    note = status.note.isEmpty ? nil : status.note
    transferee = status.transferee?.hex
  }
}
