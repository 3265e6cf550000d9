import Market
import NodeAPI
import Running

/// Keeps a job's last machine for a shell or the next job, and then ends its leases.
struct MachineRelease: Sendable {
  private var isEnding = false
  private var nextPollMs: ActiveTime = .zero

  mutating func advance(_ context: inout JobContext) throws {
    if !isEnding {
      if let keptUntilMs = context.machine.keptUntilMs {
        guard try !isKept(until: keptUntilMs, context) else { return }
        guard try context.calls.flag(.claimMachine(ofJob: context.job.id)) else {
          context.machine.isReleased = true
          return
        }
      }
      context.machine.leftMs = context.timeMs
      isEnding = true
      nextPollMs = .zero
    }
    guard context.activeMs >= nextPollMs else { return }
    try endLeases(&context)
    // A purchase that is under way may add another lease.
    context.machine.isReleased = !context.job.isBuying
    nextPollMs = context.activeMs + JobContext.busyPollMs
  }

  private mutating func isKept(until endMs: Timestamp, _ context: JobContext) throws -> Bool {
    guard !context.inbox.isReleaseDue, context.timeMs < endMs,
      let lease = context.machine.members[0].lease(at: context.timeMs)
    else { return false }
    guard context.activeMs >= nextPollMs else { return true }
    nextPollMs = context.activeMs + JobContext.quietPollMs
    return try context.calls.knownLease(lease.id)?.isOver == false
  }

  private func endLeases(_ context: inout JobContext) throws {
    for held in context.job.leasesToEnd(now: context.timeMs) {
      guard let lease = try context.calls.knownLease(held.id) else { continue }
      context.machine.update(lease)
      guard !lease.isOver else { continue }
      do {
        context.machine.update(try end(lease, context))
      } catch let failure as CallFailure where failure.isRefusal {
        context.log("could not end lease \(lease.name): \(failure)")
      }
    }
  }

  private func end(_ lease: LeaseDocument, _ context: JobContext) throws -> LeaseDocument {
    if let problem = context.machine.problem {
      let text = String(problem.unicodeScalars.filter(\.isASCII).prefix(200))
      try context.calls.make(.report(lease: lease.id, problem: text))
    }
    return try context.calls.lease(after: .end(lease: lease.id))
  }
}
