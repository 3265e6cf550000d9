import Gossip
import Market
import NodeCore
import NodeCrypto
import Settlement
import Testing

@testable import Simulator

@Suite("hostile buyers, and makers that do not answer")
struct CrookedBuyerTests {
  /// Runs the plan of a seed with the given hostile nodes as its only fault.
  private func run(_ hostile: [Behaviour], seed: UInt64) -> (run: SimulationRun, result: RunResult) {
    var plan = Plan(.calm, seed: seed)
    plan.hostile = hostile
    plan.hostilePersist = true
    let run = SimulationRun(plan)
    let result = run.run()
    // Lets everything finish that was pending when the run was judged.
    run.network.run(for: 20_000)
    return (run, result)
  }

  private func buyers(_ run: SimulationRun) -> [CrookedBuyer] { run.network.nodes.compactMap { $0.misconduct?.buyer } }

  /// Legs of hostile purchases, as their honest makers see them.
  private func legs(_ run: SimulationRun) -> [Trade] {
    run.network.nodes.filter(\.isHonest).flatMap { node in
      node.core?.tradeTable.sorted.filter { leg in
        leg.terms.leg != nil && leg.isAccepted && node.nodeID == leg.terms.maker
          && !run.network.nodes.contains { $0.nodeID == leg.terms.taker }
      } ?? []
    }
  }

  @Test("makers hold capacity for a silent buyer, and free it after the last moment to confirm")
  func lapser() {
    var (held, freed) = (0, 0)
    for seed in UInt64(1)...4 {
      let (run, result) = run([.lapser], seed: seed)
      #expect(result.violations.isEmpty, "seed \(seed): \(result.violations)")
      let legs = legs(run)
      held += legs.count
      freed += legs.count { $0.freedBy != nil }
      #expect(legs.allSatisfy { $0.state == .released && $0.freedBy != nil })
      #expect(run.network.nodes.allSatisfy { $0.core?.fraudProofs.isEmpty ?? true })
    }
    #expect(held > 6 && freed == held, "\(held) held, \(freed) freed")
  }

  @Test("a confirm of only some legs has no effect: no leg is settled, and everything held is freed")
  func partialCloser() {
    var held = 0
    for seed in UInt64(1)...4 {
      let (run, result) = run([.partialCloser], seed: seed)
      #expect(result.violations.isEmpty, "seed \(seed): \(result.violations)")
      let legs = legs(run)
      #expect(legs.allSatisfy { $0.state != .settled })
      held += buyers(run).reduce(0) { $0 + $1.accepted }
    }
    #expect(held > 2)
  }

  @Test(
    "a buyer that signs two decisions, or two purchases, with one sequence is proven a fraud on every node",
    arguments: [Behaviour.doubleCloser, .doubleProposer])
  func doubles(behaviour: Behaviour) {
    var proven = 0
    for seed in UInt64(1)...4 {
      let (run, result) = run([behaviour], seed: seed)
      #expect(result.violations.isEmpty, "seed \(seed): \(result.violations)")
      let nodes = run.network.nodes.filter(\.isHonest)
      for fork in buyers(run).flatMap(\.forks) {
        let proofs = nodes.compactMap { node in node.core?.fraudProofs.first { $0.author == fork.author } }
        proven += 1
        #expect(proofs.count == nodes.count, "seed \(seed)")
        for proof in proofs {
          // A node that holds one of the two entries and sees a maker settle with the other can prove that, too.
          #expect(proof.kind == .fork || proof.kind == .phantomConfirm, "seed \(seed)")
          #expect(proof.sequence == fork.sequence, "seed \(seed)")
        }
      }
    }
    #expect(proven > 2)
  }

  @Test(
    "with silent makers that undercut them, honest nodes still make most of the trades that they make otherwise")
  func silentMaker() {
    var (without, with) = (0, 0)
    // Of fewer runs the share says little: it is about two thirds in the long run.
    for seed in UInt64(1)...20 {
      without += run([], seed: seed).result.settled
      let (run, result) = run([.silentMaker, .silentMaker], seed: seed)
      #expect(result.violations.isEmpty, "seed \(seed): \(result.violations)")
      with += result.settled
      #expect(run.network.nodes.allSatisfy { $0.core?.fraudProofs.isEmpty ?? true })
    }
    #expect(without > 20 && 100 * with >= 60 * without, "\(with) trades, \(without) without silent makers")
  }
}
