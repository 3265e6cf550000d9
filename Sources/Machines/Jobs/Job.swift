import Market
import NodeAPI
import NodeCrypto

/// A task on its way to a result.
package struct Job: Codable, Hashable, Sendable {
  package enum State: String, Codable, Sendable {
    case buying, starting, running, paused, succeeded, failed, stopped

    package var isOver: Bool { [.succeeded, .failed, .stopped].contains(self) }
  }

  /// So many machines may fail before the task has started on them.
  package static let mostFalseStarts = 3

  package let id: JobID
  package var task: JobTask
  package let createdMs: Timestamp
  /// The folder for the outputs.
  package let results: String
  package var budgetMicros = Int64.max
  package var currency = ""
  /// The name of the API token under which it buys.
  package var token: String?
  /// If it was launched from another computer, how much of this one's disk its token could fill then.
  package var diskLimitBytes: Int64?
  /// The provider that the renter was shown.
  package var firstProvider: NodeID?
  /// The earlier job whose machine it takes over, if that is still there.
  package var predecessor: JobID?
  /// Whether it takes over no machine at all.
  @OmittedIfFalse package var wantsNewMachine: Bool = false
  /// The name under which it is listed, limited and stopped with other jobs.
  package var sweep: String?
  /// It starts only while fewer jobs of its sweep have a machine.
  package var maximumRunning: Int?
  /// Whether it waits for its first machine, and is not buying one. Its state is then ``State/buying``.
  @OmittedIfFalse package var isQueued: Bool = false
  /// Whether its results began as a copy of an earlier job's.
  @OmittedIfFalse package var isResumed: Bool = false
  /// Until when the renter has asked it to run unattended, after the launch.
  package var unattendedUntilMs: Timestamp?
  /// What it is to a service; nil for a job of its own.
  package var replica: ReplicaRole?

  package var state = State.buying
  /// True while it buys nothing, because its node has been restored and its owner has not resumed it.
  @OmittedIfFalse package var awaitsConsent: Bool = false
  /// The last thing that happened, for people.
  package var note = ""
  /// The same for programs, if it waits or has failed.
  package var reason: JobDocument.Reason?
  /// Why its latest outputs have not arrived; nil if they have.
  package var missingOutputs: String?
  /// The task's exit status.
  package var status: Int32?
  package var machines: [Machine] = []
  /// The purchase whose outcome is not known yet. It is written down first, and its number is its idempotency key.
  package var purchase: PurchaseOrder?
  /// Where an earlier version has written down a bid in the same way.
  package var bid: OrderRequest?
  /// How many purchases it has begun.
  package var bids = 0

  package init(id: JobID, task: JobTask, createdMs: Timestamp, results: String) {
    self.id = id
    self.task = task
    self.createdMs = createdMs
    self.results = results
  }

  /// What its leases have cost. A machine that it still has counts with all the time that is bought.
  package var spentMicros: Int64 { machines.map(\.costMicros).reduce(0, +) }

  /// Whether it has written down a purchase whose outcome is not known yet.
  package var isBuying: Bool { purchase != nil || bid != nil }

  /// Where the files wait that the task has written to its buckets.
  package var outbox: String { results + ".buckets" }

  /// The provider of its last machine.
  package var provider: NodeID? { machines.last?.leases.first?.counterparty }

  /// For how long the task has run on the machines that it has left.
  var workDoneMs: TimeSpan { machines.filter(\.hasRun).map(\.usedMs).reduce(0, +) }

  /// The expected work that is left. A task that takes longer continues step by step.
  package var workLeftMs: TimeSpan { max(task.workMs - workDoneMs, min(task.workMs, task.stepMs)) }
}
