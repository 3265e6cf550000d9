import Market
import NodeAPI
import NodeCrypto
import Purchasing

/// What a job buys, and when.
///
/// A job holds its planned time in advance, so that it survives while the renter's node is off. Where that time is owed
/// even if it is not used, a long job first runs for a trial period on a single step, so that a typo costs no more.
extension Job {
  /// For how long a task has to run before a long planned time is bought and authorized.
  package static let trialMs: TimeSpan = 60_000
  /// How long a purchase normally takes at most.
  private static let purchaseMs: TimeSpan = 30_000
  /// The time that is left between SIGKILL and the end of a lease, for clocks that differ.
  private static let marginMs: TimeSpan = 2000
  /// The earliest warning about the budget, before the task is stopped.
  private static let budgetNoticeMs: TimeSpan = 1_800_000

  /// As much of a span as the budget still buys, in whole slots.
  package func affordableMs(of spanMs: TimeSpan, hourlyMicros: Int64, slotMs: TimeSpan) -> TimeSpan {
    min(spanMs, Billing.milliseconds(boughtWith: budgetMicros - spentMicros, at: hourlyMicros) / slotMs * slotMs)
  }

  // MARK: The planned time

  /// How much time a new machine should have in advance, in whole steps.
  package func plannedMs(on plan: PurchasePlan) -> TimeSpan {
    let isHoldingFree = plan.terms.earlyEnd == .used && !plan.quote.isPaidByDeposit
    return plannedMs(stepMs: plan.terms.durationMs, preparationMs: plan.preparationMs, isHoldingFree: isHoldingFree)
  }

  /// - Parameter isHoldingFree: whether unused time is neither billed nor prepaid. Only then does a task of unknown length
  ///   hold all of the time that its plan assumes.
  package func plannedMs(stepMs: TimeSpan, preparationMs: TimeSpan, isHoldingFree: Bool = false) -> TimeSpan {
    let wantedMs = task.isLengthAssumed && isHoldingFree ? task.workMs : task.unattendedMs
    guard let unattendedMs = wantedMs, unattendedMs - workDoneMs > stepMs else { return stepMs }
    return (preparationMs + unattendedMs - workDoneMs).roundedUp(to: stepMs)
  }

  /// Whether the job lets a machine run unattended. A wallet pays for that in advance, and a provider that bills by
  /// use could keep more than its bill. So there the user has to plan more than a step.
  package func runsUnattended(on piece: QuoteDocument.Piece) -> Bool {
    guard let unattendedMs = task.unattendedMs else { return false }
    let canOverpay = piece.isPaidByDeposit && piece.terms?.earlyEnd == .timeUsed
    return !canOverpay || unattendedMs > task.stepMs
  }

  /// Whether so much planned time waits for the trial period. A task without `run` is over before it needs its time.
  package func needsTrial(plannedMs: TimeSpan) -> Bool {
    let onlyPrepares = task.run.isEmpty && task.resources.allSatisfy { $0.idleMs > 0 }
    return plannedMs > max(Placement.usualStepMs, task.stepMs) && !onlyPrepares && !task.isLengthAssumed
  }

  /// Whether the present machine should be bought ahead and authorized by now.
  package func isReadyToRunUnattended(now: Timestamp) -> Bool {
    guard let machine = machines.last, let plannedMs = machine.plannedMs else { return unattendedUntilMs != nil }
    guard unattendedUntilMs == nil, needsTrial(plannedMs: plannedMs) else { return true }
    return machine.startedMs.map { now - $0 >= Self.trialMs } ?? false
  }

  /// As many whole steps of a span as the budget and the renter's cover allow.
  ///
  /// - Parameter step: the plan for one step, which has the price and the cover.
  package func coveredMs(of spanMs: TimeSpan, like step: PurchasePlan, stepMs: TimeSpan) -> TimeSpan {
    let availableMicros = min(step.coverMicros, budgetMicros - spentMicros)
    let longest = Billing.milliseconds(boughtWith: availableMicros, at: step.hourlyMicros)
    return min(spanMs, longest) / stepMs * stepMs
  }

  /// How much of its planned time the job holds on a new machine, as far as that is free and covered.
  package func coveredPlannedMs(on step: PurchasePlan) -> TimeSpan {
    coveredMs(of: min(plannedMs(on: step), step.freeMs), like: step, stepMs: step.terms.durationMs)
  }

  /// Whether the job buys its planned time at once: because the provider bills only what is used, or because it is too
  /// short for a trial period.
  package func buysPlannedTimeAtOnce(on step: PurchasePlan) -> Bool {
    let skipsTrial = step.terms.earlyEnd == .used || !needsTrial(plannedMs: plannedMs(on: step))
    return step.quote.terms?.unattendedKeepMs != nil && skipsTrial && coveredPlannedMs(on: step) > step.terms.durationMs
  }

  /// Until when the present machine runs if the renter pays nothing more.
  ///
  /// - Parameter account: the one with its provider.
  package func coveredEndMs(by account: AccountDocument) -> Timestamp {
    guard let machine = machines.last else { return 0 }
    return machine.endMs - Billing.milliseconds(boughtWith: account.lackingCoverMicros, at: machine.hourlyMicros)
  }

  /// The spans to ask a provider for, the longest first, in case it is not free for all of the first.
  package static func spans(upTo longestMs: TimeSpan, stepMs: TimeSpan) -> [TimeSpan] {
    let steps = sequence(first: longestMs / stepMs) { $0 > 1 ? $0 / 2 : nil }
    return steps.filter { $0 > 0 }.map { stepMs * $0 }
  }

  // MARK: Extending

