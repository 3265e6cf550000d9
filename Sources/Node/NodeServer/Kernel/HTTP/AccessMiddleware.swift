import Dashboard
import HTTPTypes
import Hummingbird

/// Refuses requests without the access that ``HTTPAccess`` defines. Every path needs it except those in `isOpen`.
struct AccessMiddleware<Context: RequestContext>: RouterMiddleware {
  let access: HTTPAccess

  func handle(
    _ request: Request, context: Context, next: (Request, Context) async throws -> Response
  ) async throws -> Response {
    // Against DNS rebinding: a page whose name resolves to this machine sends that name in `Host`.
    guard let host = request.head.authority, access.isKnown(host: host) || Self.isTunnelled(request) else {
      let name = request.head.authority ?? ""
      let remedy = HostPort(name).map { ", or a name that you add with --http-name \($0)" } ?? ""
      throw Problem.forbidden("Host is \"\(name)\"; allowed: the address that the node listens on\(remedy)")
    }
    if let origin = request.headers[.origin], !access.isOwn(origin: origin) {
      throw Problem.forbidden("Origin is \"\(origin)\"; allowed: the node's own page")
    }
    guard !Self.isOpen(request) else { return try await next(request, context) }
    if let site = request.headers[.secFetchSite], site != "same-origin", site != "none" {
      throw Problem.forbidden("Sec-Fetch-Site is \"\(site)\"; allowed: the node's own page")
    }
    // `TokenMiddleware` comes next, and refuses a wrong API token.
    guard access.isShown(in: request.headers, isForMetrics: request.uri.path == "/metrics") || request.apiToken != nil
    else { throw Problem.unauthorized }
    return try await next(request, context)
  }

  /// A member's ssh tunnel may have any local port. No name that an attacker controls is among these.
  private static func isTunnelled(_ request: Request) -> Bool {
    let host = request.head.authority.flatMap { HostPort($0) }?.host.lowercased()
    return request.apiToken != nil && ["127.0.0.1", "localhost", "::1"].contains(host)
  }

  /// The page's files, `/health` and `/ready` are open to everybody.
  private static func isOpen(_ request: Request) -> Bool {
    guard request.method == .get || request.method == .head else { return false }
    let path = request.uri.path
    return path == "/health" || path == "/ready" || DashboardSite.file(at: path) != nil
  }
}

/// Requires `Content-Type: application/json` of every request that changes something, even without a body: a form on
/// another page cannot send it. Nor can a form use `PUT`, so that may also carry plain bytes.
struct JSONMiddleware<Context: RequestContext>: RouterMiddleware {
  func handle(
    _ request: Request, context: Context, next: (Request, Context) async throws -> Response
  ) async throws -> Response {
    let writes = [.post, .put, .patch].contains(request.method)
    let isUpload = request.method == .put && request.headers[.contentType] == "application/octet-stream"
    if writes, !isUpload, !request.isJSON { throw Problem.contentType(of: request) }
    return try await next(request, context)
  }
}

extension Request {
  /// Whether the content type is JSON.
  var isJSON: Bool {
    let type = headers[.contentType] ?? ""
    return type.lowercased().split(separator: ";").first?.split(separator: " ") == ["application/json"]
  }
}
