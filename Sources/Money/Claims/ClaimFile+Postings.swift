import Leases
import Market
import NodeCrypto
import Settlement

/// The postings and statements that a provider still has to sign for a claim. They follow from the status and the sales,
/// so a crash between two accounts loses none.
extension ClaimFile {
  /// The postings that a status calls for, other than proceeds.
  ///
  /// - Parameter lease: the lease whose hours are claimed, and the most that they can be charged. A restored provider
  ///   may have billed them in a reading.
  package func missingPostings(for status: ClaimStatus, lease: (terms: Terms, unbilledMicros: Int64)?, now: Timestamp)
    -> [ClaimPosting]
  {
    var wanted: [ClaimPosting] = []
    func want(_ kind: ClaimPosting.Kind, _ party: NodeID, _ micros: Int64, at time: Timestamp?) {
      guard let time, micros > 0 else { return }
      wanted.append(ClaimPosting(claim: id, party: party, kind: kind, time: time, micros: micros))
    }
    if let lease, !status.withheld.isEmpty || posting(.hours, to: claim.grantor) != nil {
      let excused = min(status.excusedGPUSeconds, status.withheld.gpuSeconds)
      let compensation = compensation(outOf: lease.terms.price.cost(gpuSeconds: excused))
      want(.refund, claim.beneficiary, compensation, at: posting(.refund, to: claim.beneficiary)?.time ?? now)
      // A borrower takes no repayment that it has not asked for, so the lender's part stays in this charge.
      let cost = lease.terms.price.cost(gpuSeconds: status.withheld.gpuSeconds - excused) + compensation
      wanted.append(
        ClaimPosting(
          claim: id, party: claim.grantor, kind: .hours, time: lease.terms.end - 1,
          micros: min(cost, lease.unbilledMicros), lease: claim.hours?.lease))
    }
    want(.price, claim.beneficiary, claim.priceMicros, at: status.acceptedAt)
    if status.acceptedAt != nil, status.activatedAt == nil {
      want(.refund, claim.beneficiary, claim.priceMicros, at: status.closedAt)
    }
    if claim.kind == .pledge {
      want(.loan, claim.grantor, claim.priceMicros, at: status.activatedAt)
      want(.repayment, claim.grantor, status.repaymentMicros, at: status.repaymentAt)
      want(.repaid, claim.beneficiary, status.repaidMicros, at: status.closedAt)
      want(.refund, claim.grantor, status.repaymentMicros - status.repaidMicros, at: status.closedAt)
    }
    return wanted.compactMap { posting in
      guard let known = self.posting(posting.kind, to: posting.party) else { return posting }
      guard posting.kind == .hours ? known.micros != posting.micros : known.micros < posting.micros else { return nil }
      var revised = posting
      revised.revision = known.revision + 1
      return revised
    }
  }

  /// The lender's part of the credit for pledged hours that were not delivered.
  private func compensation(outOf creditMicros: Int64) -> Int64 {
    guard claim.kind == .pledge, status?.activatedAt != nil else { return 0 }
    return min(creditMicros, compensationMicros + roomUnderCap(after: postedMicros))
  }

  /// The parties that are told about a sale: its beneficiary, and the borrower of a pledge.
  private func recipients(ofLeaseEnding end: Timestamp) -> [NodeID] {
    [beneficiary(ofLeaseEnding: end)] + (claim.kind == .pledge ? [claim.grantor] : [])
  }

  /// The earlier reports of a sale.
  package func reports(of sale: Sale) -> [ReportedSale] {
    recipients(ofLeaseEnding: sale.terms.end).compactMap { posting(.proceeds, to: $0, of: sale.trade)?.sale }
  }

  /// The postings that report a sale and credit what it has newly brought in: to the beneficiary up to the cap, and for
  /// a pledge the rest to the borrower.
  ///
  /// - Parameter hasAllPostings: false while a restored provider has not heard from every beneficiary.
  package func missingProceeds(of sale: ReportedSale, hasAllPostings: Bool) -> [ClaimPosting] {
    // The postings of an earlier beneficiary may never come back, so until then the status says what was credited.
    let room = roomUnderCap(after: hasAllPostings ? postedMicros : distributedMicros)
    let parties = recipients(ofLeaseEnding: sale.terms.end)
    let known = parties.map { posting(.proceeds, to: $0, of: sale.trade) }
    let settled =
      claim.kind == .share
      ? reports(of: sale.charge.sale).sum(claim.proceeds(of:)) + parties.sum(excessMicros(to:))
      : known.sum { $0?.micros ?? 0 }
    let added = max(0, claim.proceeds(of: sale) - settled)
    let toBeneficiary = min(added, room)
    guard claim.kind != .share || room > 0 else { return [] }
    return zip(parties, zip(known, [toBeneficiary, added - toBeneficiary])).compactMap { party, pair in
      let (known, increase) = pair
      guard increase > 0 || known?.sale != sale else { return nil }
      return ClaimPosting(
        claim: id, party: party, kind: .proceeds, time: sale.charge.time, micros: (known?.micros ?? 0) + increase,
        sale: sale, revision: (known?.revision ?? 0) + 1)
    }
  }

  private func roomUnderCap(after creditedMicros: Int64) -> Int64 {
    guard let cap = claim.capMicros else { return .max }
    return max(0, cap - creditedMicros - (status?.repaidMicros ?? 0))
  }

  /// The months before a moment for which each beneficiary of a share is owed a statement.
  public func statementMonths(before time: Timestamp) -> [(month: Month, party: NodeID)] {
    guard let period = claim.earnings?.period, let status, status.activatedAt != nil else { return [] }
    let starts = [period.since] + status.transfers.map(\.time)
    let ends = status.transfers.map(\.time) + [min(period.until, status.closedAt ?? .maximum)]
    var months: [NodeID: Set<Month>] = [:]
    for (party, (start, end)) in zip(beneficiaries, zip(starts, ends)) where start < min(end, time) {
      months[party, default: []].formUnion(Month.pieces(from: start, to: min(end, time)).map(\.month))
    }
    for posting in unorderedPostings where posting.kind == .proceeds {
      months[posting.party, default: []].insert(Month(of: posting.time))
    }
    let all = months.flatMap { party, months in months.map { (month: $0, party: party) } }
    return all.filter { $0.month.times.upperBound <= time }.sorted { ($0.month, $0.party) < ($1.month, $1.party) }
  }

  /// The statements that are missing or outdated, for the months that were over by a moment.
  package func missingStatements(before time: Timestamp) -> [ShareStatement] {
    let proceeds = Dictionary(grouping: unorderedPostings.filter { $0.kind == .proceeds }) { Month(of: $0.time) }
    return statementMonths(before: time).compactMap { month, party in
      let own = (proceeds[month] ?? []).filter { $0.party == party }
      let known = statement(of: month, to: party)
      guard known?.salesCount != own.count || known?.micros != own.sum(\.micros) else { return nil }
      return ShareStatement(
        claim: id, party: party, month: month, salesCount: own.count, micros: own.sum(\.micros),
        revision: (known?.revision ?? 0) + 1)
    }
  }
}
