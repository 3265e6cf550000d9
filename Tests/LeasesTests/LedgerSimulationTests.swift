import LedgerSimulator
import Testing

@Suite("Leases and accounts over months")
struct LedgerSimulationTests {
  @Test("with restores, new keys and cheats, every balance equals its recomputation and the limits hold")
  func seeds() {
    var seen: Set<LedgerSimulation.Occurrence> = []
    for seed in UInt64(1)...6 {
      let run = LedgerSimulation(seed: seed)
      #expect(run.violations == [], "seed \(seed)")
      seen.formUnion(run.occurrences.keys)
    }
    #expect(Set(LedgerSimulation.Occurrence.allCases).subtracting(seen) == [], "the runs are too easy")
  }
}
