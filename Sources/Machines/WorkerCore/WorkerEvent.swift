import WorkerProtocol

/// What happens to a worker.
package enum WorkerEvent: Sendable {
  /// The leases that an earlier run of the worker has kept.
  case kept([HeldLease])
  /// The lease folders that the worker cannot read. Replaces the previous list.
  case unreadable([UnreadableLease])
  /// The drivers have reported the machine's GPUs.
  case gpus(GPUObservation)
  /// The drivers cannot be asked, but containers that run keep their GPUs.
  case gpusUnknown
  /// What the owner's files in the storage say.
  case owner(OwnerWishes)
  /// The owner wants a trial now.
  case trialRequested
  /// The running leases were probed. The warning names those without internet.
  case internetProbed(warning: String?)
  /// The check that ``WorkerEffect/check(_:)`` started has ended.
  case checked(MachineCheckResult)
  /// The node's control connection has begun.
  case nodeConnected
  /// The node wants something.
  case command(WorkerCommand)
  /// The container with this lease's setup serves ssh.
  case started(HeldLease)
  /// The lease's container has not started.
  case startFailed(HeldLease, StartFailure)
  /// The lease's container has ended without being told to.
  case exited(WorkerLeaseID)
  /// The lease with this folder cannot go on, for a reason outside of its own machine's worker.
  case aborted(WorkerLeaseID, LeaseOutcome)
  /// The container of a lease that is over is gone. Its disk may take much longer to clean.
  case containerRemoved(WorkerLeaseID)
  /// Nothing of the lease is left on the machine, or after ``WorkerEffect/close(_:)`` only its `/workspace`.
  case wiped(WorkerLeaseID)
  /// The renter no longer wants the files in this folder of a closed lease.
  case erasureRequested(WorkerLeaseID)
  /// Time has passed; due once a second.
  case timer
}

/// Why a lease's container has not started.
package enum StartFailure: Error, Equatable, Sendable, CustomStringConvertible {
  /// The machine has no room for another lease, however small.
  case noRoom
  case noDiskSpace(DiskShortage)
  /// Another program uses one of the GPUs that were chosen for a new container.
  case gpuInUse(id: String, use: String)
  /// The engine does not say whether the container exists.
  case engineUnavailable(String)
  /// The renter's image does not run, and the lease has no files yet for which to start another.
  case badImage(String)
  case other(String)

  package var description: String {
    switch self {
    case .noRoom, .noDiskSpace: "the machine has no room for the lease's disk"
    case .gpuInUse: "another program uses its GPU"
    case .engineUnavailable(let reason), .badImage(let reason), .other(let reason): reason
    }
  }
}

/// A lease's folder whose record the worker cannot read. The worker leaves its container and files alone.
package struct UnreadableLease: Equatable, Sendable {
  /// The folder's name.
  package var id: WorkerLeaseID
  /// The GPUs that its container may be using; nil if that could be any.
  package var gpus: [String]?
  package var problem: String

  package init(id: WorkerLeaseID, gpus: [String]?, problem: String) {
    self.id = id
    self.gpus = gpus
    self.problem = problem
  }
}

/// What the owner has decided about the machine.
package struct OwnerWishes: Equatable, Sendable {
  /// What renters are told while the machine is drained; nil while it is in service.
  package var drainReason: String?
  package var maintenance: [MaintenanceWindow] = []
  /// Why one of the owner's files cannot be read. It may forbid sales, so nothing is sold.
  package var problem: String?

  package init(drainReason: String? = nil, maintenance: [MaintenanceWindow] = [], problem: String? = nil) {
    self.drainReason = drainReason
    self.maintenance = maintenance
    self.problem = problem
  }
}

/// What a worker wants done. The effects that concern one lease are carried out in order.
package enum WorkerEffect: Equatable, Sendable {
  /// Tell the node, if it is connected.
  case report(WorkerMessage)
  /// Write the lease's record, so that it survives a loss of power.
  case keep(HeldLease)
  /// Make the lease's container run with its setup: adopt it, start it again, or create it around the same
  /// `/workspace`. Comes back as ``WorkerEvent/started(_:)`` or ``WorkerEvent/startFailed(_:_:)``, unless a later effect
  /// for the lease overtakes it.
  case start(HeldLease)
  /// Put the file into a lease's container.
  case announce(NoticeFile, to: WorkerLeaseID)
  /// Kill everything of the lease and wipe it, also while it is being started. Comes back as ``WorkerEvent/wiped(_:)``.
  case wipe(WorkerLeaseID)
  /// The same, but `/workspace` stays.
  case close(WorkerLeaseID)
  /// The same, but `/workspace` loses so much of the files that the renter has not listed.
  case reduce(WorkerLeaseID, byBytes: Int64)
  /// Check the machine. Comes back as ``WorkerEvent/checked(_:)``.
  case check(CheckScope)
  /// Give these findings to the owners who have asked for a trial.
  case answerOwner([CheckFinding])
}
