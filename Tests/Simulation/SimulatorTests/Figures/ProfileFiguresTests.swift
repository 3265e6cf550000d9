import Simulator
import Testing

@Suite("What profiles cost")
struct ProfileFiguresTests {
  @Test("a change each second in the whole network reaches every node, and adds less than a tenth to the traffic")
  func traffic() {
    let figures = ProfileFigures(nodes: 12, changeSeconds: 12)
    #expect(figures.changes == 60 && figures.nodesBehind == 0)
    #expect(figures.bulletinBytes > 60 * 11 * 300, "each profile reaches each other node")
    #expect(figures.addedPercent < 10)
  }
}
