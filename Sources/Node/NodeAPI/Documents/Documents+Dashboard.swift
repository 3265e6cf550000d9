/// The link to the dashboard.
public struct DashboardDocument: Codable, Hashable, Sendable {
  /// The link. It contains the owner's access token.
  public var url: String

  public init(url: String) { self.url = url }
}

/// How to open a shell in a lease of this node.
public struct SSHCommandDocument: Codable, Hashable, Sendable {
  /// A shell command for the node's machine. Append a space and the lease's `host`. It includes `--data` and `sudo` if
  /// this node needs them.
  public var sshCommand: String
  /// Add a lease's name and `--port PORT` to forward a port.
  public var openCommand: String

  public init(sshCommand: String, openCommand: String) {
    self.sshCommand = sshCommand
    self.openCommand = openCommand
  }
}

extension API {
  /// The dashboard's link. The node starts serving the page if necessary.
  public static let dashboard = APIRoute<NoBody, DashboardDocument>(.post, "dashboard")
  /// How the owner runs ssh to reach a lease.
  public static let sshCommand = APIRoute<NoBody, SSHCommandDocument>(.get, "ssh-command")
  /// The description of this API.
  public static let openAPI = APIRoute<NoBody, RawContent>(.get, "openapi.json")
}
