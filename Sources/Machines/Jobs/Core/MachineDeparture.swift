import Market
import NodeAPI
import Running

/// The end of a job's time on a machine: stopping the task, and fetching what it has left.
struct MachineDeparture: Sendable {
  /// In this order. The deadlines are in active time.
  private enum Stage {
    case terminating(deadlineMs: ActiveTime)
    case fetching(deadlineMs: ActiveTime)
    case listingStrayFiles
    case preservingStrayFiles
    case concluding
  }

  /// How often in a row a machine may fail to answer while its task is being stopped. One lost connection must not cut a
  /// checkpoint short.
  private static let terminationAttempts = 3
  private static let terminationMarginMs: TimeSpan = 5000
  private static let fetchRetryMs: TimeSpan = 2000
  private static let billedFetchMs: TimeSpan = 30_000

  private var stage = Stage.concluding
  private var conclusion: MachineConclusion
  private var failedLooks = 0
  private var hasAnnouncedSignal = false
  private var hasExplainedPath = false
  private var hasStoppedPaying: Bool = false
  /// The new files that did not fit into the last download.
  private var remainder: [String] = []
  private var nextFetchMs: ActiveTime = .zero
  private var fetchStartMs: ActiveTime = .zero
  /// Until when a download is tried again that the job's own end of the lease has broken.
  private var retryEndMs: ActiveTime?

  init(_ outcome: MachineOutcome, _ context: JobContext) {
    conclusion = MachineConclusion(outcome: outcome)
    let hasExited = if case .ended = outcome { context.machine.members.count == 1 } else { false }
    if context.machine.hasTask, !isMachineBroken, !hasExited, !context.machine.areFilesGone {
      stage = .terminating(deadlineMs: context.activeMs + context.job.task.graceMs + Self.terminationMarginMs)
    } else {
      beginFetch(context)
    }
  }

  private var isMachineBroken: Bool { if case .left(_, .provider) = conclusion.outcome { true } else { false } }

  mutating func advance(_ contact: inout MachineContact, _ context: inout JobContext) throws {
    switch stage {
    case .terminating(let deadlineMs):
      guard try hasTerminated(&contact, &context) || context.activeMs >= deadlineMs else { return }
      context.work.cancelAllButConnections()
      beginFetch(context)
    case .fetching(let deadlineMs):
      guard try hasFetched(by: deadlineMs, &context) else { return }
      stage = conclusion.summarizesTask && conclusion.fetchFailure == nil ? .listingStrayFiles : .concluding
      if !conclusion.summarizesTask, let notice = OutputSync.strayFileNotice(remainder, context) {
        context.log(notice)
      }
    case .listingStrayFiles:
      guard let result = context.run(.listStrayFiles) else { return }
      stage = .concluding
      guard let notice = OutputSync.strayFileNotice(remainder + result.strayFiles, context) else { break }
      conclusion.remarks.append(notice)
      // The next job starts with an empty working directory.
      let isAwaited = try context.calls.otherJobs().queue.awaitsMachine(of: context.job)
      if isAwaited || context.job.sweep != nil { stage = .preservingStrayFiles }
    case .preservingStrayFiles:
      guard let remark = preserveStrayFiles(&context) else { return }
      conclusion.remarks.append(remark)
      stage = .concluding
    case .concluding:
      return try conclusion.record(&context)
    }
    try advance(&contact, &context)
  }

  /// Sends SIGTERM, and follows the log until the task has ended.
  private mutating func hasTerminated(_ contact: inout MachineContact, _ context: inout JobContext) throws -> Bool {
    switch contact.look(signalInSeconds: 0, &context) {
    case nil: return false
    case .failure(let failure)?:
      try context.calls.make(.status)
      failedLooks += 1
      contact.pauseLooking(for: JobContext.busyPollMs, context)
      guard failedLooks >= Self.terminationAttempts else { return false }
      context.log("could not see the task exit: \(failure)")
      return true
    case .success(let look)?:
      failedLooks = 0
      guard look.phases.contains(.running) else { return look.isComplete }
      let grace = DurationText.format(context.job.task.graceMs)
      if !exchange(&hasAnnouncedSignal, with: true) { context.log("sending SIGTERM; the task has \(grace) to exit") }
      return false
    }
  }

