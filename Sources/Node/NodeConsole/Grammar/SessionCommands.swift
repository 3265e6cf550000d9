import NodeAPI

extension CommandTopic {
  /// Commands that control the console or the node.
  package static let session = CommandTopic(
    name: "console", title: "The console",
    commands: [
      WatchDeclaration(), HelpDeclaration(), ReloadDeclaration(), StopDeclaration(), QuitDeclaration(),
    ])
}

struct WatchDeclaration: CommandDeclaration {
  let name = "watch"
  let usage = "watch COMMAND …"
  let summary = "Show a command's output and keep it up to date."

  // Computed, because the catalog that it reads contains this declaration.
  var details: String {
    """
    COMMAND is one of these, followed by its usual arguments:
    \(CommandCatalog.watchableNames.joined(separator: ", ")).

    Press q or Ctrl-C to quit. From the shell into a pipe, it prints each new answer.

    Example: watch book h100-sxm-80g
    Example: watch orders
    """
  }

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let word = try reader.next("the command to watch")
    guard let watched = CommandCatalog.command(for: word), watched.isWatchable else {
      throw reader.failure(.unknownWord(word, allowed: CommandCatalog.watchableNames))
    }
    return .watch(try watched.parseWatched(&reader, with: parser))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? CommandCatalog.watchableNames : completion.words(after: arguments)
  }
}

struct HelpDeclaration: CommandDeclaration {
  let name = "help"
  let aliases = ["?"]
  let usage = "help [COMMAND | TOPIC | all]"
  let summary = "List the commands, or explain one."
  let details = "Example: help bid"

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.isAtEnd else { return .help(nil) }
    let word = try reader.next("a command")
    if Self.topicNames.contains(word.lowercased()) { return .help(word.lowercased()) }
    guard let command = CommandCatalog.command(for: word) else { throw reader.failure(.unknownCommand(word)) }
    return .help(command.name)
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? CommandCatalog.names + Self.topicNames : []
  }

  private static var topicNames: [String] { CommandCatalog.topics.map(\.name) + [CommandCatalog.allTopics] }
}

struct ReloadDeclaration: CommandDeclaration {
  let name = "reload"
  let summary = "Apply your changes to config.yaml."
  let details = """
    If the file has an error, nothing changes. Leases are not disturbed.

    Example: reload
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .call(API.reloadSettings) { _, status in
      let pending = status.needsRestart.map { " Restart the node to apply: \($0.joined(separator: ", "))" }
      return "The settings have been reloaded." + (pending ?? "")
    }
  }
}

struct StopDeclaration: CommandDeclaration {
  let name = "stop"
  let summary = "Stop the node."

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .stop
  }
}

struct QuitDeclaration: CommandDeclaration {
  let name = "quit"
  let aliases = ["exit"]
  let summary = "Leave the console."

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .quit
  }
}
