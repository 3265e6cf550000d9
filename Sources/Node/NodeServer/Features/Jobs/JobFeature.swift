import Hummingbird
import Jobs
import Market
import NIOCore
import NIOPosix
import NodeAPI
import NodeFiles
import Synchronization

/// The jobs that were launched from this node's directory.
final class JobFeature: NodeFeature, NoticeSource {
  private let directory: DataDirectory
  private let bills: JobBills
  private let catalog: Mutex<JobCatalog>
  /// Nil until it is needed, because the first reading visits every job's folder.
  private let openJobs = Mutex<OpenJobs?>(nil)

  init(directory: DataDirectory, bills: JobBills) {
    self.directory = directory
    self.bills = bills
    catalog = Mutex(JobCatalog(in: directory))
  }

  func run() async throws {
    await Periodic.run(every: .seconds(2)) { await self.bills.update() }
  }

  /// A service reports on its own replicas.
  func findings(unknownTo board: NoticeBoard, now: Timestamp) async -> Findings? {
    try? await NIOThreadPool.singleton.runIfActive {
      let troubles = self.openJobs.withLock { known in
        known?.refresh()
        let jobs = known ?? OpenJobs(in: self.directory)
        known = jobs
        return jobs.troubles.filter { $0.job.replica == nil }
      }
      return Findings(problems: troubles.map { Notice(.job, subject: $0.job.id, "Job \($0.job.id): \($0.reason)") })
    }
  }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.jobs) { _ in
      try await NIOThreadPool.singleton.runIfActive {
        do { return try self.catalog.withLock { try $0.list() } } catch {
          throw Problem.notNow("The jobs cannot be read", "\(error)")
        }
      }
    }
    routes.add(API.stopJob) { request in
      let digits = try IdentifierQuery("job", request.parameter("id")).text
      return try await NIOThreadPool.singleton.runIfActive {
        let folder = try Self.job(beginningWith: digits, in: self.directory)
        do {
          try folder.requestStop()
          return try folder.document()
        } catch {
          throw Problem.notNow("The job was not stopped", "\(error)")
        }
      }
    }
    routes.addResponse(API.jobLog) { request in
      let digits = try request.parameter("id")
      _ = try IdentifierQuery("job", digits)
      let limit = try request.logBytes()
      let log = try await NIOThreadPool.singleton.runIfActive {
        try Self.job(beginningWith: digits, in: self.directory).logTail(bytes: limit)
      }
      return .log(log.utf8)
    }
  }

  private static func job(beginningWith digits: String, in directory: DataDirectory) throws -> JobFolder {
    let found = try JobFolder.all(in: directory, beginningWith: digits)
    guard let folder = found.first else { throw Problem.notFound("No job's id begins with \(digits).") }
    guard found.count == 1 else {
      throw Problem.badRequest("The ids of \(found.count) jobs begin with \(digits). Give more digits.")
    }
    return folder
  }
}
