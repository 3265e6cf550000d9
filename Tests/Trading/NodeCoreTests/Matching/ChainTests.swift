import Market
import NodeCore
import NodeCrypto
import OrderBook
import Simulator
import Testing

@Suite("chains of adjacent offers")
struct ChainTests {
  let genesis: Genesis
  let network: VirtualNetwork
  let nodes: [VirtualNode]

  init() throws {
    genesis = try TestMarket.genesis()
    network = VirtualNetwork(genesis: genesis, seed: 120)
    nodes = network.addNodes(3)
    network.settleIn()
  }

  private func offer(_ offers: [OrderBody], by index: Int = 0) throws {
    for offer in offers { try network.place(offer, on: nodes[index]) }
    network.runUntilQuiet()
  }

  /// The prices in cents of each piece's parts.
  private func quote(_ order: OrderBody, _ plan: KeyPath<ChainedQuote, [Chain]> = \.cheapest) throws -> [[Int64]] {
    guard case .bid(let bid) = order else { return [] }
    let chains = try nodes[2].running().chainedQuote(bid, now: nodes[2].time)[keyPath: plan]
    return chains.map { $0.parts.map { $0.price.micros / 10_000 } }
  }

  private func bid(_ gpus: Int32, at dollars: Double, minimumGPUs: Int32? = nil) -> OrderBody {
    genesis.bid(gpus, at: dollars, for: 2000, from: 1000, until: 3000, minimumGPUs: minimumGPUs)
  }

  @Test("the limit applies to each part, not to their average")
  func limit() throws {
    try offer([genesis.offer(8, at: 2, from: 1000, until: 2000), genesis.offer(8, at: 2.5, from: 2000, until: 3000)])
    #expect(try quote(bid(8, at: 2.5)) == [[200, 250]])
    #expect(try quote(bid(8, at: 2.25)) == [])
    #expect(try quote(bid(9, at: 2.5)) == [])
  }

  @Test("a gap, or a second provider, makes no chain")
  func broken() throws {
    try offer([genesis.offer(8, at: 2, from: 1000, until: 2000), genesis.offer(8, at: 2, from: 2010, until: 3000)])
    try offer([genesis.offer(8, at: 2, from: 2000, until: 3000)], by: 1)
    #expect(try quote(bid(8, at: 3)) == [])
  }

  @Test("each part meets its offer's minimum length")
  func minimumLength() throws {
    let long = genesis.offer(8, at: 2, from: 2500, until: 4000).with(offer: { $0.minimumSlots = 60 })
    try offer([genesis.offer(8, at: 2, from: 1000, until: 2500), long])
    #expect(try quote(bid(8, at: 3)) == [])
    #expect(try quote(genesis.bid(8, at: 3, for: 2000, from: 1000, until: 4000)) == [[200, 200]])
  }

  @Test("a chain has at most eight parts")
  func length() throws {
    try offer((0..<9).map { genesis.offer(1, at: 2, from: 1000 + $0 * 100, until: 1100 + $0 * 100) })
    #expect(try quote(genesis.bid(1, at: 2, for: 800, from: 1000, until: 3000)).map(\.count) == [8])
    #expect(try quote(genesis.bid(1, at: 2, for: 900, from: 1000, until: 3000)) == [])
  }

  @Test("a cheaper chain replaces another provider's offer, and fills what that leaves of a split bid")
  func amongOffers() throws {
    try offer([genesis.offer(8, at: 2, from: 1000, until: 2000), genesis.offer(8, at: 2.5, from: 2000, until: 3000)])
    try offer([genesis.offer(8, at: 2.375, from: 1000, until: 3000)], by: 1)
    #expect(try quote(bid(8, at: 3)) == [[200, 250]])
    #expect(try quote(bid(16, at: 3, minimumGPUs: 1)) == [[237], [200, 250]])
  }

  @Test("the cheapest chain may start later than the soonest")
  func start() throws {
    let prices = [3.0, 2, 1]
    try offer((0..<3).map { genesis.offer(1, at: prices[Int($0)], from: 1000 + $0 * 500, until: 1500 + $0 * 500) })
    let bid = genesis.bid(1, at: 3, for: 1000, from: 1000, until: 3000)
    #expect(try quote(bid) == [[200, 100]])
    #expect(try quote(bid, \.soonest) == [[300, 200]])
  }
}
