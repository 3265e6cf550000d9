import NodeAPI
import WorkerProtocol

/// What happens to a worker.
public enum WorkerEvent: Sendable {
  /// The leases that an earlier start of the worker has kept.
  case kept([HeldLease])
  /// The machine has these GPUs.
  case gpus([LeasedGPUDocument])
  /// The owner has drained the machine for this reason; with nil it is in service.
  case drained(String?)
  /// The node's control connection has begun.
  case nodeConnected
  /// The node wants something.
  case command(WorkerCommand)
  /// The container with this lease's setup serves ssh.
  case started(HeldLease)
  /// The lease cannot run, for a reason that people can read.
  case startFailed(HeldLease, reason: String)
  /// The machine has no room for the lease's disk.
  case noRoom(HeldLease)
  /// The lease's container has ended without being told to.
  case exited(String)
  /// Nothing of the lease is left on the machine, or after ``WorkerEffect/close(_:)`` only its `/workspace`.
  case wiped(String)
  /// Time has passed; due once a second.
  case timer
}

/// What a worker wants done. What concerns one lease is done in the order of the effects.
public enum WorkerEffect: Equatable, Sendable {
  /// Tell the node, if it is connected.
  case report(WorkerMessage)
  /// Write down what is kept of a lease, where it survives a loss of power.
  case keep(HeldLease)
  /// Let the lease's container run with its setup: do nothing if it does, start it, or make it anew around the same
  /// `/workspace`. Comes back as ``WorkerEvent/started(_:)`` or ``WorkerEvent/startFailed(_:reason:)``.
  case start(HeldLease)
  /// Kill everything of the lease and wipe it, also while it is being started. Comes back as ``WorkerEvent/wiped(_:)``.
  case wipe(String)
  /// The same, but `/workspace` stays.
  case close(String)
}
