import HTTPTypes
import Hummingbird
import NodeFiles

/// API tokens with a budget.
extension APIServer {
  func addTokenRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.get("tokens") { _, _ in try await json(tokens.documents().filter { TokenBook.current ?? $0.name == $0.name }) }
    api.post("tokens") { request, _ in try await json(tokens.create(document(of: request))) }
    api.post("tokens/:name/revoke") { _, context in try await json(tokens.revoke(context.parameters.require("name"))) }
  }
}

/// Holds a request with an API token to the routes that buying and using a machine takes.
struct TokenMiddleware<Context: RequestContext>: RouterMiddleware {
  let tokens: TokenBook
  private let allowed: Set = [
    "GET network", "GET status", "GET book", "GET depth", "GET index", "GET candles", "POST quote", "GET tokens",
    "POST orders", "GET orders/*", "GET leases", "GET leases/*", "GET leases/*/log", "PUT leases/*/setup",
    "POST leases/*/report", "POST leases/*/end", "GET profiles/*", "POST ping",
  ]

  init(tokens: TokenBook) { self.tokens = tokens }

  func handle(_ request: Request, context: Context, next: (Request, Context) async throws -> Response) async throws
    -> Response
  {
    guard let secret = request.apiToken else { return try await next(request, context) }
    let name = try tokens.name(of: secret)
    var parts = request.uri.path.split(separator: "/")
    if parts.count > 2 { parts[2] = "*" }
    guard parts.first == "v1",
      allowed.contains("\(request.method.rawValue) \(parts.dropFirst().joined(separator: "/"))")
    else {
      throw Problem.token(name, "cannot use this route; allowed: \(allowed.sorted().joined(separator: ", "))")
    }
    return try await TokenBook.$current.withValue(name) { try await next(request, context) }
  }
}

extension Request {
  /// The secret of an API token; nil in the owner's requests.
  var apiToken: Substring? { headers[.authorization]?.split(separator: " ").first { $0.hasPrefix(TokenSecret.prefix) } }
}

extension Problem {
  static func token(_ name: String, _ detail: String) -> Problem {
    Problem(
      status: .forbidden, kind: "token", title: "The token does not permit this request",
      detail: "the token \(name) \(detail)")
  }
}
