import NodeAPI
import NodeConsole
import Testing

@testable import P2PNode

@Suite("The subcommands of p2pnode")
struct SubcommandTests {
  private let names = P2PNode.configuration.subcommands.compactMap { $0.configuration.commandName }

  @Test("every declared command is a subcommand, except those that only make sense in the console")
  func declared() {
    #expect(Set(CommandCatalog.names).subtracting(names) == ["help", "quit"])
  }

  @Test("no subcommand is listed twice")
  func unique() {
    #expect(Set(names).count == names.count)
  }
}
