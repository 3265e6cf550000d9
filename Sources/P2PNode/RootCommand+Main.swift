import ArgumentParser
import CommandSupport
import Glibc
import NodeAPI
import Programs

extension P2PNode {
  private static var commands: [CommandConfiguration] {
    let groups = configuration.groupedSubcommands.flatMap(\.subcommands) + configuration.ungroupedSubcommands
    return groups.map { $0.configuration }
  }

  static var commandNames: [String] { commands.compactMap(\.commandName) }

  /// What is wrong with the first word of a command line; nil when it is a command or an option.
  static func complaint(about words: some Collection<String>) -> String? {
    let names = commandNames + ["help"]
    let aliases = commands.flatMap(\.aliases)
    guard let word = words.first, !word.hasPrefix("-"), !names.contains(word), !aliases.contains(word) else {
      return nil
    }
    let near = NearestWord.question(for: word, among: names.sorted()).map { $0 + " " } ?? ""
    return "error: \"\(TerminalText.clean(word))\" is not a command; \(near)p2pnode help all lists the commands"
  }

  /// Runs the command in the process's arguments. For an unknown command the nearest one is suggested.
  static func main() async {
    _ = PassphraseSource.inherited
    _ = InheritedToken.secret
    _ = Program.ownPath
    let words = User.computer.words
    if let help = RootHelp.text(for: words) { return Terminal.write(help, to: .output) }
    if let complaint = complaint(about: words) {
      Terminal.write(complaint, to: .error)
      Glibc.exit(ExitCode.validationFailure.rawValue)
    }
    do {
      var command = try await parse(reportingJSON: words)
      try admit(command, words: words)
      guard var asynchronous = command as? any AsyncParsableCommand else { return try command.run() }
      try await asynchronous.run()
    } catch {
      exit(withError: error)
    }
  }

  private static func wantsJSON(_ words: [String]) -> Bool { words.prefix { $0 != "--" }.contains("--json") }

  private static func admit(_ command: any ParsableCommand, words: [String]) throws {
    do { try CommandAccess(of: command).admit(command) } catch {
      if wantsJSON(words) { try Terminal.put(.badCommand("\(error)")) }
      throw Terminal.report("\(error)")
    }
  }

  /// A line that cannot be parsed never reaches the command that would honour its `--json`.
  private static func parse(reportingJSON words: [String]) async throws -> any ParsableCommand {
    do {
      return try await asyncParseAsRoot(words)
    } catch {
      guard wantsJSON(words), !exitCode(for: error).isSuccess else { throw error }
      try Terminal.put(.badCommand(message(for: error)))
      throw error
    }
  }
}
