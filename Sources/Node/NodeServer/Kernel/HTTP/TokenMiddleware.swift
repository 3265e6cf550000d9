import HTTPTypes
import Hummingbird
import NodeAPI
import NodeFiles

/// Knows the API tokens.
protocol TokenAuthority: Sendable {
  /// The name of a valid token.
  func name(of secret: Substring) throws(Problem) -> String
  /// Throws unless the token of this name is valid.
  func check(name: String) throws(Problem)
}

extension TokenAuthority {
  func isValid(_ secret: Substring) -> Bool { (try? name(of: secret)) != nil }
}

/// Who has made the present request.
enum Caller {
  /// The name of its API token; nil for the owner.
  @TaskLocal static var token: String?
  /// The limit that its token has exceeded. Only routes that may stop something are called despite that.
  @TaskLocal static var excess: Problem?
}

/// Holds a request with an API token to the routes whose declarations allow one.
struct TokenMiddleware: RouterMiddleware {
  typealias Context = APIRequestContext

  /// No limit refuses these, since the meter runs until they succeed. The routes of commands apply the limits themselves,
  /// once they know the command.
  private static let stopping: Set<String> = [
    "POST jobs/*/stop", "POST leases/*/end", "POST rentals/*/end", "POST commands", "POST commands/*",
    "DELETE commands/*",
  ]

  private let tokens: any TokenAuthority
  /// Nil on the Unix socket.
  private let connections: TokenConnections?
  private let allowed: Set<String>

  init(tokens: any TokenAuthority, connections: TokenConnections?, routes: Routes) {
    self.tokens = tokens
    self.connections = connections
    let open = routes.entries.filter { $0.access == .token }
    allowed = Set(open.map { "\($0.method.rawValue) \($0.path.replacing(/:\w+/, with: "*"))" })
  }

  func handle(_ request: Request, context: Context, next: (Request, Context) async throws -> Response) async throws
    -> Response
  {
    guard let name = try tokenName(of: request) else { return try await next(request, context) }
    let excess = request.apiToken.flatMap { connections?.count(on: context.channel, name: name, secret: $0) }
    let parts = request.uri.path.split(separator: "/")
    var pattern = parts
    if pattern.count > 2 { pattern[2] = "*" }
    let routes = [parts, pattern].map { "\(request.method.rawValue) \($0.dropFirst().joined(separator: "/"))" }
    guard parts.first == "v1", routes.contains(where: allowed.contains) else {
      throw excess
        ?? Problem.token(
          name, "cannot use this route; only the node's owner can \(request.method) \(request.uri.path)")
    }
    if let excess, !routes.contains(where: Self.stopping.contains) { throw excess }
    return try await Caller.$token.withValue(name) {
      try await Caller.$excess.withValue(excess) { try await next(request, context) }
    }
  }

  private func tokenName(of request: Request) throws -> String? {
    if connections == nil, let name = request.headers[.tokenName] {
      try tokens.check(name: name)
      return name
    }
    if let secret = request.apiToken { return try tokens.name(of: secret) }
    // The owner sends nothing on the socket, so a mistyped token must not get the owner's rights there.
    guard connections != nil || request.headers[.authorization] == nil else {
      var problem = Problem.unauthorized
      problem.detail = "send a secret that `p2pnode token create` has printed, or as the owner no Authorization header"
      throw problem
    }
    return nil
  }
}

extension Request {
  /// The secret of an API token; nil in the owner's requests.
  var apiToken: Substring? { headers[.authorization]?.split(separator: " ").first { $0.hasPrefix(TokenSecret.prefix) } }
}

extension Problem {
  static func overLimit(_ detail: String) -> Problem {
    Problem(status: .tooManyRequests, kind: "limit", title: "The token has reached a limit", detail: detail)
  }

  static func token(_ name: String, _ detail: String) -> Problem {
    Problem(
      status: .forbidden, kind: "token", title: "The token does not permit this request",
      detail: "the token \(name) \(detail)")
  }
}
