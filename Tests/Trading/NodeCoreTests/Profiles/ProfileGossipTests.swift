import Gossip
import Leases
import Market
import NodeCore
import NodeCrypto
import Profiles
import ProviderTerms
import Records
import Settlement
import Simulator
import Testing
import Wire

@Suite("Profiles and broken leases between nodes")
struct ProfileGossipTests {
  let genesis: Genesis
  let network: VirtualNetwork
  let provider: VirtualNode
  let renter: VirtualNode
  let stranger: VirtualNode

  init() throws {
    genesis = try TestMarket.genesis()
    network = VirtualNetwork(genesis: genesis, seed: 1)
    provider = network.addNode()
    renter = network.addNode()
    stranger = network.addNode()
    network.settleIn()
    try network.place(genesis.offer(8, at: 2.00), on: provider)
  }

  func version(at node: VirtualNode) -> UInt32? {
    node.core?.profile(of: provider.nodeID)?.profile.machines.first?.diskMiBPerGPU.map { $0 - 900_000 }
  }

  func restart(_ node: VirtualNode) {
    node.crash(commitSurvives: true)
    node.start()
  }

  /// A lease of the provider's that both parties end with this fault.
  func endedLease(fault: Party, signers: [Party] = [.provider, .renter]) throws -> (Sale, LeaseRecord) {
    try network.place(genesis.bid(1, at: 2.00), on: renter)
    network.settleDown()
    let sale = Sale(try #require(renter.settled.first).terms, memoryMiB: 0)
    let end = End(trade: sale.trade, time: network.time, reason: .givenUp, fault: fault)
    let keys: [Party: Identity] = [.provider: provider.identity, .renter: renter.identity]
    var signed = SignedEnd(end, by: keys[signers[0]]!, as: signers[0], network: genesis.networkID)
    for role in signers.dropFirst() {
      signed = signed.countersigned(by: keys[role]!, as: role, network: genesis.networkID)
    }
    var record = LeaseRecord()
    record.insert(signed)
    return (sale, record)
  }

  @Test("the latest profile reaches every node, also one that joins later, and survives restarts")
  func spreading() {
    provider.describe(version: 1)
    network.run(for: 1000)
    #expect(version(at: stranger) == 1)
    provider.describe(version: 2)
    network.run(for: 3000)
    let newcomer = network.addNode()
    network.run(for: 3000)
    #expect([renter, stranger, newcomer].map(version) == [2, 2, 2])

    let before = stranger.core?.profile(of: provider.nodeID)
    restart(stranger)
    #expect(version(at: stranger) == 2)
    restart(provider)
    network.run(for: 20_000)
    #expect(stranger.core?.profile(of: provider.nodeID) == before, "a restart signs nothing new")
  }

  @Test("a node without a feed publishes no profile")
  func needsFeed() throws {
    renter.describe(version: 1)
    network.run(for: 3000)
    #expect(stranger.core?.profile(of: renter.nodeID) == nil)
    try network.place(genesis.bid(1, at: 1.00), on: renter)
    network.run(for: 1000)
    #expect(stranger.core?.profile(of: renter.nodeID) != nil)
  }

  @Test("a released node is sent no message about bulletins")
  func released() {
    for node in [renter, stranger] {
      node.features = []
      restart(node)
    }
    provider.keepsSent = true
    provider.describe(version: 1)
    network.run(for: 70_000)
    let kinds = provider.sent.compactMap { try? WirePeerMessage.decode($0).message }
    #expect(version(at: provider) == 1 && !kinds.isEmpty)
    #expect(!kinds.contains { if case .bulletins = $0 { true } else { false } })
  }

  @Test("a profile is fetched from its author when only released nodes lie in between")
  func fetching() throws {
    for node in [renter, stranger] + network.addNodes(30) {
      node.features = []
      restart(node)
    }
    provider.describe(version: 1)
    network.run(for: 30_000)
    let candidates = (0..<4).map { _ in network.addNode(bootstrap: [renter.index]) }
    for node in candidates {
      node.features = []
      restart(node)
    }
    network.run(for: 30_000)
    let distant = try #require(candidates.first { $0.core?.peers.allSatisfy { $0.node != provider.nodeID } == true })
    distant.features = NodeConfiguration.allFeatures
    restart(distant)
    network.run(for: 5000)
    try #require(version(at: distant) == nil)
    distant.post(.fetchProfile(provider.nodeID))
    network.run(for: 25_000)
    #expect(version(at: distant) == 1)
  }

  @Test("a broken lease counts on every node, after a restart too, and keeps a demanding bid from trading")
  func brokenLease() throws {
    let (sale, record) = try endedLease(fault: .provider)
    let proof = try #require(record.agreedEnd.flatMap({ BrokenLease($0, of: sale.terms) }))
    for party in [provider, renter] { party.post(.leaseBroken(proof)) }
    network.run(for: 1000)
    restart(stranger)
    network.settleIn()
    let known = try stranger.running().record(of: provider.nodeID)
    #expect((known.brokenLeases, known.brokenPercent, known.failed) == (1, 100, 0))
    #expect(try stranger.running().brokenLeases(of: provider.nodeID) == [proof])
    #expect(try stranger.running().record(of: renter.nodeID).brokenLeases == 0)

    let strict = try network.place(genesis.bid(1, at: 2.00).demanding { $0.maximumFailurePercent = 99 }, on: stranger)
    network.settleDown()
    #expect(stranger.settled.count == 1)
    try network.cancel(strict, on: stranger)
    try network.place(genesis.bid(1, at: 2.00).demanding { $0.maximumFailurePercent = 100 }, on: stranger)
    network.settleDown()
    #expect(stranger.settled.count == 2)
  }

  @Test("a renter's claim, its own fault, and an end moved to other terms prove nothing against a provider")
  func noProof() throws {
    let (sale, claim) = try endedLease(fault: .provider, signers: [.renter])
    let rentersFault = try endedLease(fault: .renter)
    let agreed = try endedLease(fault: .provider)
    var framing = agreed.0.terms
    framing.provider = stranger.nodeID
    for (terms, record) in [(sale.terms, claim), (rentersFault.0.terms, rentersFault.1), (framing, agreed.1)] {
      var wire = WireBulletin()
      wire.brokenLease.terms = .init(terms.encoded())
      wire.brokenLease.end = try #require(record.ends.first).wire
      #expect(throws: BulletinFault.self) { try Bulletin.verifying(wire.encoded(), network: genesis.networkID).get() }
    }
  }

  @Test("a failure of interruptible hours is a broken lease, and an interruption is not", arguments: [true, false])
  func interruptible(isInterruption: Bool) throws {
    var terms = try endedLease(fault: .provider).0.terms
    terms.notice = InterruptionNotice(milliseconds: 60_000)
    let sale = Sale(terms, memoryMiB: 0)
    let end = End(
      trade: sale.trade, time: network.time, reason: isInterruption ? .interrupted : .notPrepared, fault: .provider)
    let signed = SignedEnd(end, by: provider.identity, as: .provider, network: genesis.networkID)
      .countersigned(by: renter.identity, as: .renter, network: genesis.networkID)
    var record = LeaseRecord()
    record.insert(signed)
    #expect((record.agreedEnd.flatMap({ BrokenLease($0, of: sale.terms) }) == nil) == isInterruption)

    var wire = WireBulletin()
    wire.brokenLease.terms = .init(terms.encoded())
    wire.brokenLease.end = signed.wire
    let bulletin = try? Bulletin.verifying(wire.encoded(), network: genesis.networkID).get()
    #expect((bulletin == nil) == isInterruption)
  }
}
