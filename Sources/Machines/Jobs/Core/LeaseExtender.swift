import Market
import NodeAPI
import Running

/// Buys the planned time that a job's machine lacks, or its next step when that is due.
struct LeaseExtender: Sendable {
  /// When any of this changes, a purchase that has failed is worth another try.
  private struct Inputs: Equatable {
    let budgetMicros: Int64
    let unattendedUntilMs: Timestamp?
    let endMs: Timestamp
  }

  /// The time between two attempts to buy planned hours that were not for sale or not covered.
  private static let purchaseAheadRetryMs: TimeSpan = 60_000

  /// Whether the job wants to stay on the machine, and is allowed to pay for that.
  private(set) var isTrying = false
  /// The hourly price at which more time was last refused.
  private(set) var refusedPriceMicros: Int64?
  private var inputs: Inputs?
  private var nextAttemptMs: ActiveTime = .zero
  /// Nil until the provider has failed to sell the planned time.
  private var nextPurchaseAheadMs: ActiveTime?
  /// The span last bid for in advance. If that has failed, only shorter ones are tried.
  private var triedSpanMs = TimeSpan.max
  private var warnedBudgetMicros: Int64?

  func isBuyingAhead(_ context: JobContext) -> Bool {
    isTrying && nextPurchaseAheadMs == nil && context.job.missingMs(now: context.timeMs) > 0
  }

  mutating func advance(_ contact: MachineContact, _ context: inout JobContext) throws {
    let job = context.job
    let machine = context.machine
    let isResponsive = contact.trouble == nil || !machine.hasRun
    let hasNotice = machine.drainNoticeMs != nil || machine.interruptionMs != nil
    isTrying = context.mayBuy && job.state != .paused && !hasNotice && isResponsive
    let present = Inputs(budgetMicros: job.budgetMicros, unattendedUntilMs: job.unattendedUntilMs, endMs: machine.endMs)
    if exchange(&inputs, with: present) != present {
      nextPurchaseAheadMs = nil
      triedSpanMs = .max
    }
    guard isTrying, !job.isBuying, context.activeMs >= nextAttemptMs else { return }
    nextAttemptMs = context.activeMs + JobContext.busyPollMs

    do {
      if try buyAhead(&context) { return }
      if job.isNextStepDue(now: context.timeMs), try buy(machine.stepMs, &context) { return }
    } catch let failure as CallFailure {
      // What is paid for continues.
      nextPurchaseAheadMs = context.activeMs + Self.purchaseAheadRetryMs
      try context.calls.make(.status)
      context.tell("could not buy more time: \(failure)")
    }
    warnAboutBudget(&context)
  }

  /// - Returns: whether it has begun a purchase.
  private mutating func buyAhead(_ context: inout JobContext) throws -> Bool {
    let missingMs = context.job.missingMs(now: context.timeMs)
    let isDue = nextPurchaseAheadMs.map { context.activeMs >= $0 } ?? true
    guard missingMs > 0, isDue else { return false }
    let stepMs = context.machine.stepMs
    if context.machine.canRunUnattended, let step = try plan(stepMs, context) {
      let coveredMs = context.job.coveredMs(of: missingMs, like: step, stepMs: stepMs)
      for spanMs in Job.spans(upTo: coveredMs, stepMs: stepMs) where spanMs < triedSpanMs {
        triedSpanMs = spanMs
        if try buy(spanMs, &context) { return true }
      }
    }
    nextPurchaseAheadMs = context.activeMs + Self.purchaseAheadRetryMs
    triedSpanMs = .max
    return false
  }

  private func plan(_ spanMs: TimeSpan, _ context: JobContext) throws -> PurchasePlan? {
    try context.job.extending(by: spanMs).flatMap { try context.calls.plans(for: $0).plans.first }
  }

  private mutating func buy(_ spanMs: TimeSpan, _ context: inout JobContext) throws -> Bool {
    guard let plan = try plan(spanMs, context) else { return false }
    try context.updateBillsOfReleasedMachines()
    refusedPriceMicros = context.job.acceptsPrice(of: plan, on: context.machine) ? nil : plan.hourlyMicros
    guard let order = context.job.order(for: plan, on: context.machine, slotMs: context.slotMs) else { return false }
    context.machine.walletMicros = plan.walletMicros
    context.job.beginPurchase(order)
    return true
  }

  private mutating func warnAboutBudget(_ context: inout JobContext) {
    let job = context.job
    guard warnedBudgetMicros != job.budgetMicros,
      let stopMs = job.budgetWarningMs(now: context.timeMs, slotMs: context.slotMs)
    else { return }
    warnedBudgetMicros = job.budgetMicros
    let tokenLimit = job.token.map {
      ". It also ends with the budget of the token \($0), which the node's owner can raise"
    }
    context.tell(
      "the budget of \(context.money(job.budgetMicros)) is running out, and the task will get SIGTERM at "
        + "\(context.time(stopMs)). To raise it: p2pnode job \(job.id) budget AMOUNT\(tokenLimit ?? "")")
  }
}
