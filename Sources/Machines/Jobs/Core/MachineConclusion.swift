import Market
import NodeAPI
import Purchasing

/// Records how a job's time on a machine has ended, and tells the user.
struct MachineConclusion: Sendable {
  /// Earlier leases have their final bills by now.
  private static let refreshedLeases = 8

  let outcome: MachineOutcome
  /// Why the last outputs have not arrived.
  var fetchFailure: WorkFailure?
  /// Sentences about the files that stay on the machine.
  var remarks: [String] = []

  /// Whether the job ends with a line that has its cost and its outputs.
  var summarizesTask: Bool {
    switch outcome {
    case .ended, .lost, .stopped: true
    case .left, .failed: false
    }
  }

  private var reason: JobDocument.Reason? {
    switch outcome {
    case .ended(0, _), .stopped: fetchFailure == nil ? nil : .outputsMissing
    case .ended: .taskFailed
    case .lost: .taskLost
    case .left, .failed: nil
    }
  }

  func record(_ context: inout JobContext) throws {
    // This makes the node refresh a lease, so it comes before the leases are read.
    let advice = try advice(context)
    for held in context.machine.members.flatMap({ $0.leases.suffix(Self.refreshedLeases) }) {
      if let lease = try context.calls.knownLease(held.id) { context.machine.update(lease) }
    }
    if let fetchFailure, !summarizesTask { context.log("could not download the latest outputs: \(fetchFailure)") }
    if context.machine.hasRun { context.job.missingOutputs = fetchFailure?.description }
    let isGroup = context.machine.members.count > 1

    switch outcome {
    case .left(let reason, let blame):
      context.job.leaveMachine(because: reason, blaming: blame, now: context.timeMs)
      context.tell("leaving the machine: \(reason)")
    case .failed(let reason):
      context.machine.leftMs = context.timeMs
      context.tell(reason, .failed)
    case .ended(0, _):
      context.job.status = fetchFailure == nil ? 0 : nil
      try finish("ended with status 0", .succeeded, advice: nil, &context)
    case .ended(let status, let rank):
      context.job.status = status
      try finish("ended with status \(status)" + (isGroup ? " on rank \(rank)" : ""), .failed, advice: advice, &context)
    case .lost(let loss, let rank):
      let what = loss == .killed ? "the task was killed" : "the task's container was restarted"
      context.job.status = FailureAdvice.lostStatus
      try finish(what + (isGroup ? " on rank \(rank)" : ""), .failed, advice: advice, &context)
    case .stopped:
      try finish("stopped", .stopped, advice: nil, &context)
    }
  }

  private func advice(_ context: JobContext) throws -> String? {
    switch outcome {
    case .ended(0, _), .left, .failed, .stopped: nil
    case .ended(FailureAdvice.noImageStatus, _) where !context.machine.hasRun: "Check the image's name."
    case .ended(let status, let rank):
      try failureAdvice(on: rank, context).advice(forStatus: status) ?? checkpointAdvice(context)
    case .lost(let loss, let rank): try failureAdvice(on: rank, context).advice(for: loss)
    }
  }

  private func checkpointAdvice(_ context: JobContext) -> String? {
    let hasMoved = context.job.machines.dropLast().contains(where: \.hasRun)
    guard hasMoved, let startedMs = context.machine.startedMs, context.timeMs - startedMs < Placement.lostMs else {
      return nil
    }
    return "It failed soon after a move. If its newest checkpoint is incomplete, delete that from the outputs. "
      + "\(context.resumeAdvice)."
  }

  private func failureAdvice(on rank: Int, _ context: JobContext) throws -> FailureAdvice {
    let machine = context.machine
    var lease: LeaseDocument?
    if let id = machine.members[rank].lease(at: context.timeMs)?.id {
      _ = try context.calls.succeeds(.load(lease: id))
      lease = try context.calls.knownLease(id)
    }
    if lease?.outOfMemoryKills == machine.inheritance?.outOfMemoryKills { lease?.outOfMemoryKills = nil }
    return FailureAdvice(image: machine.resources.image, lease: lease, isDiskFull: machine.isDiskFull)
  }

  /// Notes in the job how the user can still get the outputs that it could not fetch, for a reader at any later time.
  ///
  /// - Returns: the same advice for a reader now.
  private func noteMissingOutputs(after failure: WorkFailure, _ context: inout JobContext) throws -> String {
    let held = context.machine.members.first?.lease(at: context.timeMs)
    let lease = try held.flatMap { try context.calls.knownLease($0.id) }
    let remainingMs = lease?.fetchEndMs.map { max(0, $0 - context.timeMs) }
    let deadline = remainingMs.map { "within \(DurationText.brief($0))" } ?? "within an hour"
    let copy = "Copy them from \(context.places.workdir) on \(context.hosts)"
    let end = context.time(context.timeMs + (remainingMs ?? .hour))
    // When the path fails, rsync sees only a closed connection.
    let cause = lease?.path?.reason ?? failure.description
    context.job.missingOutputs = "\(cause). The job has ended and no longer tries. \(copy) before \(end)."
    return "The latest outputs could not be downloaded: \(cause). \(copy) \(deadline)."
  }

  private func finish(_ what: String, _ state: Job.State, advice: String?, _ context: inout JobContext) throws {
    let task = context.job.task
    let hasResults = try context.calls.flag(.hasResults)
    var sentences = advice.map { [$0] } ?? []
    if let fetchFailure {
      sentences.append(try noteMissingOutputs(after: fetchFailure, &context))
      if task.buckets?.isEmpty == false { sentences.append("Files for buckets are kept in \(context.job.outbox).") }
    } else {
      if try !context.calls.succeeds(.emptyOutbox) { sentences.append("You can delete \(context.job.outbox).") }
      let writesToBucket = task.buckets?.contains(where: \.isWritable) == true
      if state == .succeeded, !hasResults, !writesToBucket, !task.run.isEmpty {
        let places = task.fetchesNewFiles ? "its working directory" : task.outputs.joined(separator: " or ")
        if remarks.isEmpty { sentences.append("It wrote nothing to \(places), so there are no outputs.") }
      }
      sentences += remarks
      try keepMachine(after: state, &context)
    }
    context.machine.leftMs = context.timeMs

    let cost = "\(state == .stopped ? "after" : "for") \(context.money(context.job.spentMicros))"
    let summary = "\(what) \(cost)" + (hasResults ? "; outputs: \(context.job.results)" : "")
    let note = sentences.isEmpty ? summary : "\(summary). \(sentences.joined(separator: " "))"
    context.tell(note, fetchFailure != nil && state == .succeeded ? .failed : state, because: reason)
  }

  private func keepMachine(after state: Job.State, _ context: inout JobContext) throws {
    let job = context.job
    let members = context.machine.members
    let leases = context.machine.allLeases.filter { context.timeMs < $0.endMs }
    let isAwaited = try context.calls.otherJobs().queue.awaitsMachine(of: job)
    guard leases.allSatisfy({ $0.ending == nil }),
      let untilMs = job.keepingEndMs(after: state, isAwaited: isAwaited, now: context.timeMs, slotMs: context.slotMs)
    else { return }
    context.machine.keptUntilMs = untilMs
    context.log(
      "\(context.hosts) \(members.count == 1 ? "is" : "are") kept until \(context.time(untilMs)) for a shell or your "
        + "next launch. To release it: p2pnode job \(job.id) stop")
  }
}
