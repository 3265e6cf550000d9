import Market

/// Starts a job's task on its machines, follows it there, and starts it again if the provider has interrupted it.
struct TaskControl: Sendable {
  private enum Stage: Equatable {
    case looking
    /// The tasks of a group wait for each other, so none starts until all have their files.
    case uploading(ranks: [Int], fresh: [Int])
    case starting(ranks: [Int])
    case savingBeforeRestart
  }

  /// How often a task may start again on the same machines.
  private static let maximumRestarts = 5

  private var stage = Stage.looking
  private var lastVerdict: GroupVerdict?

  var isStarting: Bool { stage != .looking }

  /// - Returns: nil while the job stays on the machine.
  mutating func advance(
    _ leases: inout LeaseWatch, _ contact: inout MachineContact, _ context: inout JobContext
  ) throws -> MachineOutcome? {
    do {
      if stage == .looking, let look = contact.look(signalInSeconds: leases.signalInSeconds(context), &context) {
        if let outcome = try act(on: look.get(), leases, &contact, &context) { return outcome }
      }
      try continueStart(&leases, &contact, &context)
    } catch let failure as WorkFailure {
      if failure.isRentersFault { return .failed(failure.description) }
      stage = .looking
      lastVerdict = nil
      contact.noteTrouble(failure.description, context)
      contact.pauseLooking(for: JobCore.tickMs, context)
    }
    return nil
  }

  private mutating func act(
    on look: MachineContact.Look, _ leases: LeaseWatch, _ contact: inout MachineContact, _ context: inout JobContext
  ) throws(WorkFailure) -> MachineOutcome? {
    let verdict = GroupVerdict(look.phases, wasSuspended: context.machine.wasSuspended)
    // One machine may have died just after it answered, and have taken the others' work with it.
    let isCertain = look.isComplete && (look.phases.count == 1 || verdict == lastVerdict)
    lastVerdict = verdict

    switch verdict {
    case .notReady: throw WorkFailure("the image is not ready")
    case .noImage: return .ended(status: FailureAdvice.noImageStatus, rank: 0)
    case .noRsync:
      return .left(
        "uploading your files needs rsync, but neither the image nor the provider has it; choose an image with rsync",
        .nobody)
    case .start(let ranks): return beginStart(of: ranks, look.phases, &context)
    case .restart: return restart(because: "the provider has restarted a machine", &context)
    case .ended(let status, let rank) where isCertain:
      context.machine.hasRun = true
      return .ended(status: status, rank: rank)
    case .lost(let loss, let rank) where isCertain: return .lost(loss, rank: rank)
    case .running, .interrupted, .ended, .lost: break
    }
    contact.excuseSilence()
    if isCertain { contact.pauseLooking(for: context.job.lifeCycle.lookPauseMs, context) }
    // A look can still get through after the lease has been paused.
    if verdict == .running, context.job.state != .running, !leases.isPaused { noteRunning(&context) }
    return verdict == .interrupted && isCertain ? continueAfterInterruption(leases, &context) : nil
  }

  // MARK: Starting

  private mutating func beginStart(of ranks: [Int], _ phases: [TaskPhase], _ context: inout JobContext)
    -> MachineOutcome?
  {
    let machine = context.machine
    var fresh: [Int] = []
    for case (let rank, .new(let diskBytes, let hasFiles)) in phases.enumerated() {
      // A file system keeps a part of the stated size for itself, so only an unstated disk is judged by what df says.
      guard machine.hasStatedDisk == true || diskBytes >= machine.resources.diskBytes else {
        return .left("its disk has only \(diskBytes / 1_000_000_000) GB", .nobody)
      }
      if !machine.hasRun || !hasFiles { fresh.append(rank) }
    }
    context.tell("uploading your files", .starting)
    stage = .uploading(ranks: ranks, fresh: fresh)
    return nil
  }

  private mutating func continueStart(
    _ leases: inout LeaseWatch, _ contact: inout MachineContact, _ context: inout JobContext
  ) throws {
    switch stage {
    case .looking: return
    case .uploading(let ranks, let fresh):
      guard let result = context.run(.upload(ranks: ranks, fresh: fresh)) else { return }
      if let failure = result.failure { throw failure }
      if context.job.isReadyToRunUnattended(now: context.timeMs) { try leases.authorize(&context) }
      stage = .starting(ranks: ranks)
    case .starting(ranks: []):
      stage = .looking
      contact.excuseSilence()
      noteRunning(&context)
    case .starting(let ranks):
      let work = MachineWork.start(rank: ranks[0], signalInSeconds: leases.signalInSeconds(context))
      guard let result = context.run(work) else { return }
      if let failure = result.failure { throw failure }
      if case .started(let start) = result { context.machine.members[ranks[0]].start = start }
      stage = .starting(ranks: Array(ranks.dropFirst()))
    case .savingBeforeRestart:
      guard let result = context.run(.fetch(isLast: true)) else { return }
      if let failure = result.failure { context.log("could not download the latest outputs: \(failure)") }
      context.machine.beginNextAttempt()
      contact.excuseSilence()
      stage = .looking
    }
    try continueStart(&leases, &contact, &context)
  }

  private func noteRunning(_ context: inout JobContext) {
    context.machine.hasRun = true
    context.machine.hasStarted = true
    context.machine.startedMs = context.machine.startedMs ?? context.timeMs
    let addresses = context.machine.resources.forwards.map { ", at 127.0.0.1:\($0.local)" }
    context.tell("running" + addresses.joined(), .running)
  }

  // MARK: Starting again

  /// The task has got SIGTERM at its deadline. More time may have been bought since, or a pause may have been averted.
  private mutating func continueAfterInterruption(_ leases: LeaseWatch, _ context: inout JobContext) -> MachineOutcome?
  {
    guard context.machine.interruptionMs == nil else { return .interrupted }
    let graceMs = context.job.task.graceMs
    guard context.job.signalMs(forEndAt: context.machine.endMs) > context.timeMs + graceMs else { return .timeOver }
    guard leases.signalInSeconds(context) > graceMs.seconds else { return nil }
    return restart(because: "the lease can continue", &context)
  }

  /// - Returns: an outcome if the task has been started too often.
  private mutating func restart(because reason: String, _ context: inout JobContext) -> MachineOutcome? {
    let restarts = context.machine.restarts ?? 0
    guard restarts < Self.maximumRestarts else {
      return .left("the task has restarted \(Self.maximumRestarts) times on it", .nobody)
    }
    context.tell("\(reason), so the task restarts from its outputs", .starting)
    context.work.cancelAllButConnections()
    stage = .savingBeforeRestart
    return nil
  }
}