  /// Whether the present machine needs its next step now.
  package func isNextStepDue(now: Timestamp) -> Bool {
    guard let machine = machines.last else { return false }
    return (machine.endMs - leadMs(on: machine)..<machine.endMs).contains(now)
  }

  /// Whether that step would have been bought by now if it were for sale.
  package func isNextStepOverdue(now: Timestamp) -> Bool {
    guard let machine = machines.last else { return false }
    let leadMs = leadMs(on: machine)
    return now >= machine.endMs - leadMs + min(Self.purchaseMs, leadMs / 6)
  }

  private func leadMs(on machine: Machine) -> TimeSpan { min(lifeCycle.longestLeadMs, machine.stepMs / 2) }

  /// The planned time that the present machine lacks, in whole steps.
  package func missingMs(now: Timestamp) -> TimeSpan {
    guard let machine = machines.last, machine.hasRun, now < machine.endMs, isReadyToRunUnattended(now: now) else {
      return 0
    }
    let plannedEndMs = max(machine.sinceMs + (machine.plannedMs ?? 0), unattendedUntilMs ?? 0)
    return max(0, plannedEndMs - machine.endMs).roundedUp(to: machine.stepMs)
  }

  // MARK: Requests

  /// The request for the first step on a new machine. A job books nothing for later, so that waiting is free.
  package var machineRequest: PurchaseRequest {
    var request = PurchaseRequest(machines: task.resources.map(\.request), durationMs: min(task.stepMs, task.workMs))
    request.count = Int64(task.machineCount)
    request.workMs = workLeftMs
    request.startsNow = true
    request.near = task.near
    request.partialMarket = task.partialMarket
    request.region = replica?.region
    if let replica, replica.sleeps {
      request.billedByUse = true
      // Another version has other files. A group's machines could not tell their disks apart.
      request.keptDisk = task.machineCount == 1 ? "version \(replica.version)" : nil
    }
    request.avoidedProviders = avoided.sorted().map(\.hex)
    // The job authorizes that itself, after its trial period.
    request.unattended = false
    request.savesFiles = false
    return request
  }

  /// The request for another span on the machine of a plan.
  package func request(like plan: PurchasePlan, for spanMs: TimeSpan) -> PurchaseRequest {
    var request = machineRequest
    request.durationMs = spanMs
    request.provider = plan.terms.provider.hex
    for index in task.resources.indices {
      request.machines?[index].gpuClasses = index == plan.terms.choice ? [plan.terms.gpuClass] : []
    }
    return request
  }

  /// The request for the time right after what the present machine has.
  package func extending(by spanMs: TimeSpan) -> PurchaseRequest? {
    guard let last = machines.last?.leases.last else { return nil }
    var request = PurchaseRequest(extending: last.id, durationMs: spanMs)
    request.count = Int64(task.machineCount)
    return request
  }

  /// A provider that has raised its price steeply has to win against the others again.
  package func acceptsPrice(of plan: PurchasePlan, on machine: Machine) -> Bool {
    let priceMicros = plan.terms.priceMicros
    let firstMicros = machine.members.compactMap(\.leases.first?.priceMicros).max() ?? priceMicros
    let isWithinLimit = priceMicros * plan.terms.gpus <= machine.resources.hourlyMicros ?? .max
    return isWithinLimit && !Billing.isSteepRise(from: firstMicros, to: priceMicros)
  }

  /// The purchase of as much of a plan as the budget allows; nil when the job may not pay its price.
  package func order(for plan: PurchasePlan, on machine: Machine, slotMs: TimeSpan) -> PurchaseOrder? {
    var terms = plan.terms
    let hourlyMicros = terms.priceMicros * terms.gpus
    terms.durationMs = affordableMs(of: terms.durationMs, hourlyMicros: plan.hourlyMicros, slotMs: slotMs)
    terms.totalMicros = Billing.micros(hourly: hourlyMicros, for: terms.durationMs) * Int64(task.machineCount)
    terms.unattendedMs = 0
    guard terms.durationMs > 0, acceptsPrice(of: plan, on: machine) else { return nil }
    let request = machine.leases.isEmpty ? request(like: plan, for: terms.durationMs) : extending(by: terms.durationMs)
    return request.map { PurchaseOrder(request: $0, terms: terms) }
  }

  // MARK: The end

  /// The shortest lease in which a task could do anything before it has to stop.
  package var shortestUsefulMs: TimeSpan { 2 * (task.graceMs + Self.marginMs) }

  /// When the task gets SIGTERM if its container ends at a moment.
  package func signalMs(forEndAt endMs: Timestamp) -> Timestamp { endMs - fitToNotice(task.graceMs) - Self.marginMs }

  /// Shortens a span before the machine's end, so that a replica serves for most of an interruption's notice.
  package func fitToNotice(_ spanMs: TimeSpan) -> TimeSpan {
    guard let machine = machines.last, machine.interruptionMs != nil,
      let noticeMs = machine.leases.last?.interruptionNoticeMs
    else { return spanMs }
    return min(spanMs, noticeMs / 6)
  }

  /// When the budget makes the task stop, once that is near enough for a warning.
  package func budgetWarningMs(now: Timestamp, slotMs: TimeSpan) -> Timestamp? {
    guard let machine = machines.last, machine.hasRun else { return nil }
    let horizonMs = min(Self.budgetNoticeMs, task.workMs / 2)
    let moreMs = affordableMs(of: 2 * Self.budgetNoticeMs, hourlyMicros: machine.hourlyMicros, slotMs: slotMs)
    let stopMs = signalMs(forEndAt: machine.endMs + moreMs)
    return moreMs < 2 * Self.budgetNoticeMs && (0...horizonMs).contains(stopMs - now) ? stopMs : nil
  }
}
