import Market
import NodeAPI

/// Everything in which a job that runs a task to its end differs from one that is a replica of a service.
protocol JobLifeCycle: Sendable {
  /// Whether the job buys another machine when it loses one, and hands its last one to the next job.
  var changesMachines: Bool { get }
  /// How long before the end of a step the next one is bought at the earliest.
  var longestLeadMs: TimeSpan { get }
  /// The pause between two looks at a running task, and how long one may take.
  var lookPauseMs: TimeSpan { get }
  var lookTimeoutMs: TimeSpan { get }
  var containerVariables: [String: String] { get }
  /// How commands name what the owner has started.
  var subject: String { get }

  /// The plans for a new machine, in the order in which to try them.
  func ranking(_ plans: [PurchasePlan], in queue: JobQueue, _ context: JobContext) throws -> [PurchasePlan]
  /// Called at each step after a request to stop, until it returns true.
  mutating func isReadyToStop(_ context: JobContext) throws -> Bool
  /// Called at each step while the job uses a machine.
  mutating func tend(_ contact: MachineContact, _ extender: LeaseExtender, _ context: inout JobContext) throws
}

extension Job {
  var lifeCycle: any JobLifeCycle {
    guard let replica else { return TaskLifeCycle(id: id, graceMs: task.graceMs) }
    return ReplicaLifeCycle(replica)
  }

  /// A replica's short timeouts are for a machine that has stopped serving. A new one gets as long as with any job.
  private var isNewReplica: Bool { replica != nil && machines.last?.hasRun != true }

  package var lookTimeoutMs: TimeSpan { isNewReplica ? TaskLifeCycle.lookTimeoutMs : lifeCycle.lookTimeoutMs }

  /// For how long its machine may fail to answer.
  var silenceTimeoutMs: TimeSpan { isNewReplica ? JobTask().patienceMs : task.patienceMs }

  /// Whether the notice of an interruption stops the task at once. A replica keeps serving until it is replaced.
  package var stopsAtNotice: Bool { lifeCycle.changesMachines }

  /// What to tell the owner while ``awaitsConsent`` holds.
  package var consentNote: String {
    "your node was restored, so it buys nothing until you run: p2pnode \(lifeCycle.subject) resume"
  }
}

private struct TaskLifeCycle: JobLifeCycle {
  static let lookTimeoutMs: TimeSpan = 60_000

  let id: JobID
  let graceMs: TimeSpan

  var changesMachines: Bool { true }
  var longestLeadMs: TimeSpan { 240_000 + graceMs }
  var lookPauseMs: TimeSpan { JobCore.tickMs }
  var lookTimeoutMs: TimeSpan { Self.lookTimeoutMs }
  var containerVariables: [String: String] { [:] }
  var subject: String { "job \(id)" }

  func ranking(_ plans: [PurchasePlan], in queue: JobQueue, _ context: JobContext) -> [PurchasePlan] { plans }
  func isReadyToStop(_ context: JobContext) -> Bool { true }
  func tend(_ contact: MachineContact, _ extender: LeaseExtender, _ context: inout JobContext) {}
}
