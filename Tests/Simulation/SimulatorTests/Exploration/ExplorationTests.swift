import Market
import Testing

@testable import Simulator

@Suite("everything that can happen in small markets")
struct ExplorationTests {
  /// Number of states explored in each market. `simulate explore` goes further, in an optimised build.
  private static let maximumStates = 1000

  @Test(
    "no rule is broken in the first states, nor at the ends among them", arguments: SmallMarket.quick.map(\.name))
  func quick(name: String) throws {
    let market = try #require(SmallMarket.quick.first { $0.name == name })
    var exploration = Exploration(market, maximumStates: Self.maximumStates)
    let outcome = exploration.run()
    print("\(name): \(outcome.states) states, \(outcome.steps) steps, depth \(outcome.depth), \(outcome.ends) ends")
    #expect(outcome.failure == nil)
    #expect(outcome.states == Self.maximumStates || !outcome.isCut)
  }
}
