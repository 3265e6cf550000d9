import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import Programs

/// The end of a job's time on a machine: stopping the task, fetching what it has left, and saying what has happened.
extension JobRunner {
  /// How often in a row a machine may fail to answer while its task is being stopped.
  private static let terminationAttempts = 3

  /// What became of the task in a lease that is over. It may have ended while this node was off.
  ///
  /// - Returns: nil if only this rank is finished, and the others still run.
  func outcome(afterEndOf lease: LeaseDocument, rank: Int) async throws -> MachineOutcome? {
    let unfinished = MachineOutcome(unfinishedIn: lease)
    guard machine.hasTask else { return unfinished }
    let (deadlineMs, isUnseen) = lease.waitForFiles(
      lastAnswerMs: observed.lastAnswerMs, patienceMs: job.task.patienceMs, now: try await now())

    while !isDueToStop() {
      do {
        let (phases, isAll) = try await look()
        guard isAll else { continue }
        switch GroupVerdict(phases, wasSuspended: false) {
        case .ended(let status, let failedRank)
        where status == 0 || lease.ending?.fault != .provider || phases.count == 1:
          return .ended(status: status, rank: failedRank)
        case .running where phases[rank] == .ended(status: 0): return nil
        default: return unfinished
        }
      } catch let error as JobError {
        try Task.checkCancellation()
        guard try await now() < deadlineMs else { break }
        if isUnseen {
          try await tell("waiting for the provider, who keeps the outputs until \(time(deadlineMs))")
        }
        observed.trouble = (.now, error.description)
        try await Task.sleep(for: .seconds(1))
      }
    }
    guard !isDueToStop() else { return .stopped }
    guard isUnseen else { return unfinished }
    return .failed("the provider no longer keeps the task's files, so its result is unknown. \(resumeAdvice)")
  }

  /// Stops what still runs, fetches the outputs, and tells the user.
  func conclude(_ outcome: MachineOutcome) async throws {
    let isMachineBroken = if case .left(_, .provider) = outcome { true } else { false }
    let isFinished = if case .ended = outcome { machine.members.count == 1 } else { false }
    if !isMachineBroken, !isFinished { try await terminate() }
    let fetchFailure = try await fetchAtLast(isPatient: !isMachineBroken && outcome != .stopped)
    for held in machine.members.flatMap({ $0.leases.suffix(8) }) {
      if let lease = try? await owner.call(API.lease, held.id) { machine.update(lease) }
    }

    let now = try await now()
    switch outcome {
    case .left(let why, let blame):
      if let fetchFailure { try log("could not download the latest outputs: \(fetchFailure)") }
      job.leaveMachine(because: why, blaming: blame, now: now)
      try tell("leaving the machine: \(why)")
    case .ended(let status, let rank):
      let advice = status == 0 ? nil : await advice(on: rank, now: now).advice(forStatus: status)
      let place = status != 0 && machine.members.count > 1 ? " on rank \(rank)" : ""
      let imageAdvice = status == FailureAdvice.noImageStatus && !machine.hasRun ? "Check the image's name." : nil
      try await finish(
        "ended with status \(status)\(place)", status == 0 ? .succeeded : .failed, status: status,
        advice: imageAdvice ?? advice, fetchFailure: fetchFailure)
    case .lost(let loss, let rank):
      let what = loss == .killed ? "the task was killed" : "the task's container was restarted"
      try await finish(
        what + (machine.members.count > 1 ? " on rank \(rank)" : ""), .failed, status: FailureAdvice.lostStatus,
        advice: await advice(on: rank, now: now).advice(for: loss), fetchFailure: fetchFailure)
    case .failed(let why):
      if let fetchFailure { try log("could not download the latest outputs: \(fetchFailure)") }
      machine.leftMs = now
      try tell(why, .failed)
    case .stopped:
      try await finish("stopped", .stopped, status: nil, advice: nil, fetchFailure: fetchFailure)
    }
  }

  /// Sends SIGTERM, and follows the log until the task has ended or its grace period is over. One lost connection must not
  /// cut a checkpoint short.
  private func terminate() async throws {
    guard machine.hasTask else { return }
    observed.isTerminating = true
    let deadline = SuspendingClock.now + .milliseconds(job.task.graceMs) + .seconds(5)
    var hasAnnounced = false
    var failures = 0
    while SuspendingClock.now < deadline {
      let phases: [TaskPhase]
      let isAll: Bool
      do {
        (phases, isAll) = try await look()
        failures = 0
      } catch {
        try Task.checkCancellation()
        failures += 1
        guard failures < Self.terminationAttempts else { return try log("could not see the task exit: \(error)") }
        try await Task.sleep(for: .seconds(1))
        continue
      }
      guard phases.contains(.running) || !isAll else { return }
      if !hasAnnounced, phases.contains(.running) {
        try log("sending SIGTERM; the task has \(DurationText.format(milliseconds: job.task.graceMs)) to exit")
        hasAnnounced = true
      }
    }
  }

