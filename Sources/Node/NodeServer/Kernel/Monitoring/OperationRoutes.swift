import Hummingbird
import NIOCore

/// `/health`, `/ready` and `/metrics`, for monitoring the node.
struct OperationRoutes: Sendable {
  /// The content type of the metrics.
  private static let metricsType = "text/plain; version=0.0.4; charset=utf-8"

  let operations: NodeOperations

  func addRoutes(to router: Router<APIRequestContext>) {
    router.get("health") { _, _ in
      guard await operations.probe.responds() else {
        throw Problem(
          status: .serviceUnavailable, kind: "not-alive", title: "The node is not responding",
          detail: operations.probe.complaint)
      }
      return try Response.json(operations.health)
    }
    router.get("ready") { _, _ in
      let obstacles = await operations.obstacles()
      guard obstacles.isEmpty else {
        throw Problem(
          status: .serviceUnavailable, kind: "not-ready", title: "The node is not ready to trade",
          detail: obstacles.joined(separator: "; "))
      }
      return try Response.json(operations.health)
    }
    router.get("metrics") { _, _ in
      Response(
        status: .ok, headers: [.contentType: Self.metricsType, .cacheControl: "no-store"],
        body: .init(byteBuffer: ByteBuffer(string: await operations.metricsText())))
    }
  }
}

/// Counts and times the requests. ``ProblemMiddleware`` comes later, so failures arrive here as responses.
struct RequestMetricsMiddleware<Context: RequestContext>: RouterMiddleware {
  let instruments: NodeInstruments

  func handle(
    _ request: Request, context: Context, next: (Request, Context) async throws -> Response
  ) async throws -> Response {
    let started = MonotonicTime.nanoseconds
    let response = try await next(request, context)
    let elapsed = MonotonicTime.nanoseconds - started
    instruments.answered(method: request.method.rawValue, status: response.status.code, after: elapsed)
    return response
  }
}
