import Accounts
import Leases
import Market

/// Promise 2: strangers cost a provider no more than its budget.
struct BudgetAudit {
  let world: World

  func check(_ provider: Owner) {
    guard provider.machine != nil else { return }
    var total: Int64 = 0
    var allowed: [(Allowance, Int64)] = []
    for stranger in world.owners where stranger.cheat != nil {
      let deals = world.deals(from: provider, to: stranger)
      let collectible = world.miner.collectibleMicros(from: stranger, by: provider)
      let paid = provider.papers.debits(of: provider, with: stranger) + collectible
      checkCredit(of: stranger, at: provider, paid: paid)
      var unpaid = max(0, deals.sum { $0.micros(for: keptHours(of: $0)) } - paid)
      total += unpaid
      // An allowance for one stranger does not cover another.
      for (allowance, bound) in budgetAllowances(for: stranger, at: provider) {
        let taken = min(unpaid, bound)
        allowed.append((allowance, taken))
        unpaid -= taken
      }
      deals.forEach(checkBill)
    }
    let budget = provider.settings.policy.strangersMicros
    if provider.restoredAt != nil { allowed.append((.forgottenStrangers, budget)) }
    world.require(
      total, atMost: budget, allowing: allowed, .budget, "\(provider) has lost \(money(total)) of \(money(budget))")
  }

  private func checkCredit(of stranger: Owner, at provider: Owner, paid: Int64) {
    let deals = world.deals(from: provider, to: stranger)
    func usedMicros(outside periods: [Period]) -> Int64 {
      deals.sum { $0.micros(for: $0.computed.part(to: $0.terms.end).removing(periods)) }
    }
    // A lease that lacks a GPU is free, so it uses no credit for the ones that it still has.
    let degraded = provider.machine?.degradedTimes ?? []
    let blind = blindTimes(of: provider)
    let used = usedMicros(outside: [])
    // A pause follows the worker's last report, and a renter gets a minute for its check. The same delay
    // applies each time that a lost GPU returns.
    let lag = deals.sum { deal in
      let recoveries = degraded.count { deal.soldAt < $0.until && $0.until < deal.terms.end }
      // Each further pause also follows a report. The simulated worker makes one a minute.
      let seconds = 70 * Int64(1 + recoveries) + 60 * deal.resumptions
      return deal.micros(gpuSeconds: seconds * Int64(deal.terms.gpus))
    }
    // A stranger's credit grows by what it has paid, and early entry stops counting once it has paid as much.
    let sent = provider.papers.micros(.payment, from: stranger, to: provider)
    let credit = provider.settings.policy.strangerMicros
    let earlyEntry = deals.sum { $0.micros(for: $0.computed.part(to: $0.terms.start)) }
    let earned = (credit > 0 ? sent : 0) + min(earlyEntry, sent)
    let forgotten = provider.restoredAt == nil ? 0 : credit + earned + forgottenMicros(of: deals, hours: \.computed)
    let allowances: [(Allowance, Int64)] = [
      (.earnedCredit, earned), (.pauseLag, lag), (.depositGrace, tolerance(for: deals)),
      (.outage, used - usedMicros(outside: blind)),
      (.lostGPU, usedMicros(outside: blind) - usedMicros(outside: blind + degraded)), (.forgottenStrangers, forgotten),
      (.freeNotice, microsAfterNotice(of: deals, hours: \.computed)),
    ]
    world.require(
      used, atMost: credit + paid, allowing: allowances, .credit,
      "\(stranger) has used \(money(used)) with a credit of \(money(credit))")
  }

  private func budgetAllowances(for stranger: Owner, at provider: Owner) -> [(Allowance, Int64)] {
    let deals = world.deals(from: provider, to: stranger)
    let blind = blindTimes(of: provider)
    let outages = deals.sum { $0.micros(for: keptHours(of: $0)) - $0.micros(for: keptHours(of: $0).removing(blind)) }
    // What a stranger has paid raises its credit, and is also set against the hours that it has held.
    let sent = provider.papers.micros(.payment, from: stranger, to: provider)
    let earned = sent + (provider.settings.policy.strangerMicros > 0 ? sent : 0)
    return [
      (.earnedCredit, earned), (.depositGrace, tolerance(for: deals)), (.outage, outages),
      (.forgottenStrangers, forgottenMicros(of: deals, hours: keptHours)),
      (.freeNotice, microsAfterNotice(of: deals, hours: keptHours)),
    ]
  }

