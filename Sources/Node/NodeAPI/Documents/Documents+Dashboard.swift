/// The answer of `POST /v1/dashboard`.
public struct DashboardDocument: Codable, Hashable, Sendable {
  /// The link that opens the dashboard. It contains the owner's token.
  public var url: String

  /// A link.
  public init(url: String) { self.url = url }
}

/// The answer of `GET /v1/ssh-command`.
public struct SSHCommandDocument: Codable, Hashable, Sendable {
  /// A shell command for the node's machine. Followed by a lease's name, it opens a shell in that lease.
  public var sshCommand: String

  /// A command.
  public init(sshCommand: String) { self.sshCommand = sshCommand }
}

extension API {
  /// The dashboard's link. The node starts serving the page if necessary.
  public static let dashboard = APIRoute<NoBody, DashboardDocument>(.post, "dashboard")
  /// How the owner runs ssh to reach a lease.
  public static let sshCommand = APIRoute<NoBody, SSHCommandDocument>(.get, "ssh-command")
  /// The description of this API.
  public static let openAPI = APIRoute<NoBody, RawContent>(.get, "openapi.json")
}
