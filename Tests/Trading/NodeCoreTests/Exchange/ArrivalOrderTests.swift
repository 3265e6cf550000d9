import Gossip
import Market
import NodeCore
import NodeCrypto
import OrderBook
import Settlement
import Simulator
import Testing

/// The book and the trades depend on the set of entries, not on the order in which the feeds arrive.
@Suite("order of arrival")
struct ArrivalOrderTests {
  @Test("the same entries in any interleaving of the feeds give the same book and the same trades", arguments: 1...4)
  func interleavings(seed: Int) throws {
    // There are no hostile nodes, since a reader without the proof of a fork would not know what is void.
    var cut = PlanCut()
    cut.hostile = []
    var plan = cut.applied(to: Plan(.swarm, seed: 1000 + UInt64(seed)))
    // Nothing is pruned, since a node remembers more of a pruned feed than its disk has.
    plan.checkpointEntries = GenesisLimits.defaultCheckpointEntries
    let swarm = SimulationRun(plan)
    #expect(swarm.run().violations.isEmpty)
    let genesis = swarm.network.genesis
    let source = try #require(swarm.network.nodes.first)
    let expected = try fingerprint(source.running())
    var generator = SplitMix64(seed: UInt64(seed))
    for _ in 0..<5 {
      var core = NodeCore(
        NodeConfiguration(
          genesis: genesis, identity: identity(9999), agent: "", listenPort: 0, advertisedHost: nil, bootstrap: [],
          seed: 0),
        now: swarm.network.time)
      for entry in interleave(source.store.sortedEntries, &generator) { #expect(core.restore(entry) == nil) }
      var effects: [NodeEffect] = []
      core.finishRestore(now: swarm.network.time, into: &effects)
      #expect(fingerprint(core) == expected, "seed \(seed)")
    }
  }

  private func fingerprint(_ core: NodeCore) -> [String] {
    var core = core
    let trades = core.tradeTable.sorted.map {
      "\($0.id) \($0.state) \($0.isProposed) \($0.isAcknowledged) \($0.receipt?.acceptanceBytes ?? [])"
    }
    return ["\(core.bookDigest())", "\(core.book.count)"] + trades
  }

  /// The feeds shuffled into each other; each keeps its own order.
  private func interleave(_ entries: [SignedEntry], _ generator: inout SplitMix64) -> [SignedEntry] {
    var rests = Dictionary(grouping: entries, by: \.author).sorted { $0.key < $1.key }.map { $0.value[...] }
    var out: [SignedEntry] = []
    while !rests.isEmpty {
      let index = Int.random(in: rests.indices, using: &generator)
      // Now and then many entries of one feed in a row, so that it is far ahead of the others.
      for _ in 0..<Int.random(in: 1...20, using: &generator) {
        if let entry = rests[index].popFirst() { out.append(entry) }
      }
      if rests[index].isEmpty { rests.remove(at: index) }
    }
    return out
  }
}
