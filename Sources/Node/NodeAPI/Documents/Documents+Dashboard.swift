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
