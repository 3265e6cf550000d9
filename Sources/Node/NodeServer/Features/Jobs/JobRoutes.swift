import Foundation
import Hummingbird
import NIOPosix
import NodeAPI
import NodeFiles
import Synchronization

/// Lists and stops jobs, and serves their logs and results. An API token reaches only its own.
final class JobRoutes: Sendable {
  private let directory: DataDirectory
  private let catalog: Mutex<JobCatalog>

  init(directory: DataDirectory) {
    self.directory = directory
    catalog = Mutex(JobCatalog(in: directory))
  }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.jobs) { _ in
      let listing = try await NIOThreadPool.singleton.runIfActive {
        do { return try self.catalog.withLock { try $0.list() } } catch {
          throw Problem.notNow("The jobs cannot be read", "\(error)")
        }
      }
      return listing.visible(to: Caller.token)
    }
    routes.add(API.stopJob) { request in
      try await self.withJob(of: request) { folder in
        do {
          try folder.requestStop()
          return try folder.document()
        } catch {
          throw Problem.notNow("The job was not stopped", "\(error)")
        }
      }
    }
    routes.addResponse(API.jobLog) { request in
      let limit = try request.logBytes()
      let log = Data(try await self.withJob(of: request) { try $0.logTail(bytes: limit) }.utf8)
      guard let token = Caller.token else { return .log(log) }
      return .log(TeamFolder(token, in: self.directory).hidingPath(in: log))
    }
    routes.add(API.jobResults) { request in
      try await self.withJob(of: request) { try ResultFolder(of: $0.job()).files() }
    }
    routes.addResponse(API.jobResult) { request in
      try await self.withJob(of: request) {
        try ResultFolder(of: $0.job()).response(to: request, notingIn: DownloadLog(of: $0))
      }
    }
  }

  /// Finds the job that the path names, and works on its files without blocking a task.
  private func withJob<Value: Sendable>(
    of request: RouteRequest<NoBody>, _ body: @escaping @Sendable (JobFolder) throws -> Value
  ) async throws -> Value {
    let digits = try IdentifierQuery("job", request.parameter("id")).text
    let token = Caller.token
    return try await NIOThreadPool.singleton.runIfActive {
      let found = try JobFolder.all(in: self.directory, beginningWith: digits, of: token)
      guard let folder = found.first else { throw Problem.notFound("No job's id begins with \(digits).") }
      guard found.count == 1 else {
        throw Problem.badRequest("The ids of \(found.count) jobs begin with \(digits). Give more digits.")
      }
      return try body(folder)
    }
  }
}
