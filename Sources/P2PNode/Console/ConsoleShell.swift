import CommandSupport
import Foundation
import NodeConsole
import NodeFiles
import Programs

/// The commands that exist only in the shell, as the console meets them.
struct ConsoleShell: Sendable {
  /// These use the console's node, and then return. The others set up, run or replace a node.
  static let runnable: [String] = [
    "dashboard", "export", "job", "jobs", "launch", "open", "rent", "serve", "service", "services", "ssh",
    "ssh-config", "statement", "token", "workspace", "workspaces",
  ]

  let directory: DataDirectory
  /// Whether a person is typing. A script's input is not a child's to read.
  let hasTerminal: Bool

  var help: String {
    "These work as in the shell: \(Self.runnable.joined(separator: ", ")). So does any line that starts with !. "
      + "A command that only shows something can end in --json, | PROGRAM or > FILE."
  }

  func hasCommand(_ name: String) -> Bool {
    P2PNode.commandNames.contains(name) && CommandCatalog.command(for: name) == nil
  }

  /// Runs a subcommand of `p2pnode`, or says what to type for it.
  func run(_ words: [String]) async throws -> CommandResult {
    guard hasTerminal, Self.runnable.contains(words[0]) else {
      let line = [Program.ownPath, words[0], "--data", directory.path] + words.dropFirst()
      throw CommandFailure(
        "\(words[0]) is a command of the shell. Type there: \(line.map(\.shellWord).joined(separator: " "))")
    }
    return try await runInForeground(Program.ownPath, words)
  }

  /// The line of the shell for a command whose output goes to a program or a file; nil for any other line. In a pipe
  /// nothing is asked, so only commands that change nothing qualify.
  func script(forRedirected line: String) -> String? {
    guard let (words, rest) = try? CommandParser.words(of: line, before: ["|", ">", ">>"]), !rest.isEmpty,
      let command = words.first.flatMap(CommandCatalog.command(for:)),
      command.isWatchable || ["quote", "receipts", "news", "classes", "watch"].contains(command.name)
    else { return nil }
    return (["p2pnode", command.name] + words.dropFirst()).map(\.shellWord).joined(separator: " ") + " " + rest
  }

  /// Runs a line of the shell, in which `p2pnode` is this program and means the console's node.
  func run(script: String) async throws -> CommandResult { try await runInForeground("/bin/sh", ["-c", script]) }

  private func runInForeground(_ path: String, _ arguments: [String]) async throws -> CommandResult {
    var environment = ProcessInfo.processInfo.environment
    let ownFolder = URL(fileURLWithPath: Program.ownPath).deletingLastPathComponent().path
    environment["PATH"] = ([ownFolder] + [environment["PATH"]].compactMap(\.self)).joined(separator: ":")
    environment["P2PNODE_DATA"] = URL(fileURLWithPath: directory.path).path
    let streams = [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO]
    let child = try Program.spawn(path, arguments, streams: streams, environment: environment, inOwnGroup: false).get()
    return CommandResult(isSuccess: await ProcessExit.of(child) == .status(0))
  }
}
