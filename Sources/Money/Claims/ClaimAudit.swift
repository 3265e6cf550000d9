import Leases
import Market
import NodeCrypto
import Payments
import Settlement

/// Something that a provider has signed, or has left out, and that does not agree with a claim or with its public feed.
public enum ClaimFinding: Hashable, Sendable {
  /// The feed has a sale that belongs to the claim, and the provider has not reported it.
  case missingSale(TradeID)
  /// A month has been over for days, and there is no statement.
  case missingStatement(Month)
  /// A statement does not add up to the reported sales.
  case wrongStatement(Month)
  /// A sale is credited with less than follows from what the provider says was paid.
  case shortCredit(TradeID, missingMicros: Int64)
  /// The readings and the withheld hours together cost more than the whole lease.
  case overcharge(excessMicros: Int64)
  /// The provider has recorded a transfer that the beneficiary did not sign.
  case unauthorisedTransfer
  /// The provider's profile does not list the share, so that other investors are not warned of it.
  case unpublished
  /// The provider's profile says that more than all of its earnings are promised.
  case overpromised
}

/// A party's check of what a provider has reported for a claim.
public struct ClaimAudit {
  /// How long after its end a sale may go unreported. The two nodes compare their account several times a day.
  private static let reportMilliseconds: TimeSpan = 86_400_000
  /// How long after its month a statement may take.
  private static let statementMilliseconds: TimeSpan = 3 * 86_400_000
  /// How long a change may take to show in the provider's profile.
  private static let publicationMilliseconds: TimeSpan = 3_600_000

  private let file: ClaimFile
  private let keys: Set<NodeID>
  private let time: Timestamp
  /// The provider's settled sales, as far as the checking node has its feed.
  public var publicSales: [Sale] = []
  /// What the provider's profile says that it has promised, in hundredths of a percent; nil without a profile.
  public var publishedBasisPoints: Int64?
  /// The lease of a resale or a pledge, and what all claims charge for its hours. Only its renter knows that.
  public var lease: (charge: Charge, hoursMicros: Int64)?

  /// A check for the party with these keys.
  public init(of file: ClaimFile, for keys: Set<NodeID>, now: Timestamp) {
    self.file = file
    self.keys = keys
    time = now
  }

  /// All that is wrong.
  public var findings: [ClaimFinding] {
    guard file.status?.activatedAt != nil else { return [] }
    let proceeds = file.postings.filter { $0.kind == .proceeds && keys.contains($0.party) }
    return missingSales(among: proceeds) + statementFindings(about: proceeds) + shortCredits(among: proceeds)
      + overcharge + shareFindings
  }

  private var isCapReached: Bool { file.claim.kind == .share && file.outstandingMicros == 0 }

  private func missingSales(among proceeds: [ClaimPosting]) -> [ClaimFinding] {
    guard !isCapReached else { return [] }
    let reported = Set(proceeds.compactMap { $0.sale?.trade })
    let counts = Dictionary(grouping: proceeds) { Month(of: $0.time) }.mapValues(\.count)
    let missing = publicSales.filter { sale in
      guard belongs(sale.terms), !reported.contains(sale.trade) else { return false }
      let month = Month(of: sale.terms.end - 1)
      let statement = file.statement(of: month, to: file.beneficiary(ofLeaseEnding: sale.terms.end))
      // A statement can arrive before the sales that it counts.
      let isMonthComplete = statement.map { $0.salesCount <= counts[month] ?? 0 } ?? false
      return isMonthComplete || time >= sale.terms.end + Self.reportMilliseconds
    }
    return missing.sorted { ($0.terms.end, $0.trade) < ($1.terms.end, $1.trade) }.map { .missingSale($0.trade) }
  }

  private func belongs(_ terms: Terms) -> Bool {
    guard let earnings = file.claim.earnings else { return file.status?.offers.contains(terms.offer) == true }
    // The public trades do not say on which machine they have run.
    guard earnings.machine == nil else { return false }
    return earnings.overlap(with: terms) > 0 && keys.contains(file.beneficiary(ofLeaseEnding: terms.end))
  }

  private func statementFindings(about proceeds: [ClaimPosting]) -> [ClaimFinding] {
    let months = file.statementMonths(before: time - Self.statementMilliseconds).filter { keys.contains($0.party) }
    return months.compactMap { month, party in
      guard let statement = file.statement(of: month, to: party) else { return .missingStatement(month) }
      let own = proceeds.filter { $0.party == party && Month(of: $0.time) == month }
      // A late payment is credited first, and its statement may be a message behind.
      return statement.salesCount > own.count || statement.micros > own.sum(\.micros) ? .wrongStatement(month) : nil
    }
  }

  /// A borrower gets only what the cap leaves, and cannot tell how much that is for each sale.
  private func shortCredits(among proceeds: [ClaimPosting]) -> [ClaimFinding] {
    guard file.outstandingMicros != 0 else { return [] }
    return proceeds.compactMap { posting in
      guard let sale = posting.sale, file.beneficiaries.contains(posting.party) else { return nil }
      let shortfall = file.claim.proceeds(of: sale) - posting.micros
      let missing = file.claim.kind == .share ? min(shortfall, -file.excessMicros(to: posting.party)) : shortfall
      return missing > 0 ? .shortCredit(sale.trade, missingMicros: missing) : nil
    }
  }

  private var overcharge: [ClaimFinding] {
    guard let lease else { return [] }
    let excess = lease.charge.agreedMicros + lease.hoursMicros - lease.charge.sale.terms.total.micros
    return excess > 0 ? [.overcharge(excessMicros: excess)] : []
  }

  private var shareFindings: [ClaimFinding] {
    guard file.claim.kind == .share, let status = file.status else { return [] }
    var findings: [ClaimFinding] = []
    if !keys.contains(file.beneficiary), file.beneficiaries.contains(where: keys.contains),
      file.instruction(.transfer, by: keys) == nil
    {
      findings.append(.unauthorisedTransfer)
    }
    guard file.isOpen, let published = publishedBasisPoints else { return findings }
    if published > Claim.whole { findings.append(.overpromised) }
    let isDue = time >= status.registeredAt + Self.publicationMilliseconds && time < file.claim.end
    if isDue, published < file.claim.basisPoints { findings.append(.unpublished) }
    return findings
  }
}