  /// `/workspace` can be read after the end of a lease too.
  ///
  /// - Returns: why the outputs have not arrived.
  private func fetchAtLast(isPatient: Bool) async throws -> JobError? {
    guard machine.hasRun else { return nil }
    let deadline = SuspendingClock.now + .milliseconds(isPatient ? job.task.patienceMs : 0)
    while true {
      do {
        try await fetchOutputs(isLast: true)
        return nil
      } catch let error as JobError {
        // While the node is off nothing can be fetched, and that must not end the job.
        _ = try await now()
        guard SuspendingClock.now < deadline, !isStopRequested else { return error }
        try await Task.sleep(for: .seconds(2))
      }
    }
  }

  private func advice(on rank: Int, now: Int64) async -> FailureAdvice {
    var lease: LeaseDocument?
    if let id = machine.members[rank].lease(at: now)?.id {
      // Asking for the load makes the node refresh what it knows of killed programs.
      _ = try? await owner.call(API.leaseLoad, id)
      lease = try? await owner.call(API.lease, id)
    }
    if lease?.outOfMemoryKills == machine.inheritance?.outOfMemoryKills { lease?.outOfMemoryKills = nil }
    return FailureAdvice(image: machine.resources.image, lease: lease, isDiskFull: machine.isDiskFull == true)
  }

  /// Ends the job with a line that has its cost and its outputs.
  private func finish(_ what: String, _ state: Job.State, status: Int32?, advice: String?, fetchFailure: JobError?)
    async throws
  {
    let now = try await now()
    var sentences: [String] = []
    var keptUntilMs: Int64?
    if let fetchFailure {
      sentences.append(
        "Some outputs could not be downloaded: \(fetchFailure). Copy the rest from \(hosts) within an hour.")
      if job.task.buckets?.isEmpty == false { sentences.append("Files for buckets are kept in \(job.outbox).") }
    } else {
      try Program.remove(job.outbox)
      if state == .succeeded, let missing = missingOutputs { sentences.append(missing) }
      openJobs.refresh()
      let isAwaited = openJobs.queue.awaitsMachine(of: job)
      if machine.hasRun, let notice = await strayFileNotice() {
        sentences.append(notice)
        if isAwaited || job.sweep != nil { sentences.append(await preserveStrayFiles()) }
      }
      if machine.members.allSatisfy({ $0.leases.last?.ending == nil }) {
        let slotMs = try await client.call(API.network).slotMs
        keptUntilMs = job.keepingEndMs(after: state, isAwaited: isAwaited, now: now, slotMs: slotMs)
      }
    }
    if let keptUntilMs {
      let verb = machine.members.count == 1 ? "is" : "are"
      try await log(
        "\(hosts) \(verb) kept until \(time(keptUntilMs)) for a shell or your next launch. "
          + "To release it: p2pnode job \(job.id) stop")
    }
    machine.leftMs = now
    machine.keptUntilMs = keptUntilMs
    job.status = fetchFailure != nil && status == 0 ? nil : status

    let cost = "\(state == .stopped ? "after" : "for") \(money(job.spentMicros))"
    let summary = "\(what) \(cost)" + (job.hasResults ? "; outputs: \(job.results)" : "")
    let note = ([summary + (advice == nil && sentences.isEmpty ? "" : ".")] + [advice].compactMap { $0 } + sentences)
    try tell(note.joined(separator: " "), fetchFailure != nil && state == .succeeded ? .failed : state)
  }

  /// What to say about a task that has succeeded without a result; nil if it has one.
  private var missingOutputs: String? {
    let writesToBucket = job.task.buckets?.contains(where: \.isWritable) == true
    guard !job.hasResults, !writesToBucket, !job.task.run.isEmpty else { return nil }
    return "It wrote nothing to \(job.task.outputs.joined(separator: " or ")), so there are no outputs."
  }

  /// What to say about files that the task has written and that are not downloaded; nil if there are none.
  func strayFileNotice() async -> String? {
    guard let names = try? await shells[0].strayFiles(), !names.isEmpty else { return nil }
    return "It wrote files that are not downloaded, such as \(names.joined(separator: ", ")). Copy them from "
      + "\(machine.leases.first?.host ?? hosts):/workspace within an hour of the lease's end, and use --outputs next time."
  }

  /// The next job starts with an empty working directory.
  ///
  /// - Returns: a sentence that says where the files are.
  private func preserveStrayFiles() async -> String {
    let shell = shells[0]
    let loss = "The next job on this machine deletes them"
    guard machine.isDiskFull != true else { return "\(loss), because the disk is full." }
    do {
      try await shell.run(shell.scripts.preserveStrayFiles(outputs: job.task.outputs))
      return "They are kept in \(shell.places.strayFiles(ofJob: job.id))."
    } catch {
      return "\(loss), because they could not be set aside: \(error)."
    }
  }
}
