import Synchronization

/// The GPUs on which a trial's container runs. Idle work leaves them, and leases wait for them.
final class TrialClaim: Sendable {
  private let state = Mutex<(gpus: Set<String>, changes: Int)>(([], 0))

  var gpus: Set<String> { state.withLock { $0.gpus } }
  /// Counts claims and releases, so that a look at the GPUs can tell whether a trial ran meanwhile.
  var changes: Int { state.withLock { $0.changes } }

  func set(_ gpus: Set<String>) {
    state.withLock { state in
      state.gpus = gpus
      state.changes += 1
    }
  }
}
