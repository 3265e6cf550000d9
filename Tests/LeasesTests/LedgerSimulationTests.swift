import LedgerSimulator
import TestLength
import Testing

@Suite("Leases and accounts over months")
struct LedgerSimulationTests {
  @Test(
    "with restores, new keys, cheats and a faulty chain, every balance equals its recomputation and the limits hold")
  func seeds() {
    var seen: Set<LedgerSimulation.Occurrence> = []
    for scenario in LedgerSimulation.Scenario.allCases {
      let lastSeed: UInt64 = scenario == .claims ? 3 : 6
      for seed in 1...lastSeed {
        let run = LedgerSimulation(seed: seed, scenario: scenario)
        #expect(run.violations == [], "\(scenario), seed \(seed)")
        seen.formUnion(run.occurrences.keys)
      }
    }
    #expect(Set(LedgerSimulation.Occurrence.allCases).subtracting(seen) == [], "the runs are too easy")
  }

  @Test("corrections from customers who have not traded yet stall no account")
  func correctionsWithoutTrades() {
    #expect(LedgerSimulation(seed: 1012, scenario: .credit).violations == [])
  }

  @Test("every short sequence of resales, pledges, shares, ends, crashes and restores keeps the rules")
  func smallCasesOfClaims() {
    let (count, broken) = ClaimScript.explore(depth: TestLength.isFull ? 2 : 1)
    #expect(broken.map { "\($0): \($1)" } == [])
    #expect(count > 150)
  }
}
