import Gossip
import Market
import NodeCrypto
import Simulator
import Testing

@testable import NodeCore

@Suite("the allowance for new keys")
struct NewKeyTests {
  static let allowanceBytes = 1 << 20

  let network: VirtualNetwork
  let seed: VirtualNode
  let provider: VirtualNode
  let flooder: Puppet

  init() throws {
    network = VirtualNetwork(genesis: try TestMarket.genesis(), seed: 66)
    network.gossip.newKeyAllowanceBytes = Self.allowanceBytes
    seed = network.addNode()
    provider = network.addNode()
    flooder = network.addPuppet(identity: identity(50))
    network.settleIn()
  }

  private func flood(_ numbers: Range<Int>, at time: Timestamp? = nil) {
    let feeds = network.throwawayFeeds(numbers, at: time ?? network.time)
    flooder.pushSlowly(feeds.flatMap(\.entries), over: flooder.connect(to: seed))
  }

  private func checkWithinAllowance() throws {
    for node in [seed, provider] {
      let core = try node.running()
      #expect(core.newKeyUsage.usedBytes <= Self.allowanceBytes && core.feeds.count <= 130)
      #expect(node.store.sortedEntries.count < 400 && core.gauges.allSatisfy { !$0.isExceeded })
    }
  }

  @Test("a flood stays within the allowance, displaces nobody, and the owner is told")
  func flood() throws {
    try network.place(network.offerNow(at: 2), on: provider)
    #expect(seed.core?.newKeyUsage.isFull == false)
    flood(0..<1000)
    network.run(for: minute)
    try checkWithinAllowance()
    #expect(seed.core?.newKeyUsage.isFull == true)
    #expect(seed.core?.staleness(of: provider.nodeID, now: seed.time) == nil && seed.core?.book.count == 1)
    #expect(!seed.disconnects.contains(.unreliable) && !provider.disconnects.contains(.unreliable))

    try network.skip(1000)
    flood(1000..<1200)
    try checkWithinAllowance()
  }

  @Test("during a flood, a newcomer buys, and one whose key carries work sells to nodes that it is not connected to")
  func newcomers() throws {
    flood(0..<400)
    try network.trade(provider, network.addNode())

    var number = 2000
    let worked = ProofOfWork.identity {
      number += 1
      return identity(number)
    }
    var feed = HandwrittenFeed(identity: worked, genesis: network.genesis)
    feed.append([.place(network.offerNow(at: 1))], at: network.time)
    flooder.push(feed.entries, over: flooder.connect(to: seed))
    network.run(for: 2000)
    for node in [seed, provider] { #expect(node.core?.book.hasOrders(ownedBy: worked.nodeID) == true) }
    try checkWithinAllowance()
  }

  @Test("proofs against throwaway keys count against the allowance")
  func proofs() throws {
    let link = flooder.connect(to: seed)
    let ones = network.throwawayFeeds(0..<400, at: network.time)
    let others = network.throwawayFeeds(0..<400, at: network.time + 1)
    for (one, other) in zip(ones, others) {
      flooder.send(try #require(FraudProof(one.entries[0], other.entries[0])), over: link)
    }
    network.run(for: 5000)
    #expect((50...130).contains(seed.store.sortedProofs.count))
    try checkWithinAllowance()
  }

  @Test("backdated keys leave the memory within seconds")
  func backdated() throws {
    flood(0..<100, at: network.time - 60 * day)
    network.run(for: 15_000)
    #expect(seed.core?.feeds.count == 0 && seed.store.history.archivedCount == 100)
  }

  @Test("a key that has stayed for a week no longer counts, and one that was archived starts again")
  func probation() throws {
    try network.place(network.genesis.offer(8, at: 2, until: 20 * 86_400), on: provider)
    let visitor = try network.visit(provider)
    #expect(seed.core?.newKeyUsage.keyCount == 2)
    try network.skip(8 * day)
    #expect(seed.core?.newKeyUsage.keyCount == 0 && seed.core?.gossip.isEstablished(provider.nodeID) == true)
    visitor.start()
    network.run(for: 10_000)
    #expect(seed.core?.newKeyUsage.keyCount == 1)
  }
}
