import Market
import NodeAPI
import Purchasing

/// What a job's machine costs. The amounts are the ledger's, so that jobs and accounts agree.
extension Job.Machine {
  var allLeases: [LeaseDocument] { members.flatMap(\.leases) }

  /// What the job is charged for it. Jobs that have had the same lease one after the other split its bill.
  var costMicros: Int64 { (formerLeasesMicros ?? 0) + listedLeasesMicros }

  /// The part of that which leaving it now would save.
  var reservedMicros: Int64 {
    let open = allLeases.filter { !$0.isOver && $0.owesRest == false }
    return min(costMicros, open.map { max(0, $0.totalMicros - $0.microsIfEnded) }.reduce(0, +))
  }

  /// Replaces a lease that is over with its cost. The first one stays, since it has the machine's name and terms.
  package mutating func forget(_ lease: LeaseDocument) {
    update(lease)
    guard let index = leases.dropFirst().firstIndex(where: { $0.id == lease.id }) else { return }
    let forgotten = leases.remove(at: index)
    formerLeasesMicros = (formerLeasesMicros ?? 0) + cost(of: forgotten)
  }

  private var listedLeasesMicros: Int64 {
    guard allLeases.allSatisfy({ $0.costMicros != nil }) else { return estimatedMicros }
    guard let inheritance else { return cost(of: allLeases) }
    if let paid = inheritance.paidMicrosByLease {
      // A bill that turns out lower than what an earlier job has paid is that job's gain, not this one's.
      return allLeases.map { max(0, cost(of: $0) - paid[$0.id, default: 0]) }.reduce(0, +)
    }
    guard let paidMicros = inheritance.paidMicros else { return estimatedMicros }
    let inherited = members.flatMap { $0.leases.prefix(inheritance.leaseCount) }
    let bought = members.flatMap { $0.leases.dropFirst(inheritance.leaseCount) }
    return max(0, cost(of: inherited) - paidMicros) + cost(of: bought)
  }

  /// What some of its leases have cost up to the moment when it was left.
  func cost(of leases: [LeaseDocument]) -> Int64 { leases.map(cost(of:)).reduce(0, +) }

  private func cost(of lease: LeaseDocument) -> Int64 {
    guard !lease.isOver else { return lease.microsIfEnded }
    guard let leftMs, leftMs < lease.endMs else { return lease.totalMicros }
    return lease.microsIfEnded
  }

  // MARK: The files of earlier versions

  /// Earlier versions stored no cost, so it follows from the times.
  private var estimatedMicros: Int64 {
    let costs = members.flatMap { member in
      member.leases.enumerated().map { estimate(of: $1, isInherited: $0 < inheritance?.leaseCount ?? 0) }
    }
    return costs.reduce(0, +)
  }

  private func estimate(of lease: LeaseDocument, isInherited: Bool) -> Int64 {
    if isInherited, !lease.isBilledByUse { return 0 }
    let isRestFree = problem != nil || lease.isBilledByUse || lease.ending?.by == .provider
    let stopMs = [lease.ending?.timeMs, leftMs, lease.endMs].compactMap { $0 }.min() ?? lease.endMs
    let from = isInherited ? max(lease.startMs, sinceMs) : lease.startMs
    let until = isRestFree ? stopMs : lease.endMs
    guard from > lease.startMs || until < lease.endMs else { return lease.totalMicros }
    return Billing.micros(hourly: lease.priceMicros * lease.gpus, for: (max(from, until) - from).roundedUp(to: 1000))
  }
}

extension LeaseDocument {
  /// Whether the account with its provider covers less than the minute that a paused lease needs to continue.
  package func isOutOfFunds(in account: AccountDocument) -> Bool {
    account.credit != nil && account.unusedCoverMicros < minuteMicros
  }

  /// Whether the renter's other leases leave less than a minute for this one, which has not started. The provider keeps
  /// the funds for those that were covered first, even if they start later.
  func isCrowdedOut(in account: AccountDocument) -> Bool {
    let lackingMicros = account.lackingCoverMicros
    return account.credit != nil && lackingMicros > 0 && totalMicros - lackingMicros < minuteMicros
  }

  private var minuteMicros: Int64 { Billing.micros(hourly: priceMicros * gpus, for: 60_000) }

}
