import HTTPTypes
import Hummingbird
import NodeAPI
import NodeFiles

/// Knows the API tokens.
protocol TokenAuthority: Sendable {
  /// The name of a valid token.
  func name(of secret: Substring) throws(Problem) -> String
}

/// Who has made the present request.
enum Caller {
  /// The name of its API token; nil for the owner.
  @TaskLocal static var token: String?
}

/// Holds a request with an API token to the routes whose declarations allow one.
struct TokenMiddleware<Context: RequestContext>: RouterMiddleware {
  private let tokens: any TokenAuthority
  private let allowed: Set<String>

  init(tokens: any TokenAuthority, routes: Routes) {
    self.tokens = tokens
    let open = routes.entries.filter { $0.access == .token }
    allowed = Set(open.map { "\($0.method.rawValue) \($0.path.replacing(/:\w+/, with: "*"))" })
  }

  func handle(_ request: Request, context: Context, next: (Request, Context) async throws -> Response) async throws
    -> Response
  {
    guard let secret = request.apiToken else { return try await next(request, context) }
    let name = try tokens.name(of: secret)
    let parts = request.uri.path.split(separator: "/")
    var pattern = parts
    if pattern.count > 2 { pattern[2] = "*" }
    let routes = [parts, pattern].map { "\(request.method.rawValue) \($0.dropFirst().joined(separator: "/"))" }
    guard parts.first == "v1", routes.contains(where: allowed.contains) else {
      throw Problem.token(name, "cannot use this route; allowed: \(allowed.sorted().joined(separator: ", "))")
    }
    return try await Caller.$token.withValue(name) { try await next(request, context) }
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
