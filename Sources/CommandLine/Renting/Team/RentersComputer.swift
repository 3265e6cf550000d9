import CommandSupport
import NodeAPI
import NodeFiles
import TaskFiles

/// What renting needs of the computer at which a command was typed.
protocol RentersComputer: UsersComputer {
  /// Brings a task's sources to the node's computer, and makes its mounts lead there.
  ///
  /// - Returns: nil if they are there already.
  func upload(_ file: inout TaskFile, variables: [String: String], to directory: DataDirectory) throws -> Upload?

  /// Runs `ssh` with the user's words, and exits with its status.
  ///
  /// - Parameter advice: a sentence for a new shell to show.
  func logIn(to lease: LeaseDocument, _ words: [String], advice: String?, _ hosts: SSHHosts) async throws -> Never
  func open(_ tunnel: ToolTunnel) async throws
}

extension User {
  static var rentersComputer: any RentersComputer {
    if let session = computer.session { MembersComputer(session) } else { NodesComputer() }
  }
}

extension NodesComputer: RentersComputer {
  func upload(_ file: inout TaskFile, variables: [String: String], to directory: DataDirectory) -> Upload? { nil }

  func logIn(to lease: LeaseDocument, _ words: [String], advice: String?, _ hosts: SSHHosts) async throws -> Never {
    try await hosts.logIn(to: lease, words, advice: advice)
  }

  func open(_ tunnel: ToolTunnel) async throws { try await tunnel.run() }
}
