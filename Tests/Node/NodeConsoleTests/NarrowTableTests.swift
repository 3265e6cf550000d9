import NodeAPI
import NodeConsole
import Testing

@Suite("Tables in a narrow terminal")
struct NarrowTableTests {
  @Test("details move below their row, then spare columns go and are named; a pipe gets everything")
  func narrow() {
    var table = TextTable([.init("ID"), .init("FROM"), .init("TO"), .init("DETAILS")], spare: ["TO", "FROM"])
    table.append(["a1", "09:00", "10:00", "in EU"])
    #expect(table.render(colours: false) == "ID  FROM   TO     DETAILS\na1  09:00  10:00  in EU")
    #expect(table.render(colours: false, width: 16) == "ID  FROM   TO\na1  09:00  10:00\n  in EU")
    #expect(table.render(colours: false, width: 15) == "ID  FROM\na1  09:00\n  in EU\nWiden the terminal to see TO.")
  }
}
