import Market
import Simulator
import Testing

@testable import NodeCore

@Suite("nodes whose credit is used up")
struct CreditStopTests {
  @Test(
    "nothing is traded until it is paid, whichever side stops and takes, and no record shows a failure",
    arguments: [0, 1], [0, 1])
  func stopped(stopper: Int, maker: Int) throws {
    let genesis = try TestMarket.genesis()
    let network = VirtualNetwork(genesis: genesis, seed: 5)
    let nodes = network.addNodes(2)
    network.settleIn()
    var stops = CreditStops()
    if stopper == 0 { stops.buyers = [nodes[1].nodeID] } else { stops.providers = [nodes[0].nodeID] }
    nodes[stopper].post(.creditStops(stops))
    let orders = [
      genesis.offer(4, at: 2.00, from: 600, until: 720), genesis.bid(4, at: 2.40, for: 120, from: 600, until: 720),
    ]
    for side in [maker, 1 - maker] {
      try network.place(orders[side], on: nodes[side])
      network.run(for: 3000)
    }
    func records() throws -> [PublicRecord] { try nodes.map { try nodes[0].running().record(of: $0.nodeID) } }
    #expect(try records().map(\.settled) == [0, 0])
    nodes[stopper].post(.creditStops(CreditStops()))
    network.run(for: 60_000)
    #expect(try records().allSatisfy { $0.settled == 1 && $0.failed == 0 })
  }
}
