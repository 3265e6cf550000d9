import Market
import NodeCrypto
import Settlement
import Simulator
import Testing

@testable import NodeCore

@Suite("Many own bids that wait for one offer")
struct WaitingBidsTests {
  private let genesis: Genesis
  private let network: VirtualNetwork
  private let provider: VirtualNode
  private let buyer: VirtualNode

  init() throws {
    genesis = try TestMarket.genesis()
    network = VirtualNetwork(genesis: genesis, seed: 5)
    provider = network.addNode()
    buyer = network.addNode()
    network.settleIn()
  }

  /// Offers 10 GPUs for so many minutes.
  private func offer(minutes: Int64) throws {
    try network.place(genesis.offer(10, at: 2, from: 600, until: 600 + 60 * minutes), on: provider)
    network.run(for: 1000)
  }

  /// A bid for any minute of the offer.
  private func bid(_ gpus: Int32, minimumGPUs: Int32? = nil) -> OrderBody {
    genesis.bid(gpus, at: 2, from: 600, until: 6000, minimumGPUs: minimumGPUs)
  }

  private func place(_ bids: [OrderBody], on node: VirtualNode) -> [CommandID] { bids.map { node.command(.place($0)) } }

  private func states(of commands: [CommandID]) throws -> [OwnOrderState?] {
    try commands.map { try buyer.ownState(#require(buyer.replies[$0]).get()) }
  }

  private var openProposals: Int { buyer.core?.trader.taker.sent.count ?? 0 }

  @Test("they buy in the order in which they were placed, past those that do not fit")
  func inOrder() throws {
    try offer(minutes: 1)
    let commands = place([3, 3, 5, 3, 2, 1, 1].map { bid($0) }, on: buyer)
    // Less than a tick or a retry, so that only answers can have set the waiting bids going.
    network.run(for: 3000)
    #expect(try states(of: commands) == [.filled, .filled, .open, .filled, .open, .filled, .open])
    #expect(try buyer.running().trader.matching.isIdle)
  }

  @Test("a maker that keeps accepting gets several proposals at once, and all of them fit its offer")
  func window() throws {
    try offer(minutes: 10)
    let commands = place(Array(repeating: bid(1), count: 110), on: buyer)
    var mostOpen = 0
    network.run(for: 30_000) {
      mostOpen = max(mostOpen, openProposals)
      return false
    }
    #expect(mostOpen == ProposalWindows.maximumSize)
    #expect(try states(of: commands) == Array(repeating: .filled, count: 100) + Array(repeating: .open, count: 10))
    #expect(try buyer.running().tradeTable.sorted.count == 100, "no proposal was rejected")
    #expect(try buyer.running().trader.taker.sent.windows.summary.isEmpty)
  }

  @Test("a split bid is not overtaken by the bids behind it")
  func splitBid() throws {
    try offer(minutes: 5)
    let bids = Array(repeating: bid(1), count: 40) + [bid(10, minimumGPUs: 1)] + Array(repeating: bid(1), count: 10)
    let commands = place(bids, on: buyer)
    network.run(for: 30_000)
    #expect(try states(of: commands) == Array(repeating: .filled, count: 41) + Array(repeating: .open, count: 10))
  }

  @Test("a crash of either node with a full window loses no bid and fills none twice", arguments: [true, false])
  func crash(ofBuyer: Bool) throws {
    try offer(minutes: 10)
    _ = place(Array(repeating: bid(1), count: 100), on: buyer)
    let isFull = network.run(for: 30_000) { openProposals == ProposalWindows.maximumSize }
    try #require(isFull)
    let victim = ofBuyer ? buyer : provider
    victim.crash(commitSurvives: true)
    network.run(for: 10_000)
    victim.start()
    network.run(for: 120_000)
    network.settleDown()
    #expect(buyer.settled.count == 100 && Set(buyer.settled.map(\.terms.bid)).count == 100)
  }

  @Test("two buyers that compete for the same hours buy all of them")
  func rivals() throws {
    let rival = network.addNode()
    network.settleIn()
    try offer(minutes: 12)
    _ = place(Array(repeating: bid(1), count: 100), on: buyer)
    let isFull = network.run(for: 30_000) { openProposals == ProposalWindows.maximumSize }
    try #require(isFull)
    _ = place(Array(repeating: bid(1), count: 100), on: rival)
    network.run(for: 120_000)
    network.settleDown()
    #expect(provider.settled.count == 120)
    #expect(try provider.running().tradeTable.sorted.contains { $0.rejection != nil }, "they have competed")
  }
}
