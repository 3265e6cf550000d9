import Market
import NodeCore
import NodeCrypto
import OrderBook
import Simulator
import Testing

@Suite("owners whose orders are not taken")
struct StaleOwnerTests {
  let genesis: Genesis
  let network: VirtualNetwork
  let nodes: [VirtualNode]

  init() throws {
    genesis = try TestMarket.genesis()
    network = VirtualNetwork(genesis: genesis, seed: 53)
    nodes = network.addNodes(3)
    network.settleIn()
  }

  private func staleness(of owner: VirtualNode, at node: VirtualNode) throws -> Staleness? {
    try node.running().staleness(of: owner.nodeID, now: node.time)
  }

  @Test("the owner of an order is silent after twenty ticks, is named as the one for whom a bid waits, and comes back")
  func silent() throws {
    try network.place(genesis.offer(4, at: 2.00, from: 600, until: 720), on: nodes[0])
    network.runUntilQuiet()
    #expect(try staleness(of: nodes[0], at: nodes[1]) == nil)
    #expect(try nodes[1].running().silentOwners(now: nodes[1].time) == [])
    nodes[0].crash(commitSurvives: true)
    network.run(for: 21 * genesis.limits.tickMilliseconds)
    let silence = try #require(try staleness(of: nodes[0], at: nodes[1]))
    #expect(
      silence.reason == .silent && silence.until == nil
        && nodes[1].ask { $0.lastSignOfLife(of: nodes[0].nodeID) } < nodes[1].time - 100_000)
    let core = try nodes[1].running()
    #expect(core.silentOwners(now: nodes[1].time) == [nodes[0].nodeID])
    #expect(core.ownersNotTaken(now: nodes[1].time) == [nodes[0].nodeID])

    let bid = try network.place(genesis.bid(4, at: 2.40, from: 600, until: 720), on: nodes[1])
    network.run(for: 500)
    let explanation = try #require(nodes[1].explain(bid))
    #expect(explanation.staleOwners == [nodes[0].nodeID] && explanation.count(.matching) == 0)
    nodes[0].start()
    network.run(for: 20_000) { nodes[1].ownState(bid) == .filled }
    #expect(try staleness(of: nodes[0], at: nodes[1]) == nil)
    #expect(nodes[1].ownState(bid) == .filled)
  }

  @Test("a maker that did not answer is left alone until a known time, and what was proposed to it is told")
  func noAnswer() throws {
    let maker = SilentMaker(.ticking, in: network)
    network.run(for: 1000)
    let bid = try network.place(genesis.bid(6, at: 2.40, for: 120, from: 600, until: 720), on: nodes[1])
    network.run(for: 1000)
    #expect(try nodes[1].running().unanswered(of: bid).map(\.terms.maker) == [maker.nodeID])
    #expect(try nodes[0].running().unanswered(of: bid).isEmpty)
    network.run(for: 10_000) { nodes[1].core?.staleness(of: maker.nodeID, now: nodes[1].time) != nil }
    let avoidance = try #require(try nodes[1].running().staleness(of: maker.nodeID, now: nodes[1].time))
    #expect(avoidance.reason == .noAnswer)
    #expect(try #require(avoidance.until) > nodes[1].time)
    #expect(try nodes[1].running().ownersNotTaken(now: nodes[1].time) == [maker.nodeID])
    #expect(try nodes[0].running().staleness(of: maker.nodeID, now: nodes[0].time) == nil)
  }

  @Test("trying a command says why it would be refused, and writes nothing")
  func trying() throws {
    var core = try nodes[1].running()
    let (good, late) = (genesis.offer(4, at: 2.00), genesis.offer(4, at: 2.00, from: -600, until: -60))
    #expect(core.refusal(ofTrying: .place(good), now: nodes[1].time) == nil)
    #expect(core.refusal(ofTrying: .place(late), now: nodes[1].time) != nil)
    #expect(core.ownOrders(now: nodes[1].time).isEmpty && nodes[1].written.isEmpty)
  }
}
