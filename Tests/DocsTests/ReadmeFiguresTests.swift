import Testing

@Suite("The README's figures")
struct ReadmeFiguresTests {
  @Test("each pair of figures is in one row of the measurements")
  func measured() throws {
    let measured = try Repository.text("docs/internals/MEASUREMENTS.md").replacing("*", with: "")
    let pairs = try Repository.text("README.md").matches(of: /\| [\d.,]+ \S+ \| [\d.,]+ \S+ \|/).map(\.output)
    #expect(!pairs.isEmpty)
    for pair in pairs { #expect(measured.contains(pair), "\(pair) is not what was measured") }
  }
}
