import Market
import Testing

@testable import NodeCore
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

  @Test("a maker keeps a late proposal open until its next entry is sent, even if the proposal arrives twice")
  func lateProposal() {
    let (maker, taker) = (0, 1)
    let steps: [Transition] = [
      .commit(taker), .advance(maker), .advance(maker), .deliver(maker, author: taker, sequence: 1),
    ]
    let writing = steps.reduce(World(ExplorationContext(.silence))) { $0.after($1) }
    #expect(writing.breach == nil)
    #expect(writing.nodes[maker].core?.trader.maker.received.hasOpen == true)
    #expect(writing.after(.commit(maker)).nodes[maker].core?.trader.maker.received.hasOpen == false)
  }

  @Test("a maker whose taker's clock was behind writes again once their clocks agree")
  func laggingTaker() {
    let (maker, taker) = (0, 1)
    let steps: [Transition] = [
      .commit(taker), .advance(maker), .advance(maker), .deliver(maker, author: taker, sequence: 1), .commit(maker),
      .advance(maker), .advance(taker), .deliver(taker, author: maker, sequence: 2), .commit(taker),
      .deliver(maker, author: taker, sequence: 2), .advance(maker), .advance(taker), .advance(taker),
      .crash(taker, keepsWrites: false, lost: 0), .start(taker), .commit(taker),
      .deliver(maker, author: taker, sequence: 3),
    ]
    var world = steps.reduce(World(ExplorationContext(.silence))) { $0.after($1) }
    #expect(world.nodes[maker].core?.writeGuard.clockDifference != nil)
    world.heal()
    #expect(world.breach == nil)
  }
}
