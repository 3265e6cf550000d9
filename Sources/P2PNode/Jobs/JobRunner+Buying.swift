import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeFiles
import WorkerProtocol

/// Buying a machine for a job, and more time on it.
extension JobRunner {
  /// The time between two attempts to buy planned hours that were not for sale or not covered.
  private static let purchaseAheadRetryMs: Int64 = 60_000

  /// How to continue a job that has ended before its task.
  var resumeAdvice: String { "To continue from its outputs, launch it again with --resume \(job.id)" }

  /// - Returns: whether it has bought one.
  func buyMachine(among steps: [PurchasePlan]) async throws -> Bool {
    let slotMs = try await client.call(API.network).slotMs
    var isBudgetUsedUp = !steps.isEmpty
    for step in steps {
      let machine = job.newMachine(for: step)
      for plan in try await longerPlans(than: step, slotMs: slotMs) + [step] {
        guard let order = job.firstOrder(for: plan, on: machine, slotMs: slotMs),
          try await isForSale(order, shortenedFrom: plan)
        else { continue }
        isBudgetUsedUp = false
        job.machines.append(machine)
        guard try await buy(order) else { continue }
        for warning in plan.warnings { try log(warning) }
        return true
      }
    }
    guard !isBudgetUsedUp else {
      throw JobError("the budget of \(money(job.budgetMicros)) is used up; outputs: \(job.results). \(resumeAdvice)")
    }
    return false
  }

  /// The plan for the job's whole planned time, if it buys that at once and can start as soon.
  private func longerPlans(than step: PurchasePlan, slotMs: Int64) async throws -> [PurchasePlan] {
    guard job.buysPlannedTimeAtOnce(on: step) else { return [] }
    let request = job.request(like: step, for: job.coveredPlannedMs(on: step))
    return try await client.call(API.planPurchase, body: request).plans.filter {
      $0.terms.startMs <= step.terms.startMs + slotMs
    }
  }

  /// What the budget leaves of a step may be less than the provider's shortest lease.
  private func isForSale(_ order: PurchaseOrder, shortenedFrom plan: PurchasePlan) async throws -> Bool {
    guard order.terms.durationMs < plan.terms.durationMs else { return true }
    let shorter = try await client.call(API.planPurchase, body: order.request).plans
    return shorter.contains { $0.terms.durationMs == order.terms.durationMs }
  }

  // MARK: Extending

  /// Takes what `p2pnode job ID budget` and `unattended` have asked for.
  func followWishes() throws {
    let wishes = try folder.wishes()
    if let budgetMicros = wishes.budgetMicros, budgetMicros != job.budgetMicros {
      job.budgetMicros = budgetMicros
      observed.nextPurchaseAheadMs = nil
      try tell("the budget is now \(money(budgetMicros))")
    }
    if let untilMs = wishes.unattendedUntilMs, untilMs != job.unattendedUntilMs {
      job.unattendedUntilMs = untilMs
      observed.nextPurchaseAheadMs = nil
      observed.announcedEndMs = nil
      try tell("preparing to run unattended")
    }
  }

  /// Buys the planned time that the machine lacks, or its next step when that is due.
  func extend() async throws {
    let now = try await now()
    let slotMs = try await client.call(API.network).slotMs
    do {
      if job.missingMs(now: now) > 0, now >= observed.nextPurchaseAheadMs ?? 0 {
        if try await buyAhead(job.missingMs(now: now), slotMs: slotMs) { return }
        observed.nextPurchaseAheadMs = now + Self.purchaseAheadRetryMs
      }
      if job.isNextStepDue(now: now), let plan = try await planExtension(by: machine.stepMs) {
        _ = try await buy(plan, slotMs: slotMs)
      }
    } catch let error as NodeClientError where !error.isPassing {
      // What is paid for continues.
      observed.nextPurchaseAheadMs = now + Self.purchaseAheadRetryMs
      try tell("could not buy more time: \(error)")
    }
    try await warnAboutBudget(now: now, slotMs: slotMs)
    try await warnAboutLastStep(now: now)
  }

  /// - Returns: whether it has bought some of the time.
  private func buyAhead(_ missingMs: Int64, slotMs: Int64) async throws -> Bool {
    guard machine.canRunUnattended, let step = try await planExtension(by: machine.stepMs) else { return false }
    let coveredMs = job.coveredMs(of: missingMs, like: step, stepMs: machine.stepMs)
    for spanMs in Job.spans(upTo: coveredMs, stepMs: machine.stepMs) {
      if let plan = try await planExtension(by: spanMs), try await buy(plan, slotMs: slotMs) { return true }
    }
    return false
  }

