import Market
import NodeAPI
import NodeConsole
import Testing

@testable import APIFixtures

@Suite("Short ways to name GPUs and orders")
struct ShortOrderTests {
  private func parse(_ line: String) throws(CommandError) -> Command {
    let catalogue = GPUCatalogue.classes.map {
      NetworkDocument.GPUClassDocument(
        id: $0.id, vendor: $0.vendor, model: $0.model, interface: $0.interface, vramMib: $0.vramMiB,
        boardPowerWatts: $0.boardPowerWatts)
    }
    var short = CommandParser(
      gpuClasses: catalogue.map(\.id), currency: "USD", now: parser.now, calendar: parser.calendar)
    short.catalogue = catalogue
    return try short.parse(CommandParser.words(of: line))
  }

  @Test("a bid accepts every class of a model, each once")
  func model() throws {
    let both = try parse("bid 1 rtx4090-48g,rtx4090-24g at 0.40 for 1h")
    #expect(try parse("bid 1 4090 at 0.40 for 1h") == both)
    #expect(try parse("bid 1 4090,rtx4090-24g at 0.40 for 1h") == both)
    #expect(try parse("bid 2 5090") == .order(.proposeBid(gpus: 2, gpuClasses: ["rtx5090-32g"])))
  }

  @Test("where one class is needed, a model with several is refused with their names")
  func ambiguous() throws {
    #expect(try parse("book 5090") == parse("book rtx5090-32g"))
    for line in ["offer 1 4090 at 0.40 for 1h", "book 4090"] {
      let error = #expect(throws: CommandError.self) { try parse(line) }
      #expect(error?.description.contains("can mean rtx4090-48g or rtx4090-24g") == true)
    }
  }

  @Test("a small share of a core is not shown as none")
  func cores() {
    var machine = MachineDocument(gpus: 1)
    machine.millicores = 15
    #expect(machine.text(of: .cores) == "0.015 cores")
  }
}