  private mutating func beginFetch(_ context: JobContext) {
    fetchStartMs = context.activeMs
    let triesOnce = isMachineBroken || context.machine.areFilesGone || conclusion.outcome == .stopped
    let retryMs = triesOnce ? 0 : context.job.task.patienceMs
    stage = context.machine.hasRun ? .fetching(deadlineMs: context.activeMs + retryMs) : .concluding
  }

  /// `/workspace` can be read after the end of a lease too.
  private mutating func hasFetched(by deadlineMs: ActiveTime, _ context: inout JobContext) throws -> Bool {
    try stopPayingForLongFetch(&context)
    guard context.activeMs >= nextFetchMs, let result = context.run(.fetch(isLast: true)) else { return false }
    conclusion.fetchFailure = result.failure
    remainder = result.strayFiles
    guard let failure = result.failure else { return true }
    // While the node is off nothing can be fetched, and that must not end the job.
    try context.calls.make(.status)
    try respondToPath(isRetrying: context.activeMs < deadlineMs, &context)
    if failure.isRentersFault, context.activeMs < deadlineMs { try waitForUser(after: failure, &context) }
    nextFetchMs = context.activeMs + Self.fetchRetryMs
    if let retryEndMs { return context.activeMs >= retryEndMs }
    return context.activeMs >= deadlineMs || context.inbox.isStopRequested
  }

  /// A stop is not billed for as long as the renter's line takes. The end breaks the download, which then continues from
  /// the kept files. A cluster would not spare those for its next renter.
  private mutating func stopPayingForLongFetch(_ context: inout JobContext) throws {
    guard conclusion.outcome == .stopped, !hasStoppedPaying, context.activeMs >= fetchStartMs + Self.billedFetchMs,
      context.machine.isBilledByUse, context.machine.leases.last?.terms?.pauseRestarts != true
    else { return }
    try endLeases(saying: "and downloading the rest from the provider's kept files", &context)
    retryEndMs = context.activeMs + context.job.task.patienceMs
  }

  private mutating func endLeases(saying remark: String, _ context: inout JobContext) throws {
    for held in context.presentLeases where try context.calls.succeeds(.end(lease: held.id)) {
      context.log("ended lease \(IdentifierPrefix.short(held.id)), \(remark)")
    }
    hasStoppedPaying = true
  }

  /// Only the user can make room for the outputs. The leases need not be paid for meanwhile.
  private mutating func waitForUser(after failure: WorkFailure, _ context: inout JobContext) throws {
    OutputSync.report(failure, &context)
    if !hasStoppedPaying { try endLeases(saying: "and still trying to fetch the outputs", &context) }
  }

  /// A relay that refuses transfers keeps a reserve for leases that have ended, and the task no longer needs these.
  private mutating func respondToPath(isRetrying: Bool, _ context: inout JobContext) throws {
    guard !hasExplainedPath, let first = context.presentLeases.first,
      let path = try context.calls.knownLease(first.id)?.path, let problem = path.problem
    else { return }
    hasExplainedPath = true
    context.tell(problem)
    guard path.kind == .relayed, isRetrying else { return }
    for held in context.presentLeases where try context.calls.succeeds(.end(lease: held.id)) {
      context.log("ended lease \(IdentifierPrefix.short(held.id)) to fetch the outputs from the relay's reserve")
    }
  }

  /// - Returns: a sentence that says where the files are, once that is known.
  private func preserveStrayFiles(_ context: inout JobContext) -> String? {
    let loss = "The next job on this machine deletes them"
    guard !context.machine.isDiskFull else { return "\(loss), because the disk is full." }
    guard let result = context.run(.preserveStrayFiles) else { return nil }
    if let failure = result.failure { return "\(loss), because they could not be set aside: \(failure)." }
    return "They are kept in \(context.places.strayFiles(ofJob: context.job.id))."
  }
}
