import Market
import NodeCore
import NodeCrypto
import Simulator
import Testing

/// What became of an order, and what can still be done with it.
@Suite("traded orders")
struct TradedOrderTests {
  let genesis: Genesis
  let network: VirtualNetwork
  let nodes: [VirtualNode]

  init() throws {
    genesis = try TestMarket.genesis(newcomer: (trades: 5, gpus: 10))
    network = VirtualNetwork(genesis: genesis, seed: 71)
    nodes = network.addNodes(3)
    network.settleIn()
  }

  private func refusal(of command: OrderCommand, on node: Int) -> CommandRefusal? {
    let id = nodes[node].command(command)
    network.run(for: 1000)
    guard case .failure(let refusal)? = nodes[node].replies[id] else { return nil }
    return refusal
  }

  @Test("a filled bid stays filled when its expiry has passed, also after a restart")
  func expired() throws {
    try network.place(genesis.offer(8, at: 2.00), on: nodes[0])
    network.runUntilQuiet()
    let bid = try network.place(genesis.bid(3, at: 2.40, expiry: 50), on: nodes[1])
    network.settleDown()
    #expect(nodes[1].ownState(bid) == .filled)
    network.run(for: 120_000)
    #expect(nodes[1].ownState(bid) == .filled)
    #expect(nodes[1].core?.book.order(bid) == nil)
    nodes[1].crash(commitSurvives: true)
    nodes[1].start()
    network.settleIn()
    #expect(nodes[1].ownState(bid) == .filled)
  }

  @Test("what is bought or sold is neither cancelled nor amended away, and the refusal names the trade")
  func refused() throws {
    let offer = try network.place(genesis.offer(8, at: 2.00), on: nodes[0])
    network.runUntilQuiet()
    let bid = try network.place(genesis.bid(3, at: 2.40), on: nodes[1])
    network.settleDown()
    let trade = try #require(nodes[2].settled.first).id
    #expect(refusal(of: .cancel(bid), on: 1) == .alreadyTraded(bid, .bid, trades: [trade]))
    #expect(refusal(of: .amend(bid, genesis.bid(2, at: 2.40)), on: 1) == .alreadyTraded(bid, .bid, trades: [trade]))
    #expect(
      refusal(of: .amend(offer, genesis.offer(2, at: 2.00)), on: 0)
        == .fewerThanTraded(gpus: 2, traded: 3, .offer, trades: [trade]))
    #expect(refusal(of: .cancel(bid), on: 1)?.description.contains(trade.hex) == true)
    // What is left can still be taken out, and more can be wanted.
    try network.amend(offer, to: genesis.offer(3, at: 2.00), on: nodes[0])
    try network.amend(bid, to: genesis.bid(4, at: 1.00, minimumGPUs: 1), on: nodes[1])
    try network.cancel(bid, on: nodes[1])
    #expect(nodes[1].ownState(bid) == .cancelled)
    let order = try #require(nodes[1].core?.ownOrderState(bid, now: nodes[1].time)?.order)
    #expect(nodes[1].core?.traded(of: order).gpus(of: order.body) == 3)
  }

  @Test("a newcomer's bought bids make room for new ones, and are still filled")
  func newcomer() throws {
    try network.place(genesis.offer(10, at: 2.00), on: nodes[0])
    network.runUntilQuiet()
    let bought = try network.place(genesis.bid(6, at: 2.40), on: nodes[1])
    network.settleDown()
    #expect(nodes[1].core?.newcomer(now: nodes[1].time)?.openGPUs == 0)
    let next = try network.place(genesis.bid(10, at: 1.00), on: nodes[1])
    network.settleDown()
    #expect(nodes[1].ownState(bought) == .filled && nodes[1].ownState(next) == .open)
    #expect(nodes[2].core?.book.order(next) != nil && nodes[2].core?.book.order(bought) == nil)
    #expect(
      refusal(of: .place(genesis.bid(1, at: 1.00)), on: 1)
        == .newcomer(gpus: 1, openGPUs: 10, maximum: 10, settled: 1, trades: 5))
  }
}
