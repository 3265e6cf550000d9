import NodeAPI
import NodeConsole
import Testing

@testable import P2PNode
@testable import Renting

@Suite("The subcommands of p2pnode")
struct SubcommandTests {
  private let names = P2PNode.configuration.subcommands.compactMap { $0.configuration.commandName }

  @Test("every declared command is a subcommand, except those that only make sense in the console")
  func declared() {
    #expect(Set(CommandCatalog.names).subtracting(names) == ["help", "quit"])
  }

  @Test("--help fits one screen, and help all lists every command")
  func help() throws {
    let brief = try #require(RootHelp.text(for: ["--help"]))
    let lines = brief.split(separator: "\n", omittingEmptySubsequences: false)
    #expect(lines.count < 24 && lines.allSatisfy { $0.count <= 80 }, "\(brief)")
    #expect(["rent", "extend", "end", "pay"].allSatisfy { brief.contains("\n  \($0) ") })

    let all = try #require(RootHelp.text(for: ["help", "all"]))
    let shown = P2PNode.configuration.subcommands.map { $0.configuration }.filter(\.shouldDisplay)
    #expect(shown.compactMap(\.commandName).filter { !all.contains("\n  \($0)") } == [])
    #expect(RootHelp.text(for: ["help", "rent"]) == nil)
  }

  @Test("help does not offer the actions that only p2pnode itself uses")
  func internalActions() throws {
    #expect(!P2PNode.helpMessage(for: WorkspaceCommand.self).contains("keep"))
    #expect(try WorkspaceCommand.parse(["thesis", "keep"]).action == .keep)
  }

  @Test("no subcommand is listed twice")
  func unique() {
    #expect(Set(names).count == names.count)
  }
}
