import Claims
import Leases
import Market
import NodeCrypto
import Payments
import Settlement

/// What the last distribution of proceeds was based on, so that the next one looks only at what has changed.
struct Distribution: Sendable {
  struct AccountMark: Equatable {
    let journalVersion: Int
    let balance: Balance
    let pendingMicros: Int64
    let awaitsComparison: Bool
  }

  struct ClaimMark: Equatable {
    let offerCount: Int
    let awaitedParties: [NodeID]
  }

  /// All that decides which claims are in force and which statements are due.
  struct Basis: Equatable {
    let claimsVersion: Int
    let mayShare: Bool
    let comparedAccounts: Set<NodeID>
    let statementMonth: Month
  }

  var basis: Basis?
  var claims: [ClaimID: ClaimMark] = [:]
  var provisionalLeases: Set<TradeID> = []
  /// Each with the moment at which the next of its leases is over.
  var accounts: [NodeID: (mark: AccountMark, until: Timestamp)] = [:]
  var statements: [ClaimID: (fileVersion: Int, month: Month)] = [:]
}

/// Crediting claims with what buyers have paid.
extension AccountCore {
  /// How long after the end of a month its statement is signed.
  static let statementDelayMilliseconds: TimeSpan = 3_600_000

  /// Reports sales to the claims that they belong to, and signs the statements that are due.
  ///
  /// - Parameter provisional: the leases whose cost can still fall. A credit cannot, so they bring nothing more yet.
  /// - Returns: the claims that have new postings, ascending.
  mutating func distributeProceeds(
    except provisional: Set<TradeID>, now: Timestamp, into effects: inout [AccountEffect]
  ) -> [ClaimID] {
    guard !claims.files.isEmpty else { return [] }
    // Until all claims are back, a resale could be taken for the provider's own revenue.
    let mayShare = !isFeedRecovering && hasAllClaims(now: now)
    let basis = Distribution.Basis(
      claimsVersion: claims.version, mayShare: mayShare,
      comparedAccounts: Set(accounts.keys.filter { !awaitsComparison(with: $0) }),
      statementMonth: Month(of: now - Self.statementDelayMilliseconds))
    let hasNewBasis = basis != distribution.basis
    let marks = hasNewBasis ? claimsInForce(mayShare: mayShare) : distribution.claims
    if marks != distribution.claims || provisional != distribution.provisionalLeases {
      distribution = Distribution(claims: marks, provisionalLeases: provisional)
    }
    distribution.basis = basis
    guard !marks.isEmpty else { return [] }
    var credited: Set<ClaimID> = []
    var changed: Set<NodeID> = []
    for buyer in accounts.keys.sorted() where hasChangedSinceDistribution(buyer, now: now) {
      for (id, sale) in reportableSales(to: buyer, now: now) {
        guard let file = claims[id] else { continue }
        let claim = file.claim
        let postings = file.missingProceeds(of: sale, hasAllPostings: marks[id]?.awaitedParties.isEmpty == true)
        // An earlier beneficiary may hold postings that this node has lost.
        let isAwaited = postings.contains { claim.kind == .share && awaitsComparison(with: $0.party) }
        for posting in postings where !isAwaited {
          let document = ClaimRecord.posting(posting.signed(by: identity, network: network))
          if let node = record([document], of: claim, with: posting.party) { changed.insert(node) }
          credited.insert(id)
        }
      }
    }
    for id in hasNewBasis ? marks.keys.sorted() : credited.sorted() {
      changed.formUnion(signStatements(of: id, now: now))
    }
    for node in changed.sorted() { proceed(node, now: now, into: &effects) }
    return credited.sorted()
  }

  /// The claims that can be credited now. A closed one still gets what is paid late.
  private func claimsInForce(mayShare: Bool) -> [ClaimID: Distribution.ClaimMark] {
    claims.files.compactMapValues { file in
      guard provides(file.claim), let status = file.status, status.activatedAt != nil else { return nil }
      guard file.claim.kind == .share ? mayShare : !status.offers.isEmpty else { return nil }
      let awaited = file.beneficiaries.filter(awaitsComparison)
      guard !awaited.contains(file.beneficiary) else { return nil }
      return Distribution.ClaimMark(offerCount: status.offers.count, awaitedParties: awaited)
    }
  }

