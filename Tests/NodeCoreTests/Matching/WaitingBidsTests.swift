import Market
import NodeCrypto
import Simulator
import Testing

@testable import NodeCore

@Suite("Many own bids that wait for one offer")
struct WaitingBidsTests {
  @Test("they buy in the order in which they were placed, past those that do not fit")
  func inOrder() throws {
    let genesis = try TestMarket.genesis()
    let network = VirtualNetwork(genesis: genesis, seed: 5)
    let (provider, buyer) = (network.addNode(), network.addNode())
    network.settleIn()
    try network.place(genesis.offer(10, at: 2, from: 600, until: 660), on: provider)
    network.run(for: 1000)

    let sizes: [Int32] = [3, 3, 5, 3, 2, 1, 1]
    let commands = sizes.map { buyer.command(.place(genesis.bid($0, at: 2, from: 600, until: 660))) }
    // Less than a tick or a retry, so that only answers can have set the waiting bids going.
    network.run(for: 3000)
    let states = try commands.map { try buyer.ownState(#require(buyer.replies[$0]).get()) }
    #expect(states == [.filled, .filled, .open, .filled, .open, .filled, .open])
    #expect(try buyer.running().duties.matching.isIdle)
  }
}
