import Market
import NodeAPI
import Running
import WorkerProtocol

/// A replica has requests to finish, may run for months, and is replaced by its service instead of moving.
struct ReplicaLifeCycle: JobLifeCycle {
  private static let housekeepingPauseMs: TimeSpan = 300_000
  /// For how long after its end a lease stays in the job's file.
  private static let listedLeaseMs: TimeSpan = 86_400_000

  private let role: ReplicaRole
  private var drainDeadlineMs: Timestamp?
  /// The end of its time about which the user has been warned.
  private var warnedEndMs: Timestamp?
  private var nextHousekeepingMs: ActiveTime = .zero + Self.housekeepingPauseMs

  init(_ role: ReplicaRole) { self.role = role }

  var changesMachines: Bool { false }
  /// It buys early, so that there is time to start another one if it cannot continue.
  var longestLeadMs: TimeSpan { .max }
  /// A look waits only while the log is silent, which a server's never is.
  var lookPauseMs: TimeSpan { 2000 }
  /// Its machine is given up sooner, since it costs money and another one is serving in its place.
  var lookTimeoutMs: TimeSpan { 15_000 }
  var containerVariables: [String: String] { [DrainNotice.variable: "1"] }
  var subject: String { "service \(role.service)" }

  func ranking(_ plans: [PurchasePlan], in queue: JobQueue, _ context: JobContext) throws -> [PurchasePlan] {
    guard !plans.isEmpty else { return [] }
    let roundTrips = try context.calls.roundTrips(to: plans.map(\.terms.provider))
    return role.ranking(plans, roundTrips: roundTrips, taken: queue.providers(besides: context.job))
  }

  mutating func isReadyToStop(_ context: JobContext) throws -> Bool {
    let deadlineMs = drainDeadlineMs ?? context.timeMs + ReplicaRole.longestDrainMs
    drainDeadlineMs = deadlineMs
    // The provider is about to end the lease. Ending it first could make the renter owe the rest.
    if let noticeMs = context.machine.drainNoticeMs, context.timeMs < noticeMs + 2 * DrainNotice.duration {
      return false
    }
    return try context.timeMs >= deadlineMs || !context.calls.flag(.isServing)
  }

  mutating func tend(_ contact: MachineContact, _ extender: LeaseExtender, _ context: inout JobContext) throws {
    if contact.isDraining, context.machine.drainNoticeMs == nil {
      context.machine.drainNoticeMs = context.timeMs
      context.tell("the provider is draining its machine")
    }
    if let freeKiB = contact.freeKiB {
      context.machine.download = DownloadProgress(
        freeKiB: freeKiB, now: context.timeMs, after: context.machine.download)
    }
    if extender.isTrying { warnAboutLastStep(refusedPriceMicros: extender.refusedPriceMicros, &context) }
    // If trimming fails, the next time frees these bytes too.
    guard context.activeMs >= nextHousekeepingMs, context.run(.trimLogs) != nil else { return }
    nextHousekeepingMs = context.activeMs + Self.housekeepingPauseMs
    for held in context.machine.leases.dropFirst() where held.endMs < context.timeMs - Self.listedLeaseMs {
      let billed = try context.calls.knownLease(held.id)
      context.machine.forget(billed ?? held)
    }
  }

  /// Says why the service is about to replace it.
  private mutating func warnAboutLastStep(refusedPriceMicros: Int64?, _ context: inout JobContext) {
    let endMs = context.machine.endMs
    guard context.job.isNextStepOverdue(now: context.timeMs), !context.job.isBuying, warnedEndMs != endMs else {
      return
    }
    warnedEndMs = endMs
    let rise = refusedPriceMicros.map { "the price has risen to \(context.price(hourlyMicros: $0))" }
    let reason = rise ?? "the next step is not for sale or not affordable"
    context.tell("its lease ends at \(context.time(endMs)), and \(reason)")
  }
}
