import ArgumentParser
import Foundation

/// The help about `p2pnode` itself. ArgumentParser has only one form, which lists every command.
enum RootHelp {
  private static let nameWidth = 11

  /// Nil unless the command line asks for it.
  static func text(for words: [String]) -> String? {
    switch words {
    case [], ["-h"], ["--help"], ["help"]: brief
    case ["help", "all"]: P2PNode.helpMessage()
    default: nil
    }
  }

  /// One screen of 80 by 24.
  private static var brief: String {
    let commands = HelpSection.groups([P2PNode.everydaySection]).flatMap(\.subcommands).map { $0.configuration }
    let rows = commands.map { command in
      let name = (command.commandName ?? "").padding(toLength: nameWidth, withPad: " ", startingAt: 0)
      return "  \(name)\(command.abstract)"
    }
    return """
      \(P2PNode.configuration.abstract)

      USAGE: p2pnode <command>

      \(rows.joined(separator: "\n"))

      \(P2PNode.configuration.discussion)

      p2pnode help COMMAND explains a command, and p2pnode help all lists the others.
      """
  }
}
