import Foundation
import HTTPTypes
import Hummingbird
import Jobs
import Market
import NIOCore
import NIOPosix
import NodeAPI
import NodeFiles
import Synchronization

/// Lists and stops jobs, and serves their logs and results. An API token reaches only its own.
final class JobRoutes: Sendable {
  private static let chunkBytes: Int = 256 << 10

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
      try await self.withJob(of: request) { try Self.result(of: $0.job(), for: request) }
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

  /// What the request names, and the files that it can mean.
  private static func names(in request: RouteRequest<NoBody>) throws -> (text: String, candidates: [ResultName]) {
    if let id = request.query("file") { return (id, ResultName(id: id).map { [$0] } ?? []) }
    let name = try request.requiredQuery("name")
    // Most libraries write a space as a plus sign, but curl leaves a plus sign as it is.
    let field = request.http.uri.query?.split(separator: "&").first { $0.hasPrefix("name=") }?.dropFirst("name=".count)
    let asInForm = field?.replacing("+", with: " ").removingPercentEncoding ?? name
    return (name, [asInForm, name].flatMap(ResultName.candidates))
  }

  private static func result(of job: Job, for request: RouteRequest<NoBody>) throws -> Response {
    let (name, candidates) = try names(in: request)
    guard let (result, file) = candidates.lazy.compactMap(ResultFolder(of: job).open).first else {
      throw Problem.notFound("job \(job.id) has no output \"\(name.excerpt)\"")
    }
    // The pieces of a download must not come from two versions of a checkpoint.
    if let listed = request.query("modified_ms"), listed != String(result.modifiedMs) {
      throw Problem.notNow(
        "The file has changed", "\(result.name.excerpt) has changed since it was listed; download it again")
    }
    let size = Int(try file.seekToEnd())
    let offset = try request.number("offset", allowed: 0...size) ?? 0
    try file.seek(toOffset: UInt64(offset))
    let body = ResponseBody(contentLength: size - offset) { writer in
      while let chunk = try await NIOThreadPool.singleton.runIfActive({ try file.read(upToCount: chunkBytes) }) {
        try await writer.write(ByteBuffer(bytes: chunk))
      }
      try await writer.finish(nil)
    }
    let headers: HTTPFields = [.contentType: "application/octet-stream", .xContentTypeOptions: "nosniff"]
    return Response(status: .ok, headers: headers, body: body)
  }
}
