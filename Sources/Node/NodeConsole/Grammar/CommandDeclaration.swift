/// One command: its name, help, parser and completion. If the parser returns `.call`, it is the whole command.
///
/// The console's `help` and Tab key and the subcommand of `p2pnode` are all derived from the declaration. It lives in
/// its topic's folder and is listed in that ``CommandTopic``.
package protocol CommandDeclaration: Sendable {
  /// The declaration. It has no state, so its type is enough to create it.
  init()

  /// The first word of the line, in lowercase.
  var name: String { get }
  /// Other words for the command. By default there are none.
  var aliases: [String] { get }
  /// The form of the line. By default, the name alone.
  var usage: String { get }
  /// What the command does, in one line.
  var summary: String { get }
  /// How to use the command, with at least one line that starts with `Example: `. By default, only such a line.
  var details: String { get }

  /// Whether parsing needs the network's GPU classes or currency, which takes a request to the node.
  var needsNetwork: Bool { get }
  /// Whether typographic dashes stay as typed, as they must in a file name or in free text. By default they become
  /// hyphens.
  var keepsDashes: Bool { get }
  /// Whether it asks before it acts, and so takes `--yes` in a shell.
  var asks: Bool { get }
  /// Whether a shell argument is split at spaces, so that the whole line can be quoted.
  var splitsShellArguments: Bool { get }
  /// Whether `watch` can repeat the command.
  var isWatchable: Bool { get }
  /// Whether a team's member may run it from another computer. It must then read no file that its words name, except
  /// through the `UsersComputer`.
  var isForMembers: Bool { get }
  /// The keywords that can follow the name. By default there are none.
  var firstWords: [String] { get }

  /// Reads the words after the name. The caller reports any words that are left over.
  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command
  /// Reads the words after `watch` and the name. The result must not change anything. By default, ``parse(_:with:)``.
  func parseWatched(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command
  /// The words that can follow `arguments`, the complete lowercase words after the name. By default,
  /// ``firstWords`` and then nothing.
  func complete(after arguments: [String], with completion: CommandCompletion) -> [String]
}

extension CommandDeclaration {
  package var aliases: [String] { [] }
  package var usage: String { name }
  package var details: String { "Example: \(name)" }
  package var needsNetwork: Bool { false }
  package var keepsDashes: Bool { false }
  package var asks: Bool { false }
  package var splitsShellArguments: Bool { false }
  package var isWatchable: Bool { false }
  package var isForMembers: Bool { false }
  package var firstWords: [String] { [] }

  package func parseWatched(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    try parse(&reader, with: parser)
  }

  package func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? firstWords : []
  }
}
