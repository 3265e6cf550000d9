import LedgerSimulator
import Testing

@Suite("Leases and accounts over months")
struct LedgerSimulationTests {
  @Test(
    "with restores, new keys, cheats and a faulty chain, every balance equals its recomputation and the limits hold")
  func seeds() {
    var seen: Set<LedgerSimulation.Occurrence> = []
    for scenario in LedgerSimulation.Scenario.allCases {
      for seed in UInt64(1)...6 {
        let run = LedgerSimulation(seed: seed, scenario: scenario)
        #expect(run.violations == [], "\(scenario), seed \(seed)")
        seen.formUnion(run.occurrences.keys)
      }
    }
    #expect(Set(LedgerSimulation.Occurrence.allCases).subtracting(seen) == [], "the runs are too easy")
  }
}
