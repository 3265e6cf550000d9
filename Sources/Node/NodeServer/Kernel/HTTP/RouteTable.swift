import HTTPTypes
import Hummingbird

/// The table of routes, which tells an unknown path from a known path with another method.
struct RouteTable: Sendable {
  private struct Route: Sendable {
    let segments: [Substring]
    let method: HTTPRequest.Method
  }

  private let routes: [Route]

  /// The routes of `router`.
  init(_ router: Router<APIRequestContext>) {
    routes = router.routes.map { Route(segments: $0.path.description.split(separator: "/"), method: $0.method) }
  }

  /// Each route, as `GET /v1/orders/{id}`.
  var descriptions: [String] { routes.map { "\($0.method) /\($0.segments.joined(separator: "/"))" } }

  /// The methods of `path`, ascending; empty for an unknown path. Every path with `GET` has `HEAD`.
  func methods(of path: String) -> [String] {
    let segments = path.split(separator: "/")
    let methods = routes.filter { route in
      route.segments.count == segments.count
        && zip(route.segments, segments).allSatisfy { $0 == $1 || $0.first == "{" }
    }.map(\.method.rawValue)
    return (methods.contains("GET") ? methods + ["HEAD"] : methods).sorted()
  }
}

/// Answers a request with a wrong method with the path's methods.
struct MethodMiddleware<Context: RequestContext>: RouterMiddleware {
  let table: RouteTable

  func handle(
    _ request: Request, context: Context, next: (Request, Context) async throws -> Response
  ) async throws -> Response {
    do {
      return try await next(request, context)
    } catch {
      // Only a request that has failed pays for the search through all routes.
      let methods = table.methods(of: request.uri.path)
      if methods.isEmpty || methods.contains(request.method.rawValue) { throw error }
      let allowed = methods.joined(separator: ", ")
      throw Problem(
        status: .methodNotAllowed, kind: "http", title: "Method Not Allowed",
        detail: "the method is \(request.method.rawValue); allowed: \(allowed)", headers: [.allow: allowed])
    }
  }
}
