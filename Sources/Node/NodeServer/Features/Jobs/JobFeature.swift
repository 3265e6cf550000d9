import Hummingbird
import Jobs
import NIOCore
import NIOPosix
import NodeAPI
import NodeFiles

/// The jobs that were launched from this node's directory.
struct JobFeature: NodeFeature {
  let directory: DataDirectory
  let bills: JobBills

  func run() async throws {
    await Periodic.run(every: .seconds(2)) { await bills.update() }
  }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.jobs) { _ in
      try await NIOThreadPool.singleton.runIfActive { JobsDocument(in: directory) }
    }
    routes.add(API.stopJob) { request in
      let digits = try IdentifierQuery("job", request.parameter("id")).text
      return try await NIOThreadPool.singleton.runIfActive {
        let folder = try Self.job(beginningWith: digits, in: directory)
        do {
          try folder.requestStop()
          return JobDocument(try folder.job())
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
        try Self.job(beginningWith: digits, in: directory).logTail(bytes: limit)
      }
      return .log(log.utf8)
    }
  }

  private static func job(beginningWith digits: String, in directory: DataDirectory) throws -> JobFolder {
    let found = JobFolder.all(in: directory, beginningWith: digits)
    guard let folder = found.first else { throw Problem.notFound("No job's id begins with \(digits).") }
    guard found.count == 1 else {
      throw Problem.badRequest("The ids of \(found.count) jobs begin with \(digits). Give more digits.")
    }
    return folder
  }
}