  private func mark(of buyer: NodeID) -> Distribution.AccountMark {
    let journal = journal(of: buyer)
    return Distribution.AccountMark(
      journalVersion: journal.version, balance: journal.agreed, pendingMicros: pendingClaimMicros(with: buyer).incoming,
      awaitsComparison: awaitsComparison(with: buyer))
  }

  private func hasChangedSinceDistribution(_ buyer: NodeID, now: Timestamp) -> Bool {
    // What is being written may be a payout, or a charge that comes before the leases.
    guard let account = accounts[buyer], account.record.chargeCount > 0, account.replica.isDurable else { return false }
    guard let last = distribution.accounts[buyer] else { return true }
    return now >= last.until || last.mark != mark(of: buyer)
  }

  /// This node's sales in an account that belong to claims, each with those claims.
  func claimedSales(in journal: Journal) -> [(charge: Charge, files: [ClaimFile])] {
    let shares = claims.shares.filter { provides($0.claim) }
    return journal.charges.values.filter(journal.isSold).compactMap { charge in
      let resale = claims.claim(selling: charge.sale.terms.offer).flatMap { provides($0.claim) ? $0 : nil }
      let files = [resale].compactMap { $0 } + shares.filter { $0.claim.earnings?.includes(charge) == true }
      return files.isEmpty ? nil : (charge, files)
    }
  }

  /// The sales to a buyer as each claim has to be told of them, in the order in which they end. Refunded ones come first,
  /// so that their money is not credited a second time for another lease.
  ///
  /// A resale is reported at once. Money counts only when a lease is over, and the buyer has paid for it.
  private mutating func reportableSales(to buyer: NodeID, now: Timestamp) -> [(ClaimID, ReportedSale)] {
    let mark = mark(of: buyer)
    let revenue = revenue(with: buyer, by: .own)
    let sales = claimedSales(in: journal(of: buyer))
      .sorted { ($0.charge.time, $0.charge.sale.trade) < ($1.charge.time, $1.charge.sale.trade) }
    var refunded: [(ClaimID, ReportedSale)] = []
    var others: [(ClaimID, ReportedSale)] = []
    var until = Timestamp.maximum
    for (charge, files) in sales {
      let trade = charge.sale.trade
      // The last reading follows the end within moments.
      let overAt = charge.sale.terms.end + policy.rules.readingMilliseconds
      if now < overAt { until = min(until, overAt) }
      let reports = files.map { $0.reports(of: charge.sale) }
      let resales = files.map(\.claim).filter { $0.kind != .share }
      let passedOn = resales.map(\.basisPoints) + reports.joined().map(\.passedOnBasisPoints)
      let isFinal = now >= overAt && !mark.awaitsComparison && !distribution.provisionalLeases.contains(trade)
      for (file, earlier) in zip(files, reports) where distribution.claims[file.id] != nil {
        let isShare = file.claim.kind == .share
        let isNews = !isShare && (earlier.isEmpty || charge.record.hasEnd)
        // After a restore the buyer may have returned less than was reported before.
        let isBehind = earlier.contains { $0.charge.agreedMicros > charge.agreedMicros }
        guard now >= overAt || isNews, !isBehind else { continue }
        let reportedMicros = earlier.map(\.paidMicros).max() ?? 0
        let presentMicros = isFinal ? revenue[trade].paidMicros : reportedMicros
        // A provider that refunds hours after buying them from their holder does so at its own cost.
        let paidMicros = isShare ? presentMicros : max(presentMicros, reportedMicros)
        let sale = ReportedSale(charge, paidMicros: paidMicros, passedOnBasisPoints: passedOn.max() ?? 0)
        if paidMicros < reportedMicros { refunded.append((file.id, sale)) } else { others.append((file.id, sale)) }
      }
    }
    distribution.accounts[buyer] = (mark, until)
    return refunded + others
  }

  /// - Returns: the owners whose accounts have changed.
  private mutating func signStatements(of id: ClaimID, now: Timestamp) -> [NodeID] {
    guard let file = claims[id], file.claim.kind == .share else { return [] }
    let time = now - Self.statementDelayMilliseconds
    let last = distribution.statements[id]
    guard last?.fileVersion != file.version || last?.month != Month(of: time) else { return [] }
    distribution.statements[id] = (file.version, Month(of: time))
    let due = file.missingStatements(before: time).filter { !awaitsComparison(with: $0.party) }
    return due.compactMap { statement in
      record([.statement(statement.signed(by: identity, network: network))], of: file.claim, with: statement.party)
    }
  }
}
