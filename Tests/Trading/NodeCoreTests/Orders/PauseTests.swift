import Market
import NodeCore
import Simulator
import Testing

@Suite("pausing")
struct PauseTests {
  @Test("a paused node keeps its orders and its record, and trades again when it resumes", arguments: [true, false])
  func pause(bidIsFirst: Bool) throws {
    let genesis = try TestMarket.genesis()
    let network = VirtualNetwork(genesis: genesis, seed: 7)
    let nodes = network.addNodes(2)
    network.settleIn()
    nodes[0].post(.paused(true))
    let bid = genesis.bid(1, at: 2, from: 3000, until: 4000)
    if bidIsFirst { try network.place(bid, on: nodes[1]) }
    network.runUntilQuiet()
    let offer = try network.place(genesis.offer(1, at: 2, from: 3000, until: 4000), on: nodes[0])
    network.runUntilQuiet()
    if !bidIsFirst { try network.place(bid, on: nodes[1]) }
    network.run(for: 60_000)
    #expect(nodes[1].settled.isEmpty && nodes[0].ownState(offer) == .open)
    #expect(try nodes[1].running().record(of: nodes[0].nodeID).failsAtMost(percent: 0))

    nodes[0].post(.paused(false))
    network.run(for: 120_000)
    #expect(nodes[1].settled.map(\.terms.offer) == [offer])
  }
}
