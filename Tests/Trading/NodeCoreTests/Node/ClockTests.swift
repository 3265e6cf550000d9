import Market
import NodeCore
import NodeCrypto
import Simulator
import Testing

/// A node whose clock is wrong notices it, says so and writes nothing.
@Suite("wrong clocks")
struct ClockTests {
  let genesis: Genesis
  let network: VirtualNetwork
  let nodes: [VirtualNode]

  init() throws {
    genesis = try TestMarket.genesis()
    network = VirtualNetwork(genesis: genesis, seed: 23)
    nodes = network.addNodes(3)
    network.settleIn()
    try network.place(genesis.offer(8, at: 2.00), on: nodes[0])
    try network.place(genesis.offer(8, at: 2.10), on: nodes[1])
    network.runUntilQuiet()
  }

  private func refusal(on node: VirtualNode) -> CommandRefusal? {
    let id = node.command(.place(genesis.bid(4, at: 2.40)))
    network.run(for: 1000)
    guard case .failure(let refusal)? = node.replies[id] else { return nil }
    return refusal
  }

  @Test(
    "a buyer whose clock is off proposes nothing, is told by how much, and goes on when the clock is right",
    arguments: [-10_000, -3_600_000, 30_000, 3_600_000] as [TimeSpan])
  func buyer(offset: TimeSpan) throws {
    nodes[2].crash(commitSurvives: true)
    nodes[2].clockOffset = offset
    nodes[2].start()
    network.run(for: 20_000)
    let head = try #require(nodes[2].core).feeds.head(of: nodes[2].identity.nodeID)
    #expect(head.time <= nodes[0].time + genesis.limits.skewMilliseconds)
    guard case .clock(let ahead)? = nodes[2].core?.obstacle(now: nodes[2].time) else {
      Issue.record("the clock is off by \(offset) ms, and the node does not say so")
      return
    }
    #expect(abs(ahead + offset) < 2000)
    guard case .waiting(.clock)? = refusal(on: nodes[2]) else {
      Issue.record("an order was not refused")
      return
    }
    #expect(nodes[0].core?.tradeTable.sorted.isEmpty == true)

    nodes[2].crash(commitSurvives: true)
    nodes[2].clockOffset = 0
    nodes[2].start()
    network.run(for: 20_000)
    #expect(refusal(on: nodes[2]) == nil)
    network.runUntilQuiet()
    #expect(nodes[0].settled.count == 1, "what was refused is not placed later")
  }

  @Test("a node whose feed is dated ahead answers an order at once with the reason")
  func datedAhead() throws {
    let first = VirtualNetwork(genesis: genesis, seed: 24)
    let alone = first.addNodes(1)[0]
    alone.clockOffset = 90_000
    first.settleIn()
    try first.place(genesis.offer(8, at: 2.00), on: alone)
    alone.crash(commitSurvives: true)
    alone.clockOffset = 0
    alone.start()
    first.run(for: 15_000)
    let id = alone.command(.place(genesis.offer(8, at: 2.20)))
    first.run(for: 100)
    guard case .failure(.waiting(.datedAhead(let milliseconds)))? = alone.replies[id] else {
      Issue.record("the order was not refused with the reason")
      return
    }
    #expect((60_000...90_000).contains(milliseconds))
    first.run(for: 90_000)
    try first.place(genesis.offer(8, at: 2.20), on: alone)
  }
}
