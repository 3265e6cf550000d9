import Market
import NodeAPI
import NodeCrypto
import Running

/// Waits for the job's turn, and then for a machine that another job leaves or that is free on the market.
struct MachineSearch: Sendable {
  /// What tells the purchases of one search apart.
  private struct Attempt: Equatable {
    let offer: OrderID
    let durationMs: TimeSpan
  }

  /// How long a job waits while no suitable machine is on offer at all.
  private static let longestSearchMs: TimeSpan = 3_600_000
  /// Hours that were just given back return to the market within a minute, so the first searches are more frequent.
  private static let eagerSearches = 30
  private static let eagerPauseMs: TimeSpan = 2000

  /// Nil until the job's files are ready.
  private var deadlineMs: ActiveTime?
  private var nextSearchMs: ActiveTime = .zero
  private var searchCount = 0
  /// They have failed, or the search would be over.
  private var attempts: [Attempt] = []
  private var loggedWarnings: [String] = []

  mutating func advance(_ context: inout JobContext) throws {
    guard !context.inbox.isStopRequested else {
      return context.tell(context.job.machines.isEmpty ? "stopped before anything was bought" : "stopped", .stopped)
    }
    if let damage = context.inbox.damage { return context.tell(damage, .failed) }
    guard !context.job.hasTooManyFalseStarts else {
      let reason = "the task failed to start on \(Job.mostFalseStarts) machines; see the log for details"
      return context.tell(reason, .failed, because: .notStarted)
    }
    guard context.job.machines.isEmpty || context.job.lifeCycle.changesMachines else { return try giveUp(&context) }
    guard context.mayBuy else { return context.tell(context.job.consentNote) }
    guard let deadlineMs else { return prepareFiles(&context) }

    let (queue, keepingMachines) = try context.calls.otherJobs()
    if let obstacle = queue.obstacle(for: context.job) {
      context.tell(obstacle.note, .buying)
    } else if try takeOver(from: keepingMachines, &context) {
      return
    } else if context.activeMs >= nextSearchMs, try searchMarket(queue, &context) {
      return
    }
    guard context.activeMs > deadlineMs else { return }
    self.deadlineMs = context.activeMs + Self.longestSearchMs
    try requireProspect(queue, &context)
  }

  /// Ends a job that keeps to one machine. After a pause it first waits for the payment, because its replacement would
  /// be paused too, or leave a debt with one provider after another.
  private mutating func giveUp(_ context: inout JobContext) throws {
    guard context.job.state == .paused, let lease = context.machine.leases.last else {
      return context.tell(context.job.note, .failed)
    }
    guard context.activeMs >= nextSearchMs else { return }
    nextSearchMs = context.activeMs + JobContext.quietPollMs
    if try context.calls.isOutOfFunds(for: lease) {
      context.tell(lease.pauseNote(hasBegun: true, needsPayment: true), because: .needsPayment)
    } else {
      context.tell("its lease ended while it was paused", .failed)
    }
  }

  /// Before anything is bought, so that a download costs nothing.
  private mutating func prepareFiles(_ context: inout JobContext) {
    let urls = (context.job.task.buckets ?? []).filter { $0.route != .direct }.map(\.url)
    if !urls.isEmpty {
      if context.job.machines.isEmpty { context.tell("copying \(urls.joined(separator: ", "))") }
      guard let result = context.run(.copyBuckets) else { return }
      if let failure = result.failure { return context.tell("\(failure)", .failed) }
    }
    deadlineMs = context.activeMs + Self.longestSearchMs
  }

  /// Fails the job if no machine that it could use is in sight.
  private func requireProspect(_ queue: JobQueue, _ context: inout JobContext) throws {
    guard !queue.hasActiveJobs || !context.job.isQueued else { return }
    var request = context.job.machineRequest
    request.startsNow = false
    let found = try context.calls.plans(for: request)
    guard !found.plans.contains(where: { $0.expectedMicros <= context.job.budgetMicros }) else { return }
    let reason = found.reason ?? "those on offer exceed the budget"
    context.tell("no suitable machine became available within an hour: \(reason)", .failed, because: .noMachine)
  }

  // MARK: Another job's machine

  private func takeOver(from finished: [Job], _ context: inout JobContext) throws -> Bool {
    guard context.job.machines.isEmpty,
      var inherited = context.job.bestInheritedMachine(from: finished, now: context.timeMs),
      let held = inherited.members[0].lease(at: context.timeMs), let lease = try context.calls.knownLease(held.id),
      !lease.isOver, lease.interruptionMs == nil
    else { return false }
    if lease.setup?.image == inherited.resources.image {
      inherited.inheritance?.outOfMemoryKills = lease.outOfMemoryKills
    }
    inherited.inheritance?.isUnclaimed = true
    context.job.takeOver(inherited)
    return true
  }

  /// The takeover is on disk before the claim, or a crash in between would leave a machine that no job gives back.
  func claimMachine(_ context: inout JobContext) throws {
    guard context.storedJob?.machines == context.job.machines, let earlier = context.machine.inheritance?.job else {
      return
    }
    guard try context.calls.flag(.claimMachine(ofJob: earlier)) else { return context.job.undoTakeover() }
    context.machine.inheritance?.isUnclaimed = false
    context.tell("reusing the machine of job \(earlier): \(context.hosts)")
  }

