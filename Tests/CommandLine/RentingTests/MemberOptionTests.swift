import ArgumentParser
import NodeConsole
import Testing

@testable import CommandSupport
@testable import P2PNode
@testable import Renting

/// A member's command runs on the node's computer, as its user. Before you add a word here, check that its value names no
/// file, variable or port of that computer, or reaches them only through the `UsersComputer`.
@Suite("What a team's member can type")
struct MemberOptionTests {
  private static let machine =
    "--cores --ram --disk --bandwidth --driver --cuda --compute --usable-vram --vram-speed --disk-speed --measured --probed"
  private static let line = "<word> --data --json"

  private static let reviewed: [String: String] = [
    "book": line, "curve": line, "classes": line, "quote": line, "leases": line, "rentals": line,
    "lease": line + " --yes", "extend": line + " --yes", "end": line + " --yes",
    "list": "--data --month --json",
    "templates": "<name> --json --data",
    "ssh": "<word> --data",
    "open": "<lease> --port --data",
    "jobs": "<action> --data --sweep --follow --yes --json",
    "job": "<id> <action> <value> --data --follow --json",
    // A member's command never starts the node, so it does not read the passphrase.
    "rent": machine + " <gpu> --gpus --for --at-most --workspace --no-save --max-price --template --image "
      + "--entrypoint --port --env "
      + "--near --provider --stop-idle --attended --interruptible --partial-market --yes --later --wait --dry-run "
      + "--detach --json --data --passphrase-file",
    "launch": machine + " <task> <command> --data --name --sweep --max-running --gpus --nodes --class --for --at-most "
      + "--max-price --step --unattended --grace --resume --new-machine --interruptible --partial-market --direct-buckets --patience "
      + "--near --image --template --python --unchecked --outputs --env --secret --env-file --serve --yes --dry-run "
      + "--verbose --detach --json",
  ]

  private func leaves(of command: any ParsableCommand.Type) -> [any ParsableCommand.Type] {
    let subcommands = command.configuration.subcommands
    return subcommands.isEmpty ? [command] : subcommands.flatMap(leaves)
  }

  /// The options and arguments in its help, hidden ones too.
  private func words(of command: any ParsableCommand.Type) -> Set<String> {
    let help = P2PNode.helpMessage(for: command, includeHidden: true, columns: 1000)
    let rows = help.split(separator: "\n").drop { !["ARGUMENTS:", "OPTIONS:"].contains($0) }
    let names = rows.compactMap { $0.prefixMatch(of: /\s{2}(<\S+>|-[\w-]+(?:, -[\w-]+)*)/)?.1 }
    let all = names.flatMap { $0.split(separator: ", ") }.filter { $0.count > 2 }
    return Set(all.map(String.init)).subtracting(["--help", "--version"])
  }

  /// Some commands need arguments, which may also decide who can run them.
  private func isForMembers(_ command: any ParsableCommand.Type) -> Bool {
    guard command is any AccessDeclaring.Type else { return false }
    let parsed = [[], ["a"]].compactMap { try? command.parse($0) }
    return parsed.isEmpty || parsed.contains { CommandAccess(of: $0) == .member }
  }

  @Test("each option of a member's command has been reviewed")
  func options() {
    let commands = leaves(of: P2PNode.self).filter(isForMembers)
    #expect(Set(commands.map { $0._commandName }) == Set(Self.reviewed.keys))
    for command in commands {
      let known = Set((Self.reviewed[command._commandName] ?? "").split(separator: " ").map(String.init))
      #expect(words(of: command).symmetricDifference(known) == [], "\(command._commandName)")
    }
  }

  @Test("so has each word that the commands read themselves")
  func ownWords() {
    let parts = ["template", "image", "command", "port", "env", "key", "stop-idle", "unattended", "without"]
    #expect(SetupDraft.Part.allCases.map(\.rawValue) == parts)
    let actions = ["show", "logs", "budget", "unattended", "stop", "resume", "results", "discard", "run"]
    #expect(JobCommand.Action.allCases.map(\.rawValue) == actions)
  }

  @Test("a command that declares nothing is the owner's, and a runner is nobody's")
  func defaults() throws {
    #expect(CommandAccess(of: try WorkspacesCommand.parse([])) == .owner)
    #expect(CommandAccess(of: try JobCommand.parse(["3fa2", "run"])) == .internal)
  }
}
