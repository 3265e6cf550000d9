import Accounts
import Leases
import Market

/// Promise 2, for bookings: what a renter's node names as the cost of ending a lease only ever rises.
struct CommitmentAudit {
  let world: World

  func watch() {
    world.deals.forEach(checkBlame)
    for deal in world.deals where deal.renter.cheat == nil {
      guard let lease = deal.renter.openLease(deal) else { continue }
      guard isUndisturbed(deal, lease) else {
        deal.highestEndingMicros = 0
        continue
      }
      // What a lease costs after its start is known only once its machine has been checked.
      let last = lease.record.isAccepted ? deal.terms.end : max(world.time, deal.terms.start)
      let moments = sequence(first: world.time) { $0 + .minute }.prefix { $0 <= last }
      let costs = moments.map { lease.micros(ifEndedAt: $0) }
      world.require(costs == costs.sorted(), .laterEnding, "\(deal) would cost \(costs.map(money))")

      let micros = costs[0]
      let undelivered = deal.sale.hours.part(to: world.time).subtracting(deal.payable).gpuSeconds
      // The readings leave out the wait for the ready check, and pauses of a container that an extension has taken over.
      let reading = lease.record.agreedReading?.reading
      let checkTime = lease.record.ready?.check.map { $0.time - TimeSpan($0.lateMilliseconds) }
      let readUntil = reading?.time ?? checkTime ?? deal.terms.start
      let unread = deal.sale.gpuSeconds(from: deal.terms.start, to: readUntil) - (reading?.gpuSeconds ?? 0)
      world.require(
        deal.highestEndingMicros, atMost: micros + deal.micros(gpuSeconds: max(undelivered, unread)),
        allowing: [(.rounding, deal.micros(gpuSeconds: 3 * Int64(deal.terms.gpus)))], .laterEnding,
        "\(deal) costs \(money(micros)) to end, after \(money(deal.highestEndingMicros))")
      deal.highestEndingMicros = max(deal.highestEndingMicros, micros)
    }
  }

  /// A renter that reports a sound machine has left it like any other.
  private func checkBlame(for deal: Deal) {
    guard deal.givenBackAt != nil, let lease = deal.provider.node?.ledger.leases.lease(deal.trade),
      let ending = lease.earlyEnding, let machine = deal.provider.machine
    else { return }
    let wasSound = machine.changedAt < deal.soldAt && machine.workingGPUs == machine.gpus.count
    let wasRunning = lease.record.isAccepted && ending.time + .minute < deal.terms.end
    let hasProviderEnded = lease.record.ends.contains { $0.end.fault == .provider && $0.isSigned(by: .provider) }
    guard wasSound, wasRunning, !hasProviderEnded, isUndisturbed(deal, lease) else { return }
    world.require(ending.cause != .failure, .ending, "the provider takes the blame for \(deal)")
  }

  /// Time in which the machine could not be used is never billed, and a booking that could be left to lapse is free.
  private func isUndisturbed(_ deal: Deal, _ lease: LeaseView) -> Bool {
    let wasUsable =
      deal.lockouts.isEmpty && deal.pathPauses.isEmpty && deal.resumptions == 0 && !lease.record.isPaused
      && lease.record.agreedReading?.reading.isPaused != true && lease.record.noticePeriod == nil
    let isAsSold =
      lease.coverDeadline == nil && deal.renter.papers.claims(on: deal).isEmpty && lease.filesLostAt == nil
      && deal.features.isDisjoint(with: [.machine, .settings, .restore])
    return wasUsable && isAsSold && [deal.renter, deal.provider].allSatisfy { $0.isUndisturbed(since: deal.soldAt) }
  }
}
