/// Commands that belong together. Each topic is defined in its own folder, next to its declarations.
package struct CommandTopic: Sendable {
  /// The word after `help`.
  package let name: String
  let title: String
  /// The topic's commands, in the order in which `help` lists them.
  package let commands: [any CommandDeclaration]
}

/// All commands of the console.
package enum CommandCatalog {
  /// The word after `help` that lists every topic.
  package static let allTopics: String = "all"

  package static let topics: [CommandTopic] = [
    .desk, .orders, .market, .leases, .standing, .money, .portfolio, .inspection, .session,
  ]

  /// Every command, in the order in which `help` lists them.
  package static let commands: [any CommandDeclaration] = topics.flatMap { $0.commands }

  /// The name of every command.
  package static var names: [String] { commands.map { $0.name } }

  /// The names of the commands that `watch` can repeat.
  static var watchableNames: [String] { commands.filter { $0.isWatchable }.map { $0.name } }

  /// The command that a typed word names, in any case and by any of its aliases.
  package static func command(for word: String) -> (any CommandDeclaration)? {
    let word = word.lowercased()
    return commands.first { $0.name == word || $0.aliases.contains(word) }
  }

  /// The command with a name that the program itself supplies. Traps if there is none.
  package static subscript(name: String) -> any CommandDeclaration {
    guard let command = command(for: name) else { preconditionFailure("no command is named \(name)") }
    return command
  }

  /// Whether parsing `words` needs the network's GPU classes or currency.
  package static func needsNetwork(toParse words: [String]) -> Bool {
    guard let declaration = words.first.flatMap(command(for:)) else { return false }
    guard declaration is WatchDeclaration, words.count > 1 else { return declaration.needsNetwork }
    return command(for: words[1])?.needsNetwork ?? false
  }
}
