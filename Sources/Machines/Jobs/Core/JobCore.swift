import Market
import NodeAPI
import Running
import WorkerProtocol

/// Takes a job from machine to machine until it is over.
///
/// Each event leads to one step of ``JobStages``, which runs on a copy of the state. A step that needs an answer from
/// the node or the folder is discarded, and runs again once the answer is there. So a step reads from top to bottom, and
/// happens either completely or not at all.
///
/// The core can start again from any job that it has stored. It buys only what is on disk, whereas stopping needs no
/// disk.
package struct JobCore: RunnerCore {
  package static let tickMs: TimeSpan = 250
  private static let retryMs: TimeSpan = 1000
  /// How much of the log is kept in memory while it cannot be written. An entry has at most a few MiB.
  private static let maximumUnwrittenEntries = 256

  package private(set) var isFinished = false
  private var context: JobContext
  private var stages = JobStages()
  private var nodePause = Pause()
  private var diskPause = Pause()
  /// What the job said before the node stopped answering; nil while it answers.
  private var beforeOutage: (note: String, reason: JobDocument.Reason?)?

  package init(_ job: Job, registryLogin: RegistryLogin? = nil, calendar: LocalCalendar) {
    context = JobContext(job, registryLogin: registryLogin, calendar: calendar)
  }

  package mutating func handle(_ event: JobEvent, now: ComputerTime, into effects: inout [JobEffect]) {
    context.clock.advance(to: now, isNodeAway: beforeOutage != nil)
    switch event {
    case .tick:
      beginStep(now: now, into: &effects)
    case .finished(let lane, let result):
      context.work.finish(lane, with: result)
      beginStep(now: now, into: &effects)
    case .stored(let job):
      let former = exchange(&context.storedJob, with: job)
      context.storedBids = job.bids
      if former?.isQueued != job.isQueued || former?.state.isOver != job.state.isOver { effects.append(.advanceQueue) }
      beginStep(now: now, into: &effects)
    case .answered(let call, let result):
      context.calls.record(result, of: call)
      if case .success(let answer) = result { learn(from: answer) }
      step(now: now, into: &effects)
    case .closed:
      isFinished = true
    case .failed(.call(let call), let reason):
      handle(.answered(call, .failure(CallFailure(.unavailable, reason))), now: now, into: &effects)
    case .failed(.begin(let work, _), let reason):
      handle(.finished(work.lane, .failed(WorkFailure(reason, isRentersFault: true))), now: now, into: &effects)
    case .failed(.log(let entries), _):
      context.unwrittenLog = (entries + context.unwrittenLog).suffix(Self.maximumUnwrittenEntries)
    case .failed(.advanceQueue, let reason):
      context.log("could not start the next queued job: \(reason). To try again: p2pnode jobs")
    case .failed(.store, _), .failed(.close, _), .failed(.cancel, _):
      context.storedJob = nil
      diskPause = Pause(from: now, for: Self.retryMs)
    }
  }

  // MARK: One step

  private mutating func beginStep(now: ComputerTime, into effects: inout [JobEffect]) {
    guard nodePause.isOver(now: now) else { return }
    context.calls = CallResults()
    effects.append(.call(.inbox))
  }

  private mutating func step(now: ComputerTime, into effects: inout [JobEffect]) {
    var nextContext = context
    var nextStages = stages
    if let beforeOutage, context.job.reason == .nodeUnavailable {
      nextContext.job.note = beforeOutage.note
      nextContext.job.reason = beforeOutage.reason
    }
    do {
      try nextStages.advance(&nextContext)
      context = nextContext
      stages = nextStages
      beforeOutage = nil
    } catch let unanswered as CallResults.Unanswered {
      return effects.append(.call(unanswered.call))
    } catch let failure as CallFailure where failure.isRefusal && !context.job.state.isOver {
      context.tell("\(failure)", .failed)
    } catch {
      beforeOutage = beforeOutage ?? (context.job.note, context.job.reason)
      nodePause = Pause(from: now, for: Self.retryMs)
      stages.excuseSilence()
      if !context.job.state.isOver { context.tell("waiting for the node: \(error)", because: .nodeUnavailable) }
    }
    if diskPause.isOver(now: now) { write(into: &effects) }
    effects += context.work.takeEffects()
  }

  private mutating func write(into effects: inout [JobEffect]) {
    if !context.unwrittenLog.isEmpty { effects.append(.log(exchange(&context.unwrittenLog, with: []))) }
    if context.job != context.storedJob {
      effects.append(.store(context.job))
    } else if stages.isDone {
      effects.append(.close)
    }
  }

  // MARK: What holds even if the step fails

  private mutating func learn(from answer: JobAnswer) {
    switch answer {
    case .inbox(let inbox):
      context.inbox = inbox
      followOwner(inbox)
    case .status(let status):
      context.status = status
      context.clock.check(against: status.timeMs)
    default: return
    }
    checkConsent()
  }

  private mutating func followOwner(_ inbox: JobInbox) {
    guard !context.job.state.isOver else { return }
    if let budgetMicros = inbox.budgetMicros, budgetMicros != context.job.budgetMicros {
      context.job.budgetMicros = budgetMicros
      context.tell("the budget is now \(context.money(budgetMicros))")
    }
    if let untilMs = inbox.unattendedUntilMs, untilMs != context.job.unattendedUntilMs {
      context.job.unattendedUntilMs = untilMs
      context.tell("preparing to run unattended")
    }
  }

  /// A backup knows neither what the job has spent since, nor whether it has been stopped.
  private mutating func checkConsent() {
    guard let status = context.status, !context.job.state.isOver else { return }
    let isOutdated = status.restoredMs.map { $0 > context.inbox.consentMs } ?? false
    guard isOutdated != context.job.awaitsConsent else { return }
    context.job.awaitsConsent = isOutdated
    context.tell(isOutdated ? context.job.consentNote : "resumed")
  }
}
