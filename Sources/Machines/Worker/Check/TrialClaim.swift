import Synchronization

/// The GPUs on which a trial's container runs. Idle work leaves them, and leases wait for them.
final class TrialClaim: Sendable {
  private struct State {
    var gpus: Set<String> = []
    var releasedAt: [String: ContinuousClock.Instant] = [:]
  }

  private let state = Mutex(State())

  var gpus: Set<String> { state.withLock { $0.gpus } }

  func set(_ gpus: Set<String>) {
    state.withLock { state in
      for id in state.gpus { state.releasedAt[id] = .now }
      state.gpus = gpus
    }
  }

  /// The GPUs that a trial has had at any time since `start`. What a driver reports of them may be the trial's doing.
  func gpus(since start: ContinuousClock.Instant) -> Set<String> {
    state.withLock { $0.gpus.union($0.releasedAt.filter { $0.value >= start }.keys) }
  }
}
