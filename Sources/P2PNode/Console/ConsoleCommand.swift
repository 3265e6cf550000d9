import ArgumentParser
import CommandSupport
import Commands
import NodeAPI
import NodeClient
import NodeFiles

/// `p2pnode console`: commands one after the other, typed by a person or piped from a script.
struct ConsoleCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "console", abstract: "Open an interactive trading console.",
    discussion: """
      In a terminal, the console has line editing, Tab completion and a history, which is saved in the data \
      directory. It tells you when an order is filled or a node goes silent, and asks you to confirm an order that \
      looks like a mistake. Commands such as rent and ssh work there too, and a line that starts with ! runs in the shell.

      When input comes from a pipe, each line is a command and # starts a comment. The script continues after an \
      error, and exits with status 1 if any line failed. With --json, each command prints one document on one line.
      """)

  @OptionGroup var data: DataOption

  @Flag(name: .customLong("json"), help: "Print one JSON document for each command.")
  var isJSON = false

  @Flag(name: .customLong("hosted"), help: .private)
  var isHosted = false

  func run() async throws {
    let feed = ConsoleFeed()
    let host = isHosted ? try await ConsoleHost() : nil
    guard Terminal.isInteractive, let lines = EditedLines(historyPath: data.directory.historyFile, feed: feed) else {
      guard await session(feed: feed, host: host).runScript(PipedLines()) else { throw ExitCode.failure }
      return
    }
    while true {
      let node = host?.node
      guard await session(feed: feed, host: host).converse(lines) else { throw ExitCode.failure }
      if host?.node == node { return }
    }
  }

  private func session(feed: ConsoleFeed, host: ConsoleHost?) -> ConsoleSession {
    let directory = host.map { DataDirectory(path: $0.node.directory) } ?? data.directory
    let format = isJSON ? .json(.singleLine) : CommandInterpreter.Format.text(colours: Terminal.showsColours(.output))
    var interpreter = CommandInterpreter(
      NodeClient(dataDirectory: directory.path), in: directory, format: format, mayAsk: !isJSON)
    if host != nil { interpreter.login = { "ssh \($0.name)" } }
    let shell = ConsoleShell(directory: directory, hasTerminal: Terminal.isInteractive && !isJSON)
    return ConsoleSession(interpreter: interpreter, feed: feed, shell: shell, host: host) { stream, text in
      // The interpreter has wrapped its results, and has left JSON and CSV alone.
      Terminal.show(stream == .error ? Terminal.wrapped(text, for: stream) : text, to: stream)
    }
  }
}
