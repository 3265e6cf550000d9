import ArgumentParser
import NodeConsole

/// A section of `p2pnode --help`. The sections together define which subcommands exist.
struct HelpSection {
  /// One or more subcommands in a section.
  enum Entry {
    /// A subcommand with a type of its own.
    case command(any ParsableCommand.Type)
    /// The commands of a topic, except those that another entry places. A new declaration appears here.
    case topic(CommandTopic)

    /// Places one declared command away from the rest of its topic.
    static func declared(_ name: String) -> Entry { .command(CommandCatalog[name].subcommand) }
  }

  let title: String
  let entries: [Entry]

  /// The sections as ArgumentParser takes them.
  static func groups(_ sections: [HelpSection]) -> [CommandGroup] {
    var placed: Set<String?> = []
    for case .command(let type) in sections.flatMap(\.entries) {
      placed.insert(type.configuration.commandName)
    }
    return sections.map { section in
      let subcommands = section.entries.flatMap { entry -> [any ParsableCommand.Type] in
        switch entry {
        case .command(let type): [type]
        case .topic(let topic): topic.commands.filter { !placed.contains($0.name) }.map { $0.subcommand }
        }
      }
      return CommandGroup(name: section.title, subcommands: subcommands)
    }
  }
}
