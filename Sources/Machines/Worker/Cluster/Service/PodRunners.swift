import Synchronization
import WorkerProtocol

/// Does one thing after the other for each lease's pod, and knows which pods serve their renters.
final class PodRunners: Sendable {
  /// What is known of a lease's container beyond the cluster's word.
  struct Container: Sendable {
    /// The pod, while it serves ssh.
    var live: PodState?
    /// The image that a start waits for, and since when.
    var start: (image: String, since: ContinuousClock.Instant)?
    /// The kills for lack of memory in earlier containers, and in this one.
    var formerKills: Int64 = 0
    var kills: Int64 = 0
    var use: ResourceUse?
    /// The shells that are open, and whether one has been since the kills were counted.
    var shells = 0
    var hasHadShell = false
  }

  private struct Runner {
    var task: Task<Void, Never>?
    var container = Container()
  }

  private let runners = Mutex<[String: Runner]>([:])

  subscript(pod: String) -> Container { runners.withLock { $0[pod]?.container } ?? Container() }

  func change(_ pod: String, _ edit: (inout Container) -> Void) {
    runners.withLock { runners in
      guard var container = runners[pod]?.container else { return }
      edit(&container)
      runners[pod]?.container = container
    }
  }

  /// Cancels what is being done for a pod, and does something else once that has stopped.
  func replaceWork(for pod: String, with work: @escaping @Sendable () async -> Void) {
    runners.withLock { runners in
      let former = runners[pod]?.task
      former?.cancel()
      runners[pod, default: Runner()].container.live = nil
      runners[pod]?.task = Task {
        await former?.value
        if !Task.isCancelled { await work() }
      }
    }
  }

  /// Forgets a pod for which nothing is being done.
  func forget(_ pod: String) { runners.withLock { $0[pod] = nil } }
}
