import Accounts
import Leases
import Market

/// Promise 2: strangers cost a provider no more than its budget.
struct BudgetAudit {
  let world: World

  func check(_ provider: Owner) {
    // A restored provider has forgotten what strangers who stay away have used.
    guard provider.machine != nil, provider.restoredAt == nil else { return }
    var total: Int64 = 0
    for stranger in world.owners where stranger.cheat != nil {
      let deals = world.deals(from: provider, to: stranger)
      let collectible = world.miner.collectibleMicros(from: stranger, by: provider)
      let paid = provider.papers.debits(of: provider, with: stranger) + collectible + tolerance(for: deals)
      // A lease that lacks a GPU is free, so it uses no credit for the ones that it still has.
      let degraded = provider.machine?.degradedTimes ?? []
      let unmetered = blindTimes(of: provider) + degraded
      let used = deals.sum { $0.micros(for: $0.computed.part(to: $0.terms.end).removing(unmetered)) }
      // A pause follows the worker's last report, and a renter gets a minute for its check. The same delay
      // applies each time that a lost GPU returns.
      let lag = deals.sum { deal in
        let recoveries = degraded.count { deal.soldAt < $0.until && $0.until < deal.terms.end }
        return deal.micros(gpuSeconds: 70 * Int64(1 + recoveries) * Int64(deal.terms.gpus))
      }
      // A stranger's credit grows by what it has paid, and the budget also sets that against the hours that it has held.
      let sent = provider.papers.micros(.payment, from: stranger, to: provider)
      let strangerMicros = provider.settings.policy.strangerMicros
      let earnedCredit = strangerMicros > 0 ? sent : 0
      let credit = strangerMicros + earnedCredit
      // Early entry stops counting against the credit once the stranger has paid as much.
      let earlyEntry = deals.sum { $0.micros(for: $0.computed.part(to: $0.terms.start)) }
      let allowed = credit + paid + lag + min(earlyEntry, sent)
      world.require(
        used <= allowed, .credit, "\(stranger) has used \(money(used)) with a credit of \(money(credit))")
      total += max(0, deals.sum(loss) - paid - earnedCredit - sent)
      deals.forEach(checkBill)
    }
    let budget = provider.settings.policy.strangersMicros
    world.require(total <= budget, .budget, "\(provider) has lost \(money(total)) of \(money(budget))")
  }

  /// The times in which a provider could neither pause a lease nor sell its hours. A machine that loses power also loses
  /// what it has run since the last reading.
  private func blindTimes(of provider: Owner) -> [Period] {
    let unread = provider.settings.policy.rules.readingMilliseconds + .minute
    let machineOutages = (provider.machine?.outages ?? []).map { Period(since: $0.since - unread, until: $0.until) }
    return (provider.outages + machineOutages).map { Period(since: $0.since, until: $0.until + .minute) }
  }

  /// A deposit counts for early entry, the first reading, the grace for its voucher, and the reading that notices the
  /// arrears. The grace starts again when the provider restarts.
  private func tolerance(for deals: [Deal]) -> Int64 {
    deals.filter { $0.renter.cheat?.makesDeposit == true }.sum { deal in
      let rules = deal.provider.settings.policy.rules
      let restarts = deal.provider.outages.count { deal.soldAt < $0.until && $0.since < deal.terms.end }
      let milliseconds = rules.earlyMilliseconds + Int64(4 + 3 * restarts) * rules.readingMilliseconds
      return deal.micros(gpuSeconds: milliseconds / 1000 * Int64(deal.terms.gpus))
    }
  }

  /// The value of the provider's own hours that a lease has used or kept off the market.
  private func loss(from deal: Deal) -> Int64 {
    let papers = deal.provider.papers
    guard papers.claim(behind: deal) == nil else { return 0 }
    // A lease that still runs on its credit has not cost the hours ahead.
    let horizon = papers.endTime(of: deal) == nil ? world.time : .maximum
    let kept = papers.heldHours(of: deal).part(to: horizon).union(deal.computed.part(to: deal.terms.end))
    return deal.micros(for: kept.removing(blindTimes(of: deal.provider)))
  }

  private func checkBill(of deal: Deal) {
    // After a fault or a change of terms, a lower bill may be right.
    let provider = deal.provider
    guard deal.features.isDisjoint(with: [.machine, .settings, .resale]), provider.isUndisturbed(since: deal.soldAt),
      let record = provider.papers.leases[deal.trade], record.isAccepted, !record.isPaused
    else { return }
    var owed = deal.delivered
    if let end = deal.givenBackAt, deal.earlyEnd == .wholeWindow { owed = owed.union(deal.sale.hours.part(from: end)) }
    let rules = provider.settings.policy.rules
    let tolerated = (rules.readingMilliseconds + 2 * rules.skewMilliseconds) / 1000 * Int64(deal.terms.gpus)
    let billed = record.reading?.gpuSeconds ?? 0
    world.require(
      billed >= owed.gpuSeconds - tolerated, .ending, "\(deal): \(billed) of \(owed.gpuSeconds) GPU-seconds")
  }

  /// A forged end counts no earlier than the last reading before it, and no later than now.
  func checkEndTime(of deal: Deal, meteredUntil: Timestamp) {
    guard let end = deal.provider.node?.ledger.leases.lease(deal.trade)?.endTime else { return }
    let earliest = meteredUntil - deal.provider.settings.policy.rules.skewMilliseconds
    world.require(earliest <= end && end <= world.time, .endTime, "\(deal) has ended at \(world.text(end))")
  }
}
