import Leases
import Market
import NodeCrypto
import Settlement

/// Hours that leave a claim early, because its holder does not cover them or its provider cannot deliver them.
extension ClaimFile {
  /// From when on the claim's unsold hours are the provider's again. A status lists that as the return of the lease.
  package func cutoff(in status: ClaimStatus?) -> Timestamp {
    claim.hours.flatMap { status?.returns[$0.lease] } ?? .maximum
  }

  /// The claim's hours before its cutoff.
  package func remainingHours(in status: ClaimStatus?) -> Timetable {
    claim.hours?.timetable.part(to: cutoff(in: status)) ?? Timetable()
  }

  /// The earlier cutoff that is due; nil if none is. The claim's offers have to leave the book first.
  package func dueCutoff(in status: ClaimStatus, _ facts: ClaimFacts) -> Timestamp? {
    guard status.stage == .active || status.stage == .foreclosed else { return nil }
    let due = claim.kind == .pledge ? facts.failureTime : endOfCover(in: status, facts)
    return due.flatMap { $0 < min(cutoff(in: status), claim.end) ? $0 : nil }
  }

  /// The start of the last unsold slots that are worth what the holder leaves uncovered.
  private func endOfCover(in status: ClaimStatus, _ facts: ClaimFacts) -> Timestamp? {
    guard facts.isGraceOver, let price = facts.lease?.sale.terms.price else { return nil }
    let slot = facts.rules.slotMilliseconds
    var uncovered = facts.uncoveredMicros
    var end: Timestamp?
    for block in idleHours(in: status, facts).part(from: facts.time).blocks.reversed() where uncovered > 0 {
      let slotMicros = max(1, price.cost(gpuSeconds: block.gpus * slot / 1000))
      let slots = min((uncovered + slotMicros - 1) / slotMicros, (block.end - block.start + slot - 1) / slot)
      end = block.end - slots * slot
      uncovered -= slots * slotMicros
    }
    return end
  }

  /// Records the cutoff that is due, once no offer can sell the hours after it.
  func reclaimHours(in status: inout ClaimStatus, _ facts: ClaimFacts) {
    guard let lease = claim.hours?.lease, status.outcome != .refused else { return }
    guard !facts.isUnderFormerKey else {
      abandonHours(of: lease, in: &status, facts)
      status.excusedGPUSeconds = max(status.excusedGPUSeconds, leastExcusedGPUSeconds(in: status, facts))
      return
    }
    let isOffMarket = facts.isDelisted || (claim.kind == .pledge && status.stage == .active)
    if isOffMarket, let due = dueCutoff(in: status, facts) { status.returns[lease] = due }
  }

  /// A new key delivers none of a former key's leases, so it credits all hours ahead, whether or not they are sold.
  private func abandonHours(of lease: TradeID, in status: inout ClaimStatus, _ facts: ClaimFacts) {
    // A restored provider may get a claim back long after its hours were lost.
    let wasRestored = facts.restoreTime > .zero
    let lostAt = wasRestored ? min(facts.time, facts.keyReplacementTime ?? .maximum) : facts.time
    let unsold = status.stage == .closed ? Timetable() : remainingHours(in: status)
    let lost = unsold.union(soldHours(in: status, facts)).part(from: lostAt)
    guard !lost.isEmpty else { return }
    status.excusedGPUSeconds += lost.intersection(status.withheld).gpuSeconds
    for trade in [lease] + facts.sales.filter({ lostAt < $0.sale.terms.end }).map(\.sale.trade) {
      status.returns[trade] = min(lostAt, status.returns[trade] ?? lostAt)
    }
  }

  /// What a claim under a former key has lost at least. It includes hours that are neither sold nor on sale, such as
  /// those that a repaid pledge still locks, or that a buyer has resold and then given back.
  private func leastExcusedGPUSeconds(in status: ClaimStatus, _ facts: ClaimFacts) -> Int64 {
    let ahead = status.withheld.part(from: facts.time).gpuSeconds
    guard claim.kind == .pledge else { return ahead + facts.lostGPUSeconds }
    let neverSold = facts.sales.reduce(status.withheld) { $0.subtracting($1.sale.hours) }
    let failed = neverSold.part(from: cutoff(in: status), to: facts.time).gpuSeconds
    return ahead + facts.lostGPUSeconds + failed
  }

  /// What the parties of a claim have to know about its hours; nil if all is well.
  func hoursNote(for status: ClaimStatus, _ facts: ClaimFacts) -> String? {
    let isCutOff = cutoff(in: status) < claim.end
    let credit = claim.kind == .pledge ? "credited, to the lender first" : "credited"
    if isCutOff, facts.isUnderFormerKey {
      return "the provider replaced its key and cannot deliver the remaining hours, so their cost is \(credit)"
    }
    if isCutOff, claim.kind == .pledge {
      return "the provider failed to deliver the lease, so the cost of the remaining hours is \(credit)"
    }
    if !remainingHours(in: status).part(from: facts.time).intersection(facts.outages).isEmpty {
      return "the machine is out of service or in maintenance during these hours. Time that is lost is \(credit)"
    }
    if facts.isDiscountUncovered {
      return "the hours are not on sale, because the holder's credit does not cover the loss at this price. "
        + "The holder can pay the provider in advance, or raise the price to the lease's"
    }
    guard isCutOff else { return nil }
    return "the provider took back the unsold hours that the holder's credit and payments did not cover"
  }
}
