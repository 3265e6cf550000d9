import Foundation
import NodeClient
import NodeConsole
import Programs

/// `p2pnode console` as a child process on this process's terminal. It stays in the terminal's foreground group, since it
/// could not read from the terminal in another.
enum ConsoleProcess {
  /// Runs the console and answers its commands for the testnet, until it ends. Cancellation ends the console and restores
  /// the terminal.
  ///
  /// - Parameter folder: where the files go that its user saves.
  static func run(executable: String, in folder: String, commands: NetworkCommands) async throws {
    var settings = termios()
    let hasSettings = tcgetattr(STDIN_FILENO, &settings) == 0
    defer { if hasSettings { tcsetattr(STDIN_FILENO, TCSADRAIN, &settings) } }
    var ends: [Int32] = [0, 0]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      throw TestnetError.console(reason: String(cString: strerror(errno)))
    }
    defer { close(ends[0]) }
    let words = [executable, "console", "--hosted", "--data", place(of: commands.current).directory]
    let started = Program.spawn(
      "/usr/bin/env", ["--chdir", folder] + words, streams: [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO, ends[1]],
      environment: ProcessInfo.processInfo.environment, inOwnGroup: false)
    close(ends[1])
    let console = try started.get()
    let socket = MessageSocket(descriptor: ends[0])
    try await withTaskCancellationHandler {
      try await serve(commands, on: socket)
    } onCancel: {
      kill(console, SIGTERM)
    }
    _ = await ProcessExit.of(console)
  }

  private static func serve(_ commands: NetworkCommands, on socket: MessageSocket) async throws {
    var commands = commands
    let names = commands.fleet.nodes.map(\.name)
    let node = place(of: commands.current)
    try socket.send(ConsoleHostMessage.Greeting(commands: NetworkCommands.all, nodeNames: names, node: node))
    while let words = try await socket.receive([String].self) {
      do {
        try await commands.run(words) { try? socket.send(ConsoleHostMessage.Reply.output($0)) }
        try socket.send(ConsoleHostMessage.Reply.done(place(of: commands.current)))
      } catch {
        try socket.send(ConsoleHostMessage.Reply.failed("\(error)"))
      }
    }
  }

  private static func place(of node: TestnetNode) -> ConsoleHostMessage.Node {
    .init(name: node.name, directory: URL(fileURLWithPath: node.directory).path)
  }
}
