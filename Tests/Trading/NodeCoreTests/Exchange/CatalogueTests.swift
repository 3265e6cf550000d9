import Market
import NodeCrypto
import Simulator
import Testing

@testable import NodeCore

@Suite("nodes with different GPU catalogues")
struct CatalogueTests {
  private static let newClass = GPUClassIndex(40)

  private static func genesis(catalogueSize: Int = .max) throws -> Genesis {
    let text = """
      {"format": "p2pnode-network-v3", "name": "catalogues", "nonce": "00112233445566778899aabbccddeeff",
       "slot_seconds": 10, "limits": {"skew_ms": 2000, "tick_ms": 5000, "proposal_ms": 6000, "checkpoint_entries": 4}}
      """
    return try Genesis(file: Array(text.utf8), catalogueSize: catalogueSize)
  }

  @Test("an older node forwards a trade of a new class, keeps the same book over checkpoints, and trades what it knows")
  func sameBook() throws {
    let genesis = try Self.genesis()
    let network = VirtualNetwork(genesis: genesis, seed: 1)
    let older = network.addNode(genesis: try Self.genesis(catalogueSize: 2))
    let provider = network.addNode()
    let renter = network.addNode()
    network.settleIn()

    let offer = try network.place(genesis.offer(8, at: 1, gpuClass: Self.newClass), on: provider)
    let bid = genesis.bid(2, at: 1, gpuClass: Self.newClass).demanding { $0.numbers[.vram] = 1000 }
    try network.place(bid, on: renter)
    network.settleDown()
    #expect(older.settled.map(\.terms.gpuClass) == [genesis.gpuClass(at: Self.newClass).id])

    let anyClass = genesis.bid(1, at: 0.5).with(bid: { $0.gpuClasses = GPUClassList(genesis.gpuClassIndices) })
    try network.place(anyClass, on: renter)
    try network.place(genesis.offer(1, at: 0.5, gpuClass: GPUClassIndex(1)), on: older)
    network.settleDown()
    #expect(renter.settled.count == 2)

    // After two checkpoints the provider's first entries are pruned, so a newcomer learns the offer from a checkpoint.
    try network.place(genesis.offer(1, at: 9, from: 3600, until: 7200), on: provider)
    network.run(for: 400_000, keepingBusy: provider)
    let newcomer = network.addNode(genesis: try Self.genesis(catalogueSize: 1))
    network.settleIn()
    network.settleDown()
    #expect(try older.running().feeds.prunedCount > 0)
    #expect(try newcomer.running().book.order(offer) != nil)
  }

  @Test("a node does not propose a trade in a class that it does not know, even for an order of its own")
  func downgraded() throws {
    let genesis = try Self.genesis()
    let network = VirtualNetwork(genesis: genesis, seed: 2)
    let provider = network.addNode()
    let older = network.addNode(genesis: try Self.genesis(catalogueSize: 2))
    network.settleIn()
    try network.place(genesis.offer(8, at: 1, gpuClass: Self.newClass), on: provider)
    network.settleDown()
    try network.place(genesis.bid(2, at: 1, gpuClass: Self.newClass), on: older)
    network.settleDown()
    #expect(try provider.running().tradeTable.sorted.isEmpty)
  }
}
