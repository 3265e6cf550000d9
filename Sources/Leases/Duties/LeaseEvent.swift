import Market
import NodeCrypto
import Settlement

/// What happens to a node's leases.
public enum LeaseEvent: Sendable {
  /// A trade of this node is settled, or is known from before a restart: then with what was kept of its lease.
  case settled(Sale, kept: LeaseRecord = LeaseRecord())
  /// What ``LeaseEffect/keep(_:revision:)`` gave is on disk, where it survives a loss of power.
  case kept(TradeID, revision: Int)
  /// The worker's connection to the node has begun, and it runs these leases, on these GPUs. Reports and effects from before
  /// are void.
  case workerConnected(running: [TradeID: [LeasedGPU]])
  /// The worker says what it has done for a lease.
  case worker(TradeID, WorkerReport)
  /// A node has sent a message about a lease.
  case received(LeaseMessage, from: NodeID)
  /// The node is connected, so that a question about its leases need not wait.
  case met(NodeID)
  /// The check of the machine that this ready describes has ended.
  case checked(Ready, CheckResult)
  /// The owner of this node, who rents the machine, wants to run this there. Its revision does not matter.
  case setUp(Setup)
  /// The owner of this node ends the lease; the note says why.
  case givenUp(TradeID, note: String)
  /// The worker says for how long a lease's machine has been there.
  case metered(TradeID, Usage)
  /// The look at a rented machine has ended.
  case looked(TradeID, answers: Bool)
  /// The owner of this node, who rents the machine, signs this reading whatever the node has seen.
  case accepted(Reading)
  /// A renter's credit with this node has changed.
  case credit(NodeID, CreditLevel)
  /// ``LeaseCore/nextWake`` has come.
  case timer
}

/// What the worker has done for a lease.
public enum WorkerReport: Sendable {
  /// It runs on these GPUs.
  case prepared([LeasedGPU])
  /// The GPUs are not free yet.
  case busy
  /// It cannot run, for this reason.
  case failed(String)
  /// It does not run any more, whether the node or something else has stopped it.
  case stopped
}

/// What a renter's node has found on the machine.
public enum CheckResult: Sendable {
  /// These GPUs, all of which work, and how long the capacity check took.
  case found([LeasedGPU], milliseconds: UInt32 = 0)
  /// Something that was bought does not work.
  case broken(String)
  /// Nothing: the machine could not be reached.
  case unreachable
}

/// The time for which a lease's machine has been there without a break.
public struct Usage: Hashable, Sendable {
  let since: Timestamp
  let until: Timestamp
  let evidence: Evidence?

  /// What the worker says.
  public init(since: Timestamp, until: Timestamp, evidence: Evidence? = nil) {
    self.since = since
    self.until = until
    self.evidence = evidence
  }
}

/// How much is left of what a renter may owe.
public enum CreditLevel: Hashable, Sendable {
  /// More than its leases cost during a notice.
  case enough
  /// Less than that.
  case low
  /// Nothing.
  case usedUp
}