  // MARK: The market

  /// - Returns: whether the job has begun a purchase, or has failed.
  private mutating func searchMarket(_ queue: JobQueue, _ context: inout JobContext) throws -> Bool {
    let job = context.job
    do {
      let found = try context.calls.plans(for: job.machineRequest)
      let candidates = job.candidates(among: found.plans, in: queue, now: context.timeMs)
      if try buy(among: job.lifeCycle.ranking(candidates, in: queue, context), &context) { return true }
      if attempts.isEmpty { context.tell(shortageNote(found, context), .buying, because: .noMachine) }
      context.job.pardonSlowProvider(now: context.timeMs)
    } catch let failure as CallFailure where failure.kind == .catchingUp {
      context.tell("waiting for the node to catch up with the market, which costs nothing", .buying)
    }
    attempts = []
    searchCount += 1
    nextSearchMs = context.activeMs + (searchCount < Self.eagerSearches ? Self.eagerPauseMs : JobContext.quietPollMs)
    return false
  }

  private mutating func buy(among steps: [PurchasePlan], _ context: inout JobContext) throws -> Bool {
    // Also with nothing to buy, because `jobs` shows the cost while the job waits.
    try context.updateBillsOfReleasedMachines()
    let job = context.job
    for step in steps {
      let machine = job.newMachine(for: step)
      for plan in try longerPlans(than: step, context) + [step] {
        let attempt = Attempt(offer: plan.quote.offer, durationMs: plan.terms.durationMs)
        guard !attempts.contains(attempt), let order = job.firstOrder(for: plan, on: machine, slotMs: context.slotMs),
          try isForSale(order, shortenedFrom: plan, context)
        else { continue }
        attempts.append(attempt)
        context.job.machines.append(machine)
        context.job.beginPurchase(order)
        for warning in plan.warnings where !loggedWarnings.contains(warning) { context.log(warning) }
        loggedWarnings = plan.warnings
        return true
      }
    }
    guard !steps.isEmpty, attempts.isEmpty else { return false }
    let budget = context.money(job.budgetMicros)
    context.tell(
      "the budget of \(budget) is used up; outputs: \(job.results). \(context.resumeAdvice)", .failed,
      because: .budgetUsedUp)
    return true
  }

  /// The plan for the job's whole planned time, if it buys that at once and can start as soon.
  private func longerPlans(than step: PurchasePlan, _ context: JobContext) throws -> [PurchasePlan] {
    guard context.job.buysPlannedTimeAtOnce(on: step) else { return [] }
    let request = context.job.request(like: step, for: context.job.coveredPlannedMs(on: step))
    return try context.calls.plans(for: request).plans.filter {
      $0.terms.startMs <= step.terms.startMs + context.slotMs
        && $0.terms.interruptionNoticeMs == step.terms.interruptionNoticeMs
    }
  }

  /// What the budget leaves of a step may be less than the provider's shortest lease.
  private func isForSale(_ order: PurchaseOrder, shortenedFrom plan: PurchasePlan, _ context: JobContext) throws -> Bool
  {
    guard order.terms.durationMs < plan.terms.durationMs else { return true }
    return try context.calls.plans(for: order.request).plans.contains { $0.terms.durationMs == order.terms.durationMs }
  }

  private func shortageNote(_ found: PurchasePlans, _ context: JobContext) -> String {
    let isTooExpensive = context.job.affordablePlans(among: found.plans).isEmpty
    if isTooExpensive, let leastMicros = found.plans.map(\.expectedMicros).min() {
      return "waiting for a cheaper machine; a free one needs a budget of \(context.money(leastMicros)). "
        + "To raise it: p2pnode job \(context.job.id) budget AMOUNT"
    }
    if let hourlyMicros = found.hourlyMicrosAboveLimit {
      return "\(Job.pricedOutNote); a free one costs \(context.price(hourlyMicros: hourlyMicros))"
    }
    let reason = found.skipped.first?.obstacle.map { " (\($0))" } ?? ""
    return "waiting for a free machine, which costs nothing\(reason)\(avoidanceNote(context))"
  }

  private func avoidanceNote(_ context: JobContext) -> String {
    if let pardon = context.job.nextPardon {
      let provider = IdentifierPrefix.short(pardon.provider)
      return ". Provider \(provider) was too slow, and gets another try at \(context.time(pardon.timeMs))"
    }
    let names = context.job.avoided.sorted().map(IdentifierPrefix.short)
    return names.isEmpty ? "" : ". It does not return to \(names.joined(separator: ", "))"
  }
}

extension Job {
  fileprivate static let pricedOutNote: String = "waiting for a machine within the price limit"

  /// Whether its last search has found only machines above its price limit.
  package var isPricedOut: Bool { note.hasPrefix(Self.pricedOutNote) }
}

extension JobQueue.Obstacle {
  package var note: String {
    switch self {
    case .earlierJobs: "queued behind earlier jobs, which costs nothing"
    case .limit(let count): "queued until fewer than \(count) jobs run, which costs nothing"
    }
  }
}