  /// From its notice on, an interrupted lease is neither billed nor paused.
  private func microsAfterNotice(of deals: [Deal], hours: (Deal) -> Timetable) -> Int64 {
    deals.sum { deal in
      guard let notice = deal.provider.papers.leases[deal.trade]?.noticePeriod else { return 0 }
      return deal.micros(for: hours(deal).part(from: notice.since, to: notice.until.nextSlot))
    }
  }

  /// A restored provider keeps the leases that it had sold until their renters reconnect.
  private func forgottenMicros(of deals: [Deal], hours: (Deal) -> Timetable) -> Int64 {
    deals.sum { deal in
      guard let restoredAt = deal.provider.restoredAt, deal.soldAt < restoredAt else { return 0 }
      return deal.micros(for: hours(deal).part(from: restoredAt))
    }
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
      return deal.micros(gpuSeconds: milliseconds.seconds * Int64(deal.terms.gpus))
    }
  }

  /// The provider's own hours that a lease has used or kept off the market.
  private func keptHours(of deal: Deal) -> Timetable {
    let papers = deal.provider.papers
    guard papers.claim(behind: deal) == nil else { return Timetable() }
    // A lease that still runs on its credit has not cost the hours ahead.
    let horizon = papers.endTime(of: deal) == nil ? world.time : .maximum
    return papers.heldHours(of: deal).part(to: horizon).union(deal.computed.part(to: deal.terms.end))
  }

  private func checkBill(of deal: Deal) {
    let provider = deal.provider
    let papers = provider.papers
    guard let record = papers.leases[deal.trade], record.isAccepted, !record.isPaused else { return }
    let restStart = deal.earlyEnd == .wholeWindow ? deal.givenBackAt : nil
    // A claim charges for its hours itself.
    let withheld = papers.claims(on: deal).map(\.status.withheld).total
    let rest = restStart.map { deal.sale.hours.subtracting(withheld).part(from: $0) } ?? Timetable()
    let owed = deal.delivered.union(rest).part(to: record.noticePeriod?.since ?? .maximum)
    func gpuSeconds(in periods: [Period]) -> Int64 { owed.gpuSeconds - owed.removing(periods).gpuSeconds }
    let rules = provider.settings.policy.rules
    let reading = (rules.readingMilliseconds + 2 * rules.skewMilliseconds).seconds * Int64(deal.terms.gpus)
    // After a fault or a change of terms, the rest of the window may rightly be free.
    let mayWaive =
      !deal.features.isDisjoint(with: [.machine, .settings]) || !provider.isUndisturbed(since: deal.soldAt)
    let restored = provider.restoredAt.flatMap { deal.soldAt < $0 ? [Period(since: .zero, until: .maximum)] : nil }
    let allowances: [(Allowance, Int64)] = [
      (.unbilledReading, reading), (.outage, gpuSeconds(in: blindTimes(of: provider))),
      (.lostGPU, gpuSeconds(in: provider.machine?.degradedTimes ?? [])), (.waivedRest, mayWaive ? rest.gpuSeconds : 0),
      (.forgottenStrangers, gpuSeconds(in: restored ?? [])),
    ]
    let billed = record.reading?.gpuSeconds ?? 0
    world.require(
      owed.gpuSeconds, atMost: billed, allowing: allowances, .ending,
      "\(deal): \(billed) of \(owed.gpuSeconds) GPU-seconds")
  }

  /// A forged end counts no earlier than the last reading before it, and no later than now.
  func checkEndTime(of deal: Deal, meteredUntil: Timestamp) {
    guard let end = deal.provider.node?.ledger.leases.lease(deal.trade)?.endTime else { return }
    let earliest = meteredUntil - deal.provider.settings.policy.rules.skewMilliseconds
    world.require(earliest <= end && end <= world.time, .endTime, "\(deal) has ended at \(world.text(end))")
  }
}
