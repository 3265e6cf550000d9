import WorkerProtocol

/// The parts of a message that tests look at, whatever its kind.
extension WorkerMessage {
  enum OutcomeKind {
    case prepared, busy, failed, unrunnable, stopped
  }

  var outcome: OutcomeKind? {
    switch self {
    case .lease(_, .prepared): .prepared
    case .lease(_, .busy): .busy
    case .lease(_, .failed): .failed
    case .lease(_, .unrunnable): .unrunnable
    case .lease(_, .stopped): .stopped
    case .machine, .meters, .unknown: nil
    }
  }

  var reason: String? {
    switch self {
    case .lease(_, .busy(let reason)), .lease(_, .failed(let reason)), .lease(_, .unrunnable(let reason)): reason
    case .lease(_, .stopped(let reason)): reason
    default: nil
    }
  }

  var machine: MachineReport? {
    if case .machine(let report) = self { report } else { nil }
  }

  var gpus: [LeasedGPUDocument]? {
    if case .lease(_, .prepared(let gpus)) = self { gpus } else { machine?.gpus }
  }

  var running: [WorkerLeaseID: [String]]? { machine?.running }
}
