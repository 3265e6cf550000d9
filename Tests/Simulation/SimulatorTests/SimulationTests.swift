import Market
import Simulator
import TestLength
import Testing

@Suite("simulations")
struct SimulationTests {
  @Test("nodes of a later version trade beside those that cannot read it, and nobody is blamed")
  func versions() {
    for seed in 1...(TestLength.isFull ? 100 : 10) as ClosedRange<UInt64> {
      let result = SimulationRun(Plan(.versions, seed: seed)).run()
      #expect(result.violations.isEmpty, "simulate --seed \(seed) --scenario versions")
    }
  }

  @Test("the same plan gives the same run, whatever goes wrong in it", arguments: Scenario.allCases)
  func reproducible(scenario: Scenario) {
    for seed in 1...(TestLength.isFull ? 3 : 1) as ClosedRange<UInt64> {
      let plan = Plan(scenario, seed: seed)
      let (one, other) = (SimulationRun(plan).run(), SimulationRun(plan).run())
      #expect(one.trace == other.trace && one.events == other.events)
      #expect(one.violations.isEmpty, "simulate --seed \(seed) --scenario \(scenario.rawValue)")
    }
  }

  @Test("the rules hold in a swarm", arguments: 1...15)
  func swarm(seed: UInt64) { expectToHold(seed) }

  private func expectToHold(_ seed: UInt64) {
    #expect(SimulationRun(Plan(.swarm, seed: seed)).run().violations.isEmpty, "simulate --seed \(seed)")
  }

  @Test("seed 71712, in which a node once had a direct link and no link of the overlay")
  func alone() {
    expectToHold(71_712)
  }

  @Test("seed 374, in which entries that waited before the peers' checkpoint kept a node from catching up")
  func waitingBeforeCheckpoint() {
    expectToHold(374)
  }

  @Test(
    "seeds that once ended with matching orders",
    arguments: [8292, 8588, 24_915, 32_692, 49_447] as [UInt64])
  func crossing(seed: UInt64) {
    expectToHold(seed)
  }

  @Test("the log does not change a run")
  func telling() {
    var lines = 0
    let plan = Plan(.swarm, seed: 2)
    let told = SimulationRun(plan, log: { _ in lines += 1 }).run()
    #expect(told.trace == SimulationRun(plan).run().trace)
    #expect(lines > 100)
  }
}
