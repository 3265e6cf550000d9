import Market
import NodeAPI

/// Finds out what became of the task in a lease that is over. It may have ended while this node was off.
struct EndedLeaseInspection: Sendable {
  enum Finding {
    case undecided
    case outcome(MachineOutcome)
    /// Only this rank has finished.
    case othersContinue
  }

  let rank: Int
  private let lease: LeaseDocument
  private let wait: (untilMs: Timestamp, isUnseen: Bool)

  init(_ lease: LeaseDocument, rank: Int, _ contact: MachineContact, _ context: JobContext) {
    self.lease = lease
    self.rank = rank
    wait = lease.waitForFiles(
      lastAnswerMs: contact.lastAnswerMs, timeoutMs: context.job.task.patienceMs, now: context.timeMs)
  }

  func advance(signalInSeconds: Int64, _ contact: inout MachineContact, _ context: inout JobContext) throws -> Finding {
    switch contact.look(signalInSeconds: signalInSeconds, &context) {
    case nil: return .undecided
    case .success(let look)?: return look.isComplete ? finding(from: look.phases) : .undecided
    case .failure?: break
    }
    // While the node is off, no machine can answer.
    if let present = try context.calls.knownLease(lease.id) { context.machine.update(present) }
    if context.machine.areFilesGone {
      context.log("the provider has removed the task's files, so what it wrote since the last download is lost")
    }
    guard context.timeMs < wait.untilMs, !context.machine.areFilesGone else {
      let loss = "the provider no longer keeps the task's files, so its result is unknown. \(context.resumeAdvice)"
      let mayHaveFinished = wait.isUnseen && lease.interruptionMs == nil
      return .outcome(mayHaveFinished ? .failed(loss) : MachineOutcome(unfinishedIn: lease))
    }
    if wait.isUnseen {
      context.tell("waiting for the provider, who keeps the outputs until \(context.time(wait.untilMs))")
    }
    contact.pauseLooking(for: JobContext.busyPollMs, context)
    return .undecided
  }

  private func finding(from phases: [TaskPhase]) -> Finding {
    switch GroupVerdict(phases, wasSuspended: false) {
    case .ended(let status, let failedRank) where status == 0 || lease.ending?.fault != .provider || phases.count == 1:
      .outcome(.ended(status: status, rank: failedRank))
    case .running where phases[rank] == .ended(status: 0): .othersContinue
    default: .outcome(MachineOutcome(unfinishedIn: lease))
    }
  }
}
