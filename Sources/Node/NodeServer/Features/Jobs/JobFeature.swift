import Hummingbird
import NIOCore
import NIOPosix
import NodeAPI
import NodeFiles

/// The jobs that were launched from this node's directory. ``TokenMiddleware`` keeps API tokens out of these routes.
extension APIServer {
  func addJobRoutes(_ api: RouterGroup<BasicRequestContext>) {
    let directory = standing.directory
    api.get("jobs") { _, _ in
      try await json(NIOThreadPool.singleton.runIfActive { JobListing(in: directory) })
    }
    api.get("jobs/:id/log") { request, context in
      let digits = try context.parameters.require("id")
      _ = try prefix("job", named: digits)
      let limit = try number(request, "bytes", allowed: 1...Self.maximumLogBytes) ?? Self.defaultLogBytes
      let log = try await NIOThreadPool.singleton.runIfActive {
        try Self.job(beginningWith: digits, in: directory).logTail(bytes: limit)
      }
      // A stranger's machine has written the log, so a browser must not take it for a page.
      return Response(
        status: .ok, headers: [.contentType: "text/plain; charset=utf-8", .xContentTypeOptions: "nosniff"],
        body: .init(byteBuffer: ByteBuffer(string: log)))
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
