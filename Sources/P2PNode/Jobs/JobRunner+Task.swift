import Jobs
import NodeAPI
import NodeClient

/// Starting a job's task on its machines, and following it there.
extension JobRunner {
  /// What the machines say, by rank, and whether all of their logs is here.
  typealias Answers = (phases: [TaskPhase], isAll: Bool)
  private typealias Answer = (rank: Int, phase: TaskPhase, isAll: Bool)

  /// What the line begins with that tells the user that it is safe to leave.
  static let unattendedNote = "the job can run without your node until"
  /// How often a task may start again on the same machines.
  private static let maximumRestarts = 5
  /// For how long after its end the node certainly knows a lease, in milliseconds.
  private static let leaseMemoryMs: Int64 = 156 * 3_600_000

  /// One for each machine, by rank.
  var shells: [JobShell] {
    let now = CommandInterpreter.systemClock().milliseconds
    return machine.members.enumerated().map { rank, member in
      // The node follows a lease into its extensions.
      let lease = member.lease(at: now - Self.leaseMemoryMs)?.id.prefix(16) ?? ""
      let host = observed.connectedHosts[rank] ?? LeaseDocument.hostPrefix + lease
      return JobShell(folder: folder, job: job, machine: machine, rank: rank, host: host)
    }
  }

  func runTask() async throws -> MachineOutcome {
    var lastVerdict: GroupVerdict?
    while true {
      do {
        let endMs = machine.endMs
        let (phases, isAll) = try await look()
        let verdict = GroupVerdict(phases, wasSuspended: machine.wasSuspended == true)
        // One machine may have died just after it answered, and have taken the others' work with it.
        let isCertain = isAll && (phases.count == 1 || verdict == lastVerdict)
        lastVerdict = verdict
        if let outcome = try await act(on: verdict, phases, isCertain: isCertain) { return outcome }
        if verdict == .running { try await announceUnattended(until: endMs) }
        if !isAll || verdict == .running { continue }
      } catch let error as JobError {
        try Task.checkCancellation()
        if error.isRentersFault { return .failed(error.description) }
        lastVerdict = nil
        observed.trouble = (observed.trouble?.since ?? .now, error.description)
      }
      try await Task.sleep(for: .milliseconds(250))
    }
  }

  /// - Returns: nil while the job stays on the machine.
  private func act(on verdict: GroupVerdict, _ phases: [TaskPhase], isCertain: Bool) async throws -> MachineOutcome? {
    switch verdict {
    case .notReady: throw JobError("the image is not ready")
    case .noImage: return .ended(status: FailureAdvice.noImageStatus, rank: 0)
    case .noRsync:
      return .left(
        "uploading your files needs rsync, but neither the image nor the provider has it; choose an image with rsync",
        .nobody)
    case .start(let ranks):
      if let size = tooSmallDisk(in: phases) { return .left("its disk has only \(size / 1_000_000_000) GB", .nobody) }
      try await start(ranks, phases: phases)
    case .running:
      observed.trouble = nil
      if job.state != .running { try await noteRunning() }
      // The look itself waits only while the log is silent, which a server's never is.
      if isCertain { try await Task.sleep(for: job.replica == nil ? .milliseconds(250) : .seconds(2)) }
    case .restart:
      return try await restart(because: "the provider has restarted a machine")
    case .interrupted where isCertain:
      return try await continueAfterInterruption()
    case .ended(let status, let rank) where isCertain:
      machine.hasRun = true
      return .ended(status: status, rank: rank)
    case .lost(let loss, let rank) where isCertain:
      return .lost(loss, rank: rank)
    case .interrupted, .ended, .lost:
      observed.trouble = nil
    }
    return nil
  }

  // MARK: Looking

  /// In how many seconds the task gets SIGTERM.
  private func signalInSeconds(now: Int64) -> Int64 {
    guard !observed.isTerminating else { return 0 }
    let endMs = min(machine.endMs, observed.fatalPauseMs ?? .max)
    return max(0, (job.signalMs(forEndAt: endMs) - now) / 1000)
  }

  /// Asks all machines at once, gives them the present deadline, and adds what they have written to the job's log.
  func look() async throws -> Answers {
    let now = try await now()
    let seconds = signalInSeconds(now: now)
    let results = await withThrowingTaskGroup(of: Answer.self) { group in
      for shell in shells { group.addTask { try await self.look(at: shell, signalInSeconds: seconds) } }
      // One machine that fails must not cut off the logs of the others.
      var results: [Result<Answer, any Error>] = []
      while let result = await group.nextResult() { results.append(result) }
      return results
    }
    let answers = try results.map { try $0.get() }
    observed.lastAnswerMs = now
    return (answers.sorted { $0.rank < $1.rank }.map(\.phase), answers.allSatisfy(\.isAll))
  }

