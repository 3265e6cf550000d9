import Market
import NodeAPI
import Testing

@testable import P2PNode
@testable import Renting

@Suite("Machine requirements")
struct RequirementTests {
  @Test("rent, launch, serve, MCP and the page take each figure alike", arguments: MachineDemand.Figure.allCases)
  func alike(figure: MachineDemand.Figure) throws {
    let row = RequirementDocument(figure)
    let wanted = try #require(MachineDemand(figure, atLeast: row.example))
    #expect(wanted.figures == [figure])

    let words = ["--\(row.name)", row.example]
    #expect(try RentalOptions.parse(words).requirements.demand() == wanted)
    #expect(try LaunchOptions.parse(words).machine.demand() == wanted)
    #expect(try ServeOptions.parse(words).machine.demand() == wanted)
    #expect(try NodeJSON.text(MCPTool.launch.definition).contains("\"\(row.name.replacing("-", with: "_"))\""))
    var fromPage = RequirementsDocument()
    fromPage.atLeast = [row.name: row.example]
    #expect(try MachineDemand(fromPage) == wanted)
    fromPage.atLeast = [row.name: "plenty"]
    #expect(throws: OrderError.self) { try MachineDemand(fromPage) }
  }

  @Test("a size without a unit is in gigabytes")
  func bareSize() {
    #expect(MachineDemand(.memory, atLeast: "64") == MachineDemand(.memory, atLeast: "64g"))
  }
}
