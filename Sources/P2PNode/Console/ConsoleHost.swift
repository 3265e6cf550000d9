import CommandSupport
import NodeClient
import NodeConsole
import Synchronization

/// The program that has started this console, and that adds commands to it.
final class ConsoleHost: Sendable {
  private let commands: [ConsoleHostMessage.Command]
  private let nodeNames: [String]
  private let socket: MessageSocket = MessageSocket(descriptor: ConsoleHostMessage.descriptor)
  private let currentNode: Mutex<ConsoleHostMessage.Node>

  init() async throws {
    guard let greeting = try await socket.receive(ConsoleHostMessage.Greeting.self) else {
      throw CommandFailure("--hosted is only for a program that starts the console, such as the testnet")
    }
    commands = greeting.commands
    nodeNames = greeting.nodeNames
    currentNode = Mutex(greeting.node)
  }

  /// A command of the host can change it.
  var node: ConsoleHostMessage.Node { currentNode.withLock { $0 } }

  /// Its commands, with the words that can follow each.
  var completions: [String: [String]] {
    Dictionary(commands.map { ($0.name, $0.usage == $0.name ? [] : nodeNames) }) { first, _ in first }
  }

  var commandNames: [String] { commands.map(\.name) }

  func hasCommand(_ name: String) -> Bool { commands.contains { $0.name == name } }

  /// Its commands, or only the named one.
  func help(for name: String?, colours: Bool) -> String {
    var table = TextTable(["", ""])
    for command in commands where name == nil || command.name == name {
      table.append([.init(command.usage, .bold), .init(command.summary)])
    }
    return table.render(colours: colours, width: Terminal.width)
  }

  /// Shows the command's output as it arrives.
  func run(_ words: [String]) async throws -> CommandResult {
    try socket.send(words)
    while let reply = try await socket.receive(ConsoleHostMessage.Reply.self) {
      switch reply {
      case .output(let text): Terminal.write(text, to: .output)
      case .failed(let reason): return .declined("error: \(reason)")
      case .done(let node):
        currentNode.withLock { $0 = node }
        return CommandResult()
      }
    }
    return CommandResult(isSuccess: false, endsSession: true)
  }
}
