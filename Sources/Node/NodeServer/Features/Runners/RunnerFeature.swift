import Logging
import NIOPosix
import NodeFiles
import Synchronization

/// Sees to it that each unfinished job, service and workspace has its runner.
final class RunnerFeature: NodeFeature {
  private struct Supervision {
    var supervisor: RunnerSupervisor
    /// Each problem is logged once for as long as it lasts.
    var problems: [RunnerSupervisor.Kind: [String]] = [:]
  }

  private let logger: Logger
  private let supervision: Mutex<Supervision>

  init(directory: DataDirectory, logger: Logger) {
    self.logger = logger
    supervision = Mutex(Supervision(supervisor: RunnerSupervisor(in: directory)))
  }

  func run() async throws {
    await resumeAll()
    await Periodic.run(every: .seconds(10)) { await self.resumeAll() }
  }

  private func resumeAll() async {
    // The pool refuses work only while the node stops.
    try? await NIOThreadPool.singleton.runIfActive {
      for kind in RunnerSupervisor.Kind.allCases {
        for problem in self.newProblems(resuming: kind) {
          self.logger.warning("a \(kind.rawValue) cannot continue", metadata: ["why": "\(problem)"])
        }
      }
    }
  }

  private func newProblems(resuming kind: RunnerSupervisor.Kind) -> [String] {
    supervision.withLock { supervision in
      let present = supervision.supervisor.resumeAll(kind)
      let known = supervision.problems.updateValue(present, forKey: kind) ?? []
      return present.filter { !known.contains($0) }
    }
  }
}
