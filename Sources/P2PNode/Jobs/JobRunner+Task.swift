import Jobs
import NodeAPI

/// Starting a job's task on its machines, and following it there.
extension JobRunner {
  /// What one machine says, and whether all of its log is here.
  private typealias Answer = (rank: Int, phase: TaskPhase, isAll: Bool)

  /// How often a group may start again on the same machines. A task that kills its own container would never end.
  private static let maximumRestarts = 5

  /// One for each machine, by rank.
  var shells: [JobShell] {
    machine.members.enumerated().map { rank, member in
      // The node follows a lease into its extensions, and forgets it a week after its end.
      let lease = member.leases.suffix(2).first?.id.prefix(16) ?? ""
      return JobShell(folder: folder, job: job, machine: machine, rank: rank, host: LeaseDocument.hostPrefix + lease)
    }
  }

  func runTask() async throws -> Outcome {
    var lastVerdict: GroupVerdict?
    while true {
      do {
        let (phases, isAll) = try await look()
        let verdict = GroupVerdict(phases, hasStarted: machine.hasStarted == true)
        // One machine may have died just after it answered, and have taken the others' work with it.
        let isCertain = phases.count == 1 || verdict == lastVerdict
        lastVerdict = verdict
        switch verdict {
        case .notReady: throw JobError("the image is not there")
        case .noImage: return .ended(status: 125, rank: 0)
        case .noRsync:
          return .left(
            "neither the image nor the provider has rsync, which sends your files; choose an image that has it",
            isProblem: false)
        case .start(let ranks):
          if let size = tooSmallDisk(in: phases) {
            return .left("its disk has \(size / 1_000_000_000) GB", isProblem: false)
          }
          try await start(ranks, phases: phases)
          continue
        case .restart: try await restart()
        case .ended(let status, let rank) where isAll && isCertain:
          machine.hasRun = true
          return .ended(status: status, rank: rank)
        case .ended, .running:
          trouble = nil
          if job.state != .running { try running() }
          if !isAll { continue }
        }
      } catch let error as JobError {
        lastVerdict = nil
        guard machine.restarts ?? 0 <= Self.maximumRestarts else { throw error }
        trouble = (trouble?.since ?? .now, error.description)
      }
      try await Task.sleep(for: .milliseconds(500))
    }
  }

  /// The task may have ended while no runner was there to see it.
  func lastWord() async throws -> Outcome? {
    while machine.hasRun, let (phases, isAll) = try? await look() {
      guard isAll else { continue }
      guard case .ended(let status, let rank) = GroupVerdict(phases, hasStarted: true) else { return nil }
      return .ended(status: status, rank: rank)
    }
    return nil
  }

  /// Asks all machines at once, and adds what they have written to the job's log.
  ///
  /// - Returns: the phases by rank, and whether all of the logs is here.
  private func look() async throws -> (phases: [TaskPhase], isAll: Bool) {
    let answers = try await withThrowingTaskGroup(of: Answer.self) { group in
      for shell in shells { group.addTask { try await self.look(at: shell) } }
      var answers: [Answer] = []
      for try await answer in group { answers.append(answer) }
      return answers
    }
    return (answers.sorted { $0.rank < $1.rank }.map(\.phase), answers.allSatisfy(\.isAll))
  }

  private func look(at shell: JobShell) async throws -> Answer {
    let rank = shell.rank
    let offset = machine.members[rank].logBytes
    let (phase, log) = try await shell.look(logFrom: offset)
    guard offset == machine.members[rank].logBytes else { return (rank, phase, false) }

    let isFull = log.count >= JobShell.logBytes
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

  /// A file system keeps a part of the stated size for itself, so only an unstated disk is judged by what df says.
  private func tooSmallDisk(in phases: [TaskPhase]) -> Int64? {
    guard machine.hasStatedDisk != true else { return nil }
    for case .new(let size, _) in phases where size < machine.resources.diskBytes { return size }
    return nil
  }

  private func start(_ ranks: [Int], phases: [TaskPhase]) async throws {
    try tell("sending the files", .starting)
    // A long copy does not count as silence; one that keeps failing does.
    let before = trouble.take()
    do {
      var addresses: [String] = []
      for shell in shells { addresses.append(try await shell.address()) }
      // The tasks of a group wait for each other, so none starts until all have their files.
      for rank in ranks {
        guard case .new(_, let hasFiles) = phases[rank] else { continue }
        try await shells[rank].sendFiles(isFirstTime: !machine.hasRun || !hasFiles, addresses: addresses)
      }
      for rank in ranks { try await shells[rank].start() }
    } catch {
      trouble = before
      throw error
    }
    try running()
  }

  /// Gives all machines of a group new containers, which ``watchLeases()`` does for a new mark.
  private func restart() async throws {
    try tell("a container has restarted, so the task starts again on all machines", .starting)
    for shell in shells { try? await shell.fetch(showsProgress: true) }
    machine.restarts = (machine.restarts ?? 0) + 1
    machine.hasStarted = false
    for rank in machine.members.indices { machine.members[rank].logBytes = 0 }
    try folder.save(job)
    guard machine.restarts ?? 0 <= Self.maximumRestarts else {
      throw JobError(
        "its containers have restarted \(Self.maximumRestarts) times; the outputs so far are in \(job.results)")
    }
  }

  private func running() throws {
    machine.hasRun = true
    machine.hasStarted = true
    try tell("running" + machine.resources.ports.map { ", at 127.0.0.1:\($0)" }.joined(), .running)
  }
}