  private func planExtension(by spanMs: Int64) async throws -> PurchasePlan? {
    guard let request = job.extending(by: spanMs) else { return nil }
    return try await client.call(API.planPurchase, body: request).plans.first
  }

  private func buy(_ plan: PurchasePlan, slotMs: Int64) async throws -> Bool {
    let isTooExpensive = !job.acceptsPrice(of: plan, on: machine)
    observed.refusedPriceMicros = isTooExpensive ? plan.hourlyMicros : nil
    guard let order = job.order(for: plan, on: machine, slotMs: slotMs) else { return false }
    machine.walletMicros = plan.walletMicros
    return try await buy(order)
  }

  private func warnAboutBudget(now: Int64, slotMs: Int64) async throws {
    guard observed.warnedBudgetMicros != job.budgetMicros, let stopMs = job.budgetWarningMs(now: now, slotMs: slotMs)
    else { return }
    observed.warnedBudgetMicros = job.budgetMicros
    try await tell(
      "the budget of \(money(job.budgetMicros)) is running out, and the task will get SIGTERM at \(time(stopMs)). "
        + "To raise it: p2pnode job \(job.id) budget AMOUNT")
  }

  // MARK: Purchases

  /// - Returns: whether it has bought a lease.
  private func buy(_ order: PurchaseOrder) async throws -> Bool {
    let wasQueued = job.isQueued == true
    job.beginPurchase(order)
    try folder.save(job)
    if wasQueued { try advanceQueue() }
    return try await concludePurchase()
  }

  /// Begins or continues the purchase that is written down, and waits for its outcome.
  @discardableResult
  func concludePurchase() async throws -> Bool {
    guard job.purchase != nil || job.bid != nil else { return false }
    var outcome = PurchaseOutcome(.failed)
    var refusal: ProblemDocument?
    do {
      outcome = try await outcomeOfPurchase()
    } catch NodeClientError.problem(let problem) where problem.status < 500 {
      refusal = problem
    } catch NodeClientError.problem(let problem) where problem.catchUp != nil {
      // Nothing was bought. The job plans again, and can be stopped meanwhile.
      outcome.reason = "the node is catching up with the market"
    }

    let leases = outcome.leases
    let extended = leases.count > 1 ? try await client.leases() : []
    job.concludePurchase(with: leases, successors: extended.reduce(into: [:]) { $0[$1.id] = $1.extendedBy })
    guard let lease = leases.first else {
      try folder.save(job)
      // 422: the hours of an earlier version's bid have passed meanwhile.
      if let refusal, refusal.status != 422 { throw NodeClientError.problem(refusal) }
      if let reason = outcome.reason { try tell("could not buy: \(reason)") }
      return false
    }

    let span = DurationText.format(milliseconds: lease.endMs - lease.startMs)
    let cost = money(leases.map(\.totalMicros).reduce(0, +))
    // Two purchases in a row have the same note, and both belong in the log.
    job.note = ""
    try tell("bought \(span) from \(IdentifierPrefix.short(lease.counterparty)) for \(cost): \(hosts)")
    return true
  }

  private func outcomeOfPurchase() async throws -> PurchaseOutcome {
    let key = "job-\(job.id)-\(job.bids)"
    guard var order = job.purchase else { return try await outcomeOfFormerBid(key: key) }
    if order.request.extends == nil {
      // This may contain a registry's password, so it is not written down with the job.
      let setup = try shells[0].setup(from: LeaseSetupDocument())
      order.request.environment = setup.environment
      order.request.group = setup.group
    }
    return try await client.buy(
      order, key: key, isWithdrawn: { [folder, role = job.replica] in folder.isStopRequested(as: role) })
  }

  /// A job that was buying when the program was upgraded has to find out whether its bid has traded.
  private func outcomeOfFormerBid(key: String) async throws -> PurchaseOutcome {
    guard let bid = job.bid else { return PurchaseOutcome(.failed) }
    let client = client
    let id = try await client.place(bid, key: key).id
    while true {
      let order = try await client.call(API.order, id)
      let leases = try await client.leases().filter { $0.bid == id }
      let mayGetMore = order.state == .open || order.undecided != 0 || order.gpusTraded != 0
      guard leases.count < job.task.machineCount, mayGetMore, try await now() < order.endMs else {
        return PurchaseOutcome(leases.isEmpty ? .failed : .bought, leases: leases)
      }
      try await Task.sleep(for: .seconds(1))
    }
  }

  /// The names under which `ssh` reaches the machines.
  var hosts: String { machine.members.compactMap(\.leases.first?.host).joined(separator: ", ") }
}
