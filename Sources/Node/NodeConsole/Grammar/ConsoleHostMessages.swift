/// What a console and the program that has started it send each other, as lines of JSON on a socket. The testnet adds
/// its commands to the console this way.
package enum ConsoleHostMessage {
  /// The console's end of the socket.
  package static let descriptor: Int32 = 3

  /// A command of the host. It takes the place of a console's command with the same name.
  package struct Command: Codable, Sendable {
    package var name: String
    package var usage: String
    package var summary: String

    package init(name: String, usage: String, summary: String) {
      self.name = name
      self.usage = usage
      self.summary = summary
    }
  }

  /// The node that the console controls.
  package struct Node: Codable, Equatable, Sendable {
    package var name: String
    package var directory: String

    package init(name: String, directory: String) {
      self.name = name
      self.directory = directory
    }
  }

  /// The host's first message.
  package struct Greeting: Codable, Sendable {
    package var commands: [Command]
    /// What those commands take as arguments.
    package var nodeNames: [String]
    package var node: Node

    package init(commands: [Command], nodeNames: [String], node: Node) {
      self.commands = commands
      self.nodeNames = nodeNames
      self.node = node
    }
  }

  /// The console sends a command's words, and gets any number of `output`, and then one of the others.
  package enum Reply: Codable, Sendable {
    case output(String)
    case done(Node)
    case failed(String)
  }
}
