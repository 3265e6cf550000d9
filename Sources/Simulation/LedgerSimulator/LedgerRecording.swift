import Simulator

/// The moves that a seed draws, which can be played again with some of them left out.
public struct LedgerRecording: Sendable {
  private let seed: UInt64
  private let scenario: LedgerSimulation.Scenario?
  private let turns: [RandomPlay.Turn]

  /// Plays the seed once, because what it draws depends on what its earlier moves have brought about.
  public init(seed: UInt64, scenario: LedgerSimulation.Scenario? = nil) {
    self.seed = seed
    self.scenario = scenario
    let world = World(seed: seed)
    turns = RandomPlay(world: world, scenario: scenario).play()
    world.network.discardEvents()
  }

  /// The numbers of all moves. Replaying them gives the seed's own run.
  public var moves: [Int] { Array(turns.indices) }

  /// Runs the seed to its end with only these moves.
  public func replay(_ moves: [Int], trace: ((String) -> Void)? = nil) -> LedgerSimulation {
    let world = World(seed: seed, trace: trace)
    RandomPlay(world: world, scenario: scenario).replay(turns, keeping: Set(moves))
    return LedgerSimulation(finishing: world)
  }
}
