import Claims
import Market
import NodeCrypto

/// The charge that has to be paid before a claim advances: pledged hours, a price, a loan or a repayment.
///
/// Payments settle it after the charges that came before it, and ahead of all later ones. Until it is paid in full, the
/// party's leases can spend the same money. So it takes effect only if that leaves the party within its credit, or no
/// deeper in debt than before.
///
/// A resale at a loss cannot hold it up for long. That goes off sale if it needs the same money as cover.
struct AwaitedCharge {
  let kind: ClaimPosting.Kind
  /// What the party has been billed for leases so far, after corrections.
  let billedMicros: Int64
  private let micros: Int64
  /// What the party owes, without the charges of other claims that wait behind this one.
  private let owedMicros: Int64
  /// The same with unsigned readings, and with what its resales can add.
  private let riskMicros: Int64
  /// What the party's resales can lose, until their offers have had time to go off sale.
  private let discountMicros: Int64
  private let limitMicros: Int64

  /// Nil unless the charge is on disk, and the provider knows the party's whole account.
  init?(of file: ClaimFile, in accounts: AccountCore, _ registry: ClaimRegistry, now: Timestamp) {
    guard let (key, time) = file.awaitedPosting, let account = accounts.accounts[accounts.presentKey(of: key.party)],
      let posting = account.journal.claimPostings[key]?.statement, !accounts.awaitsComparison(with: key.party)
    else { return nil }
    let journal = account.journal
    let laterMicros = accounts.claims.openClaims(with: account.node).sum { other in
      guard accounts.provides(other.claim), let awaited = other.awaitedPosting, awaited.key.kind != .hours,
        (awaited.time, other.id) > (time, file.id)
      else { return 0 }
      return journal.claimPostings[awaited.key]?.statement.micros ?? 0
    }
    let resales = ResaleRisk(of: key.party, at: file.claim.provider, in: accounts, registry, now: now)
    kind = key.kind
    micros = posting.micros
    billedMicros = journal.agreed.sold + journal.agreed.corrected
    owedMicros = journal.agreed.net - laterMicros
    riskMicros = journal.creditGiven - laterMicros + resales.undiscountedMicros
    discountMicros = now < time + ClaimWatch.repricingMilliseconds ? resales.discountMicros : 0
    limitMicros = accounts.creditStatus(of: key.party).limitMicros
  }

  /// What the provider stands to lose if the charge never takes effect.
  var otherRiskMicros: Int64 { riskMicros - micros }

  /// - Parameters:
  ///   - billedBefore: ``billedMicros`` when the charge was made.
  ///   - highestRisk: the highest ``otherRiskMicros`` since then.
  func progress(billedBefore: Int64, highestRisk: Int64) -> ChargeProgress {
    let billedSince = max(0, billedMicros - billedBefore)
    let acceptedRisk = max(limitMicros, highestRisk)
    guard owedMicros <= billedSince, riskMicros <= acceptedRisk else { return .unpaid }
    return riskMicros + discountMicros <= acceptedRisk ? .paid : .clearing
  }
}

extension ClaimFile {
  /// The charge that the claim waits for, and when it was made.
  var awaitedPosting: (key: ClaimPosting.Key, time: Timestamp)? {
    guard let status else { return nil }
    func awaited(_ kind: ClaimPosting.Kind, _ party: NodeID, since time: Timestamp?) -> (ClaimPosting.Key, Timestamp)? {
      time.map { (ClaimPosting.Key(claim: id, party: party, kind: kind), $0) }
    }
    switch status.stage {
    case .unsecured: return awaited(.hours, claim.grantor, since: status.registeredAt)
    case .accepted: return awaited(.price, claim.beneficiary, since: status.acceptedAt)
    case .active, .foreclosed: return awaited(.repayment, claim.grantor, since: status.repaymentAt)
    case .offered, .closing, .closed: return nil
    }
  }
}
