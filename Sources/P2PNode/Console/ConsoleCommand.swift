import ArgumentParser
import NodeAPI
import NodeClient

/// `p2pnode console`: commands one after the other, typed by a person or piped from a script.
struct ConsoleCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "console", abstract: "Open an interactive trading console.",
    discussion: """
      In a terminal, the console has line editing, Tab completion and a history, which is saved in the data \
      directory. It tells you when an order is filled or a node goes silent, and asks you to confirm an order that \
      looks like a mistake.

      When input comes from a pipe, each line is a command and # starts a comment. The script continues after an \
      error, and exits with status 1 if any line failed. With --json, each command prints one document on one line.
      """)

  @OptionGroup var data: DataOption

  @Flag(name: .customLong("json"), help: "Print one JSON document for each command.")
  var isJSON = false

  func run() async throws {
    let directory = data.directory
    let format = isJSON ? .json(.singleLine) : CommandInterpreter.Format.text(colours: Terminal.showsColours(.output))
    let client = NodeClient(dataDirectory: directory.path)
    let screen = Terminal.isInteractive ? TerminalScreen() : nil
    let feed = ConsoleFeed()
    let session = ConsoleSession(
      interpreter: CommandInterpreter(
        client: client, format: format, screen: screen,
        question: Terminal.isInteractive && !isJSON ? TerminalQuestion.ask : nil,
        login: SSHHosts.login(by: directory), width: { Terminal.width }), feed: feed
    ) { stream, text in
      // The interpreter has wrapped its results, and has left JSON and CSV alone.
      Terminal.show(stream == .error ? Terminal.wrapped(text, for: stream) : text, to: stream)
    }
    let isSuccess: Bool
    if Terminal.isInteractive, let lines = EditedLines(historyPath: directory.historyFile, feed: feed) {
      isSuccess = await session.converse(lines)
    } else {
      isSuccess = await session.runScript(PipedLines())
    }
    guard isSuccess else { throw ExitCode.failure }
  }
}
