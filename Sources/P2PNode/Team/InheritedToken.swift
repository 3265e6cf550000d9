import ArgumentParser
import Foundation
import NodeAPI
import NodeClient
import NodeFiles

/// The API token in `P2PNODE_TOKEN`. Every command either obeys it or refuses to run.
enum InheritedToken {
  private static let variable: String = "P2PNODE_TOKEN"

  /// The variable is removed, so that a node or a runner that this process starts does not take it for its own.
  static let secret: String? = {
    guard let value = getenv(variable) else { return nil }
    defer { unsetenv(variable) }
    return String(cString: value).trimmingCharacters(in: .whitespacesAndNewlines)
  }()

  /// For a task that is given the variable with `--env`.
  static var asVariable: [String: String] { secret.map { [variable: $0] } ?? [:] }

  /// Throws unless the command can run under the token, or there is none.
  static func admit(_ command: any ParsableCommand) throws {
    guard let secret else { return }
    let name = type(of: command).configuration.commandName ?? "this command"
    guard name != "help" else { return }
    guard RemoteUser.current == nil || RemoteUser.mayRun(command) else {
      throw JobError(
        "\(name) runs only on the node's own computer. Ask its owner, or run `p2pnode logout` to use your own")
    }
    guard !actsForNobody(command) else { return }
    // On the node's socket anything else would count as the owner.
    guard secret.hasPrefix(TokenSecret.prefix) else {
      throw JobError(
        "\(variable) must start with \(TokenSecret.prefix). Set it to the secret that `p2pnode token create` prints")
    }
    guard obeys(command) else { throw JobError("an API token cannot use \(name); unset \(variable)") }
  }

  /// The node, its runners and the program inside a container get the variable only by accident.
  private static func actsForNobody(_ command: any ParsableCommand) -> Bool {
    switch command {
    case is RunCommand, is InsideCommand: true
    case let job as JobCommand: job.action == .run
    case let service as ServiceCommand: service.action == .run
    case let workspace as WorkspaceCommand: workspace.action == .keep
    default: false
    }
  }

  /// These reach the node through ``DataOption/client``, and touch no other token's files.
  private static func obeys(_ command: any ParsableCommand) -> Bool {
    switch command {
    case is any NodeCommand, is RentCommand, is SSHCommand, is ConnectCommand, is OpenCommand: true
    case is LaunchCommand, is JobsCommand, is JobCommand, is MCPCommand, is TokenCommand.List, is TemplatesCommand: true
    default: false
    }
  }
}

extension NodeClient {
  /// A client with the rights of the command's user: those of ``InheritedToken``, or else the owner's.
  init(forUserOf directory: DataDirectory) {
    self.init(dataDirectory: directory.path)
    token = InheritedToken.secret
  }

  /// The token under which it asks; nil for the owner.
  func ownToken() async throws -> TokenDocument? {
    guard token != nil else { return nil }
    return try await call(API.tokens).first
  }
}
