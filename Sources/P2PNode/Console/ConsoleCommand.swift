import ArgumentParser
import CommandSupport
import Commands
import NodeAPI
import NodeClient
import NodeConsole
import NodeFiles

/// `p2pnode console`: commands one after the other, typed by a person or piped from a script.
struct ConsoleCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "console", abstract: "Trade: watch the market and place orders.",
    discussion: """
      In a terminal, the console starts your node if it is stopped. It has Tab completion and a history, previews an \
      order while you type it, and tells you of fills. Type desk to keep the market on the screen. Commands such as rent \
      and ssh work there too, and a line that starts with ! runs in the shell.

      When input comes from a pipe, each line is a command, # starts a comment, and nothing is asked. The script exits \
      with status 1 if any line failed. With --json, each command prints one document on one line.
      """)

  @OptionGroup var data: DataOption

  @Flag(name: .customLong("json"), help: "Print one JSON document for each command.")
  var isJSON = false

  @Flag(help: "End a script at its first error, instead of continuing.")
  var stopOnError: Bool = false

  @Flag(name: .customLong("hosted"), help: .private)
  var isHosted = false

  func run() async throws {
    let host = isHosted ? try await ConsoleHost() : nil
    try await Console(directory: data.directory, isJSON: isJSON, stopsOnError: stopOnError, host: host).run(
      firstLine: isHosted && Terminal.takesEscapeCodes ? ["desk"] : [])
  }
}

/// `p2pnode desk`: the console, with the desk open.
struct DeskSubcommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "desk", abstract: CommandCatalog["desk"].summary, discussion: CommandCatalog["desk"].details)

  @Argument(help: "The class to show first.")
  var gpuClass: [String] = []

  @OptionGroup var data: DataOption

  func run() async throws {
    guard Terminal.isInteractive else {
      throw Terminal.report("the desk needs a terminal; `p2pnode curve` has its prices")
    }
    try await Console(directory: data.directory).run(firstLine: ["desk"] + gpuClass)
  }
}

/// Connects the console to the terminal or to a script, and to its node.
private struct Console {
  let directory: DataDirectory
  var isJSON: Bool = false
  var stopsOnError: Bool = false
  var host: ConsoleHost?
  let feed: ConsoleFeed = ConsoleFeed()

  /// - Parameter firstLine: the words of a command that runs before the first prompt.
  func run(firstLine: [String]) async throws {
    guard Terminal.isInteractive, let lines = EditedLines(historyPath: directory.historyFile, feed: feed) else {
      guard await session().runScript(PipedLines()) else { throw ExitCode.failure }
      return
    }
    do {
      if host == nil { try await BackgroundNode(directory: directory).ensureRunning() }
    } catch { throw Terminal.report("\(error)") }
    if !firstLine.isEmpty { try await session().interpreter.run(firstLine).finish() }
    while true {
      let node = host?.node
      guard await session().converse(lines) else { throw ExitCode.failure }
      if host?.node == node { return }
    }
  }

  private func session() -> ConsoleSession {
    let directory = host.map { DataDirectory(path: $0.node.directory) } ?? directory
    let format = isJSON ? .json(.singleLine) : CommandInterpreter.Format.text(colours: Terminal.showsColours(.output))
    var interpreter = CommandInterpreter(
      NodeClient(dataDirectory: directory.path), in: directory, format: format, mayAsk: !isJSON)
    if Terminal.isInteractive, Terminal.takesEscapeCodes { interpreter.desk = { [feed] in feed.desk = $0 } }
    if host != nil { interpreter.login = { "ssh \($0.name)" } }
    let shell = ConsoleShell(directory: directory, hasTerminal: Terminal.isInteractive && !isJSON)
    return ConsoleSession(interpreter: interpreter, feed: feed, shell: shell, host: host, stopsOnError: stopsOnError) {
      stream, text in
      // The interpreter has wrapped its results, and has left JSON and CSV alone.
      Terminal.show(stream == .error ? Terminal.wrapped(text, for: stream) : text, to: stream)
    }
  }
}
