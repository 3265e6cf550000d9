import Simulator
import TestLength
import Testing

/// Random trading with random faults. `make simulate` runs many more seeds.
@Suite("swarms")
struct SwarmTests {
  @Test(
    "whatever goes wrong on the way, all nodes end with one book and the same trades",
    arguments: 1...(TestLength.isFull ? 30 : 10) as ClosedRange<UInt64>)
  func swarm(seed: UInt64) {
    let result = SimulationRun(Plan(.swarm, seed: seed)).run()
    #expect(result.violations.isEmpty, "simulate --seed \(seed)")
  }
}
