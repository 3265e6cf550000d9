import Gossip
import Market
import NodeCore
import NodeCrypto
import Simulator
import Testing

@Suite("entries that wait for the disk")
struct HeldEntryTests {
  private func market(of count: Int, seed: UInt64) throws -> (Genesis, VirtualNetwork, [VirtualNode]) {
    let genesis = try TestMarket.genesis()
    let network = VirtualNetwork(genesis: genesis, seed: seed)
    let nodes = network.addNodes(count)
    network.settleIn()
    // A feed's first entry has its archive looked up, which ends the hold.
    for node in nodes { try network.place(genesis.offer(1, at: 9.00), on: node) }
    network.runUntilQuiet()
    network.conditions.holdsWrites = true
    return (genesis, network, nodes)
  }

  @Test("the parties store their trade at once, and a bystander when the hold ends")
  func bystander() throws {
    let (genesis, network, nodes) = try market(of: 3, seed: 1)
    let before = nodes[2].store.sortedEntries.count
    try network.place(genesis.offer(8, at: 2.00), on: nodes[0])
    try network.place(genesis.bid(8, at: 2.00), on: nodes[1])
    network.run(for: 1000)
    try #require(nodes.allSatisfy { $0.settled.count == 1 })
    let stored = nodes[0].store.sortedEntries.count
    #expect(stored > before && nodes[1].store.sortedEntries.count == stored)
    #expect(nodes[2].store.sortedEntries.count == before)
    network.run(for: NodeEffect.holdMilliseconds)
    #expect(nodes[2].store.sortedEntries.count == stored)
  }

  @Test("a node that is restored beside a peer which has lost its held entries does not fork", arguments: 1...20)
  func restore(seed: Int) throws {
    let (genesis, network, nodes) = try market(of: 3, seed: UInt64(seed))
    let (peer, author, witness) = (nodes[0], nodes[1], nodes[2])
    let backup = author.store
    try network.place(genesis.offer(8, at: 2.00), on: author)
    network.run(for: 500)
    try #require(nodes.allSatisfy { $0.core?.feeds.head(of: author.nodeID).sequence == 2 })
    peer.crash(commitSurvives: true)
    author.crash(commitSurvives: true)
    try #require(peer.store.sortedEntries.count { $0.author == author.nodeID } == 1)
    author.store = backup
    author.storeOrigin = .copied
    // The owner tries again and again, so that the node writes at its first chance.
    func keepTrying(for seconds: Int) {
      for _ in 0..<seconds {
        author.command(.place(genesis.offer(1, at: 3.00)))
        network.run(for: 1000)
      }
    }
    // In every second run the author never reaches the witness, and the peer does so only after the author's quiet time.
    let isCutOff = seed.isMultiple(of: 2)
    if isCutOff { network.partition([[author, peer], [witness]]) }
    peer.start()
    author.start()
    keepTrying(for: 35)
    if isCutOff { network.partition([[author], [peer], [witness]], oneWay: [(0, 1), (1, 0), (1, 2), (2, 1)]) }
    keepTrying(for: 85)
    network.heal()
    network.runUntilQuiet()
    #expect(try #require(author.core).feeds.head(of: author.nodeID).sequence > 2)
    #expect(nodes.allSatisfy { $0.core?.fraudProofs.isEmpty == true })
    network.checkAgreement()
  }
}