  private func look(at shell: JobShell, signalInSeconds: Int64) async throws -> Answer {
    let rank = shell.rank
    let offset = machine.members[rank].logBytes
    let (report, log) = try await shell.look(logFrom: offset, signalInSeconds: signalInSeconds)
    let phase = report.phase(start: shell.machine.members[rank].start)
    guard offset == machine.members[rank].logBytes else { return (rank, phase, false) }
    if phase != .running, report.isDiskFull { machine.isDiskFull = true }
    if report.isDraining { try noteDrainNotice() }

    let isFull = log.count >= MachineScripts.logBytes
    let (text, byteCount) =
      machine.members.count == 1
      ? (Array(log), log.count) : RankLog.lines(of: log, rank: rank, takesAll: isFull || phase != .running)
    if byteCount > 0 {
      try folder.append(toLog: text)
      machine.members[rank].logBytes += byteCount
      try folder.save(job)
    }
    return (rank, phase, !isFull)
  }

  // MARK: Starting

  /// A file system keeps a part of the stated size for itself, so only an unstated disk is judged by what df says.
  private func tooSmallDisk(in phases: [TaskPhase]) -> Int64? {
    guard machine.hasStatedDisk != true else { return nil }
    for case .new(let size, _) in phases where size < machine.resources.diskBytes { return size }
    return nil
  }

  private func start(_ ranks: [Int], phases: [TaskPhase]) async throws {
    try tell("uploading your files", .starting)
    // A long copy does not count as silence; one that keeps failing does.
    let before = observed.trouble.take()
    do {
      var peers: [MachineGroup.Peer] = []
      for shell in shells where shell.isInGroup { peers.append(try await shell.peer()) }
      // The tasks of a group wait for each other, so none starts until all have their files.
      for rank in ranks {
        guard case .new(_, let hasFiles) = phases[rank] else { continue }
        try await shells[rank].sendFiles(isFirstTime: !machine.hasRun || !hasFiles, peers: peers)
      }
      let now = try await now()
      if job.isReadyToRunUnattended(now: now) {
        for lease in machine.members.compactMap({ $0.lease(at: now) }) {
          try await setUp(client.call(API.lease, lease.id), isUnattended: true)
        }
      }
      for rank in ranks {
        let start = try await shells[rank].start(signalInSeconds: signalInSeconds(now: now))
        machine.members[rank].start = start
      }
    } catch {
      observed.trouble = before
      throw error
    }
    try await noteRunning()
  }

  private func noteRunning() async throws {
    machine.hasRun = true
    machine.hasStarted = true
    let now = try await now()
    machine.startedMs = machine.startedMs ?? now
    try tell("running" + machine.resources.forwards.map { ", at 127.0.0.1:\($0.local)" }.joined(), .running)
  }

  /// Says for how long the job no longer needs this node, once the machine has been given that deadline.
  private func announceUnattended(until endMs: Int64) async throws {
    let newsFromMs = observed.announcedEndMs.map { $0 + machine.stepMs } ?? 0
    guard endMs == machine.endMs, endMs > newsFromMs else { return }
    let now = try await now()
    let isBuying = job.missingMs(now: now) > 0 && observed.nextPurchaseAheadMs == nil
    guard job.isReadyToRunUnattended(now: now), !isBuying, let lease = machine.members[0].lease(at: now),
      try await client.call(API.lease, lease.id).setup?.unattended == true
    else { return }
    let account = try await owner.call(API.account, lease.counterparty).account
    let coveredEndMs = min(endMs, job.coveredEndMs(by: account))
    let untilMs = min(coveredEndMs, job.signalMs(forEndAt: endMs))
    guard coveredEndMs > newsFromMs, untilMs > now else { return }

    let isFirst = observed.announcedEndMs == nil
    observed.announcedEndMs = coveredEndMs
    // A job that lives from step to step says so only once.
    guard isFirst || untilMs - now > 2 * machine.stepMs else { return }
    let isShort = job.missingMs(now: now) > 0 || coveredEndMs < endMs
    let reason = isShort ? "; more time is not available, or would exceed your budget or credit" : ""
    try await tell("\(Self.unattendedNote) \(time(untilMs))\(reason)")
  }

  // MARK: Starting again

  /// The task has got SIGTERM at its deadline. More time may have been bought since, or a pause may have been averted.
  private func continueAfterInterruption() async throws -> MachineOutcome? {
    observed.trouble = nil
    let now = try await now()
    guard job.signalMs(forEndAt: machine.endMs) - now > job.task.graceMs else { return .timeOver }
    guard signalInSeconds(now: now) > job.task.graceMs / 1000 else { return nil }
    return try await restart(because: "the lease can continue")
  }

  /// - Returns: an outcome if the task has been started too often.
  private func restart(because reason: String) async throws -> MachineOutcome? {
    guard machine.restarts ?? 0 < Self.maximumRestarts else {
      return .left("the task has restarted \(Self.maximumRestarts) times on it", .nobody)
    }
    try tell("\(reason), so the task restarts from its outputs", .starting)
    do { try await fetchOutputs(isLast: true) } catch let error as JobError {
      try log("could not download the latest outputs: \(error)")
    }
    machine.beginNextAttempt()
    try folder.save(job)
    return nil
  }
}
