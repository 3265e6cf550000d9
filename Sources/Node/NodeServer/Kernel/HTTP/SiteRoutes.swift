import Dashboard
import HTTPTypes
import Hummingbird
import NIOCore
import NodeAPI

/// The dashboard's files, each a route of its own, and the route that starts serving them over TCP.
struct SiteRoutes: Sendable {
  let dashboard: DashboardRequests
  let access: HTTPAccess?

  func addRoutes(to routes: inout Routes) {
    if let description = DashboardSite.file(at: "/openapi.json") {
      routes.addResponse(API.openAPI) { Self.answer($0.http, with: description) }
    }
    routes.add(API.dashboard) { _ in
      // The answer contains the token, which a browser that has only the cookie must not learn.
      guard access == nil else { throw Problem.forbidden("This route is available only on the node's Unix socket.") }
      return try await DashboardDocument(url: dashboard.access().link)
    }
  }

  func addFiles(to router: Router<APIRequestContext>) {
    for path in ["/"] + DashboardSite.paths {
      guard let file = DashboardSite.file(at: path) else { continue }
      router.get(RouterPath(path)) { request, _ in
        if path == "/", let token = request.uri.queryParameters["token"], let access {
          return Self.signIn(with: String(token), access)
        }
        return Self.answer(request, with: file)
      }
    }
  }

  /// Exchanges the token for a cookie and leads to `/`, so that the token leaves the address bar. A wrong token,
  /// perhaps of an earlier start, leads there without a cookie, and the page says what to do.
  private static func signIn(with token: String, _ access: HTTPAccess) -> Response {
    var headers: HTTPFields = [.location: "/", .cacheControl: "no-store"]
    if access.isToken(token) { headers[.setCookie] = access.cookie }
    return Response(status: .seeOther, headers: headers)
  }

  private static func answer(_ request: Request, with file: DashboardSite.File) -> Response {
    let headers: HTTPFields = [
      .contentType: file.contentType, .cacheControl: "no-cache", .eTag: file.entityTag,
    ]
    let known = request.headers[values: .ifNoneMatch].flatMap { $0.split(separator: ",") }
    if known.contains(where: { $0.drop { $0 == " " } == file.entityTag || $0 == "*" }) {
      return Response(status: .notModified, headers: headers)
    }
    return Response(status: .ok, headers: headers, body: ResponseBody(byteBuffer: ByteBuffer(bytes: file.bytes)))
  }
}

/// Headers that keep a browser from loading anything from elsewhere and from showing the page in a frame.
struct BrowserRulesMiddleware<Context: RequestContext>: RouterMiddleware {
  func handle(
    _ request: Request, context: Context, next: (Request, Context) async throws -> Response
  ) async throws -> Response {
    var response = try await next(request, context)
    response.headers[.contentSecurityPolicy] =
      "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
    response.headers[.xContentTypeOptions] = "nosniff"
    response.headers[.referrerPolicy] = "no-referrer"
    if response.headers[.cacheControl] == nil { response.headers[.cacheControl] = "no-store" }
    return response
  }
}
