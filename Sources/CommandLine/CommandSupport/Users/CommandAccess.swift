import ArgumentParser
import NodeAPI
import NodeFiles

/// Who may run a command.
package enum CommandAccess {
  /// Only the node's owner. That holds for every command that says nothing else.
  case owner
  /// Also an API token on the node's computer. The command reaches the node through ``DataOption/client``, and touches no
  /// other token's files.
  case token
  /// Also a team's member. The command takes its input only from the ``UsersComputer``, and `MemberOptionTests` lists its
  /// options.
  case member
  /// The node, its runners and the program inside a container, which get a token's variable only by accident.
  case `internal`

  package init(of command: any ParsableCommand) {
    let isHelp = type(of: command).configuration.commandName == "help"
    self = isHelp ? .member : (command as? any AccessDeclaring)?.access ?? .owner
  }

  /// Throws unless the present user may run such a command.
  package func admit(_ command: any ParsableCommand) throws {
    let name = type(of: command).configuration.commandName ?? "this command"
    guard User.computer.hasNode || self == .member else {
      throw CommandFailure(
        "\(name) runs only on the node's own computer. Ask its owner, or run `p2pnode logout` to use your own")
    }
    guard let secret = InheritedToken.secret, self != .internal, name != "help" else { return }
    let variable = InheritedToken.variable
    // Some commands do not ask the node, which would refuse it.
    guard secret.hasPrefix(TokenSecret.prefix) else {
      throw CommandFailure(
        "\(variable) must start with \(TokenSecret.prefix). Set it to the secret that `p2pnode token create` prints")
    }
    guard self != .owner else { throw CommandFailure("an API token cannot use \(name); unset \(variable)") }
  }
}

/// A command that others than the owner may run.
package protocol AccessDeclaring {
  var access: CommandAccess { get }
}
