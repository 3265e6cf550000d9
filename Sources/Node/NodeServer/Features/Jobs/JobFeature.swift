import Jobs
import Market
import NIOPosix
import NodeFiles
import Synchronization

/// The jobs that were launched from this node's directory.
final class JobFeature: NodeFeature, NoticeSource {
  private let directory: DataDirectory
  private let bills: JobBills
  /// Nil until it is needed, because the first reading visits every job's folder.
  private let openJobs = Mutex<OpenJobs?>(nil)

  init(directory: DataDirectory, bills: JobBills) {
    self.directory = directory
    self.bills = bills
  }

  func run() async throws {
    await Periodic.run(every: .seconds(2)) { await self.bills.update() }
  }

  /// A service reports on its own replicas.
  func findings(unknownTo board: NoticeBoard, now: Timestamp) async -> Findings? {
    guard let troubles = await presentJobs()?.troubles.filter({ $0.job.replica == nil }) else { return nil }
    return Findings(problems: troubles.map { Notice(.job, subject: $0.job.id.text, "Job \($0.job.id): \($0.reason)") })
  }

  /// Whether a job is queued or runs.
  var hasOpenJobs: Bool { get async { await presentJobs()?.unfinished.isEmpty == false } }

  /// Nil while the node stops.
  private func presentJobs() async -> OpenJobs? {
    try? await NIOThreadPool.singleton.runIfActive {
      self.openJobs.withLock { known in
        known?.refresh()
        let jobs = known ?? OpenJobs(in: self.directory)
        known = jobs
        return jobs
      }
    }
  }

  func addRoutes(to routes: inout Routes) { JobRoutes(directory: directory).addRoutes(to: &routes) }
}
