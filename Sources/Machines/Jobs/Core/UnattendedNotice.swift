import Market
import Running

/// Says for how long a job no longer needs its node, once the machine has been given that deadline.
struct UnattendedNotice: Sendable {
  private static let backoff = Backoff(first: JobContext.busyPollMs, longest: .minute * 5)

  /// What the owner had asked for when the rest was noted.
  private var requestedUntilMs: Timestamp?
  private var announcedEndMs: Timestamp?
  /// A wallet's deposit arrives within moments, whereas a payment by hand may never come.
  private var retryMs = Self.backoff.first
  private var nextAttemptMs: ActiveTime = .zero

  mutating func advance(_ leases: LeaseWatch, _ contact: MachineContact, _ context: inout JobContext) throws {
    let job = context.job
    let machine = context.machine
    if requestedUntilMs != job.unattendedUntilMs {
      self = UnattendedNotice()
      requestedUntilMs = job.unattendedUntilMs
    }
    let newsFromMs = announcedEndMs.map { $0 + machine.stepMs } ?? 0
    guard contact.knownEndMs == machine.endMs, machine.endMs > newsFromMs, context.activeMs >= nextAttemptMs,
      leases.isAuthorizedToRunUnattended, job.isReadyToRunUnattended(now: context.timeMs), let provider = job.provider
    else { return }
    nextAttemptMs = context.activeMs + retryMs
    retryMs = Self.backoff.pause(after: retryMs)

    guard let account = try context.calls.account(with: provider) else { return }
    let coveredEndMs = min(machine.endMs, job.coveredEndMs(by: account))
    let untilMs = min(coveredEndMs, job.signalMs(forEndAt: machine.endMs))
    guard coveredEndMs > newsFromMs, untilMs > context.timeMs else { return }
    retryMs = Self.backoff.first
    context.machine.unattendedUntilMs = untilMs
    let isFirst = exchange(&announcedEndMs, with: coveredEndMs) == nil
    // A job that lives from step to step says so only once.
    guard isFirst || untilMs - context.timeMs > 2 * machine.stepMs else { return }
    let isShort = job.missingMs(now: context.timeMs) > 0 || coveredEndMs < machine.endMs
    let reason = isShort ? "; more time is not available, or would exceed your budget or credit" : ""
    context.tell("the job can run without your node until \(context.time(untilMs))\(reason)")
  }
}
