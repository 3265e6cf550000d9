import Gossip
import Market
import NodeCrypto
import Settlement
import Simulator
import Testing

@testable import NodeCore

@Suite("a market that grows old")
struct AgedMarketTests {
  let network: VirtualNetwork
  /// The first node, which trades with nobody.
  let witness: VirtualNode
  let provider: VirtualNode

  init() throws {
    network = VirtualNetwork(genesis: try TestMarket.genesis(), seed: 64)
    witness = network.addNode()
    provider = network.addNode()
    network.settleIn()
  }

  private func checkNobodyIsAccused() {
    for node in network.nodes {
      #expect(node.store.sortedProofs.isEmpty && node.core?.doubtedAuthors ?? [] == [])
      #expect(!node.disconnects.contains { if case .misbehaved = $0 { true } else { false } })
    }
  }

  @Test("over two years, members who leave cost one entry on disk and no memory, beside a node that forgets nothing")
  func years() throws {
    let withoutHistory = network.addNode()
    withoutHistory.features = [.bulletins, .relay]
    let archivist = network.addNode()
    archivist.keepsAllFeeds = true
    try network.skip(1000)
    var visitors: [VirtualNode] = []
    for _ in 0..<4 {
      visitors.append(try network.visit(provider))
      try network.skip(182 * day)
      let core = try witness.running()
      #expect(core.feeds.sorted.map(\.author) == [provider.nodeID])
      #expect(core.tradeTable.count == 0 && core.tradeTable.tape.count == 0)
    }
    #expect(witness.store.history.archivedCount == 4 && witness.store.history.archivedEntryCount == 4)
    #expect(witness.store.history.prices.count == 4)
    #expect(provider.settled.count == 4 && archivist.settled.count == 4)

    witness.post(.recall(visitors[0].nodeID))
    network.run(for: 1000)
    #expect(witness.core?.record(of: visitors[0].nodeID).settled == 1)

    visitors[1].start()
    try network.trade(provider, visitors[1])
    for node in [witness, withoutHistory, archivist] { #expect(node.core?.record(of: visitors[1].nodeID).settled == 2) }
    try network.trade(withoutHistory, visitors[1])
    checkNobodyIsAccused()
  }

  @Test("an offer is worn once many of its sales are over")
  func wornOffer() throws {
    let offer = try network.place(network.genesis.offer(8, at: 2, until: 86_400), on: provider)
    for number in 1...16 as ClosedRange<Int64> {
      let start = 100 * number
      try network.place(network.genesis.bid(1, at: 2, from: start, until: start + 60), on: witness)
      network.run(for: 500)
    }
    let core = try provider.running()
    #expect(core.ownOffers.supply(now: epoch + 1_600_000)[.sole]?.worn == [])
    #expect(core.ownOffers.supply(now: epoch + 1_700_000)[.sole]?.worn == [offer])
  }

  @Test("nothing is archived while the store is busy")
  func busyStore() throws {
    let visitor = try network.visit(provider)
    witness.crash(commitSurvives: true)
    provider.crash(commitSurvives: true)
    network.run(for: 2 * day)
    witness.start()
    for _ in 0..<20 {
      witness.post(.storeBusy)
      network.run(for: 100)
    }
    #expect(witness.core?.feeds.feed(of: visitor.nodeID) != nil)
    network.run(for: 1000)
    #expect(witness.core?.feeds.feed(of: visitor.nodeID) == nil)
  }

  @Test("a provider's feed stays short, and a newcomer fetches it from its last checkpoint")
  func shortFeeds() throws {
    try network.place(network.genesis.offer(8, at: 2, from: 3600, until: 86_400), on: provider)
    network.run(for: 45 * minute, keepingBusy: provider)
    let held = try #require(witness.core?.feeds.feed(of: provider.nodeID))
    #expect(held.head.sequence > 500 && held.head.sequence - held.base < 250)

    let newcomer = network.addNode()
    try network.waitUntilCaughtUp([newcomer])
    let fetched = try #require(newcomer.core?.feeds.feed(of: provider.nodeID))
    #expect(fetched.base + 1 == held.checkpoints.last)
    #expect(newcomer.core?.book.count == 1)
  }

  @Test("a newcomer gets the last day's prices, although their entries are pruned, and nothing of those who left")
  func newcomer() throws {
    let left = try network.visit(provider, at: 1)
    try network.skip(3 * day)
    try network.visit(provider, at: 3)
    let newcomer = network.addNode()
    try network.waitUntilCaughtUp([newcomer])
    for _ in 0..<2 {
      let core = try newcomer.running()
      #expect(core.tradeTable.count == 0 && core.feeds.feed(of: left.nodeID) == nil)
      #expect(
        core.tradeTable.tape.trades(of: "h100-sxm-80g", from: epoch, until: .maximum).map(\.price.micros) == [3_000_000]
      )
      #expect(core.record(of: provider.nodeID).settled == 2)
      try network.skip(minute)
    }
  }

  @Test("a member who has only its key after a year gets its feed and its receipts back, and does not fork")
  func restoreFromKey() throws {
    let member = try network.visit(provider)
    let receipts = provider.settled.map(\.receipt)
    try #require(receipts.count == 1)
    try network.skip(365 * day)
    member.store = network.emptyStore
    member.storeOrigin = .copied
    member.start()
    try network.waitUntilCaughtUp([member])
    network.run(for: 5000)
    #expect(member.settled.map(\.receipt) == receipts)
    try network.skip(minute)
    #expect(member.settled.map(\.receipt) == receipts)
    try network.trade(provider, member)
    #expect(witness.core?.record(of: member.nodeID).settled == 2)
    checkNobodyIsAccused()
  }

  @Test("a new key keeps the feeds of those who traded with the old one")
  func rotatedKey() throws {
    let visitor = try network.visit(provider)
    let successor = identity(77)
    provider.successor = successor
    _ = provider.rotate(try provider.running().nextHandover.signed(by: successor, network: network.genesis.networkID))
    network.run(for: 2000)
    for _ in 0..<2 {
      try network.skip(3 * day)
      #expect(witness.core?.feeds.feed(of: visitor.nodeID) == nil)
      #expect(provider.nodeID == successor.nodeID)
      #expect(provider.core?.feeds.feed(of: visitor.nodeID) != nil)
    }
  }

  @Test("a member on an old disk learns where its feed ends from a peer that joined after it had left")
  func restoreThroughNewcomer() throws {
    let member = network.addNode()
    let oldDisk = member.store
    try network.trade(provider, member)
    network.run(for: 22 * minute)
    let end = try member.running().feeds.head(of: member.nodeID)
    member.crash(commitSurvives: true)
    try network.skip(365 * day)
    let newcomer = network.addNode()
    try network.waitUntilCaughtUp([newcomer])
    try #require(newcomer.core?.feeds.feed(of: member.nodeID) == nil)

    let restored = network.addNode(identity: member.identity, bootstrap: [newcomer.index])
    restored.crash(commitSurvives: false)
    restored.store = oldDisk
    restored.storeOrigin = .original
    network.partition([[restored], [newcomer], [witness, provider]], oneWay: [(0, 1), (1, 0), (1, 2), (2, 1)])
    restored.start()
    try network.waitUntilCaughtUp([restored])
    #expect(restored.core?.feeds.head(of: member.nodeID) == end)
  }

  @Test("a complaint counts on old and new nodes alike, while its author's feed is live")
  func complaints() throws {
    let renter = network.addNode()
    try network.waitUntilCaughtUp([renter])
    let offer = try network.place(network.offerNow(at: 2), on: provider)
    network.run(for: 1000)
    provider.crash(commitSurvives: true)
    try network.place(network.bidNow(at: 2).works(.immediateOrCancel), on: renter)
    network.run(for: 10_000)
    provider.start()
    try network.waitUntilCaughtUp([provider])
    try network.cancel(offer, on: provider)
    network.run(for: 10_000)
    try #require(witness.core?.record(of: provider.nodeID).expiries == 1)
    renter.crash(commitSurvives: true)

    try network.skip(29 * day)
    #expect(witness.core?.feeds.feed(of: renter.nodeID)?.isDormant == false)
    func expiries() throws -> Set<Int> {
      try network.waitUntilCaughtUp([network.addNode()])
      return Set(network.nodes.compactMap { $0.core?.record(of: provider.nodeID).expiries })
    }
    #expect(try expiries() == [1])
    try network.skip(2 * day)
    #expect(try expiries() == [0])
    renter.start()
    try network.waitUntilCaughtUp([renter])
    try network.place(network.bidNow(at: 1), on: renter)
    network.run(for: 10_000)
    #expect(try expiries() == [1])
  }

  @Test("a server that has missed a member's last purchase fetches it, although that feed has ended")
  func restoreAfterOutage() throws {
    let member = network.addNode()
    try network.trade(witness, member)
    witness.crash(commitSurvives: true)
    try network.trade(provider, member)
    let end = try member.running().feeds.head(of: member.nodeID)
    member.crash(commitSurvives: true)
    provider.crash(commitSurvives: true)
    network.run(for: 26 * 60 * minute)
    for node in [witness, provider] { node.start() }
    #expect(network.run(for: minute) { witness.core?.feeds.head(of: member.nodeID) == end })
  }

  @Test("a node knows which periods it has missed, also after a restart")
  func unknownPeriods() throws {
    try network.trade(provider, witness)
    let joined = try provider.running().unknownPeriods
    #expect(joined.map(\.lowerBound) == [.zero])
    let left = network.time
    try network.skip(4 * day)
    try network.trade(provider, witness)
    try network.skip(minute)
    let periods = try provider.running().unknownPeriods
    #expect(periods.count == 2 && periods.first == joined.first)
    #expect(periods.last?.contains(left + 2 * day) == true && periods.last?.contains(left + 3 * day) == false)
  }

  @Test("a fraud that has been archived is still frozen when it writes again")
  func archivedFraud() throws {
    let puppet = network.addPuppet(identity: identity(50))
    var feed = HandwrittenFeed(identity: identity(51), genesis: network.genesis)
    feed.append([], at: network.time)
    var branch = feed
    feed.append([], at: network.time)
    branch.append([], at: network.time + 1)
    puppet.push(feed.entries + branch.entries, over: puppet.connect(to: witness))
    network.run(for: 2000)
    try network.skip(3 * day)
    try #require(witness.core?.fraudProofs.isEmpty == true)

    feed.append([.place(network.offerNow(at: 1))], at: network.time)
    puppet.push([feed.entries[2]], over: puppet.connect(to: witness))
    network.run(for: 2000)
    #expect(witness.core?.fraudProofs.map(\.author) == [feed.identity.nodeID] && witness.core?.book.count == 0)
  }

  @Test("a node closes its feed when it stops, and a copy that has written nothing stays silent")
  func closing() throws {
    try network.place(network.genesis.offer(8, at: 2, until: 86_400), on: provider)
    network.run(for: 11 * minute)
    provider.post(.stop)
    try #require(network.run(for: 5000) { provider.ask { $0.state == .stopping && $0.hasFinished } })
    network.run(for: 1000)
    let feed = try #require(witness.core?.feeds.feed(of: provider.nodeID))
    #expect(feed.head.sequence - feed.base == 1)

    let idle = network.addNode()
    try network.waitUntilCaughtUp([idle])
    try network.cancel(network.place(network.offerNow(at: 9), on: idle), on: idle)
    idle.crash(commitSurvives: true)
    idle.start()
    network.run(for: 22 * minute)
    #expect(idle.core?.feeds.head(of: idle.nodeID).sequence == 2)
  }

  @Test("a fork makes a node read that feed again, and no other")
  func fork() throws {
    let renter = network.addNode()
    try network.trade(provider, renter)
    let puppet = network.addPuppet(identity: identity(50))
    var feed = HandwrittenFeed(identity: identity(51), genesis: network.genesis)
    feed.append([], at: network.time)
    var branch = feed
    feed.append([.place(network.offerNow(at: 1))], at: network.time)
    branch.append([], at: network.time + 1)
    let link = puppet.connect(to: witness)
    puppet.push(feed.entries, over: link)
    network.run(for: 1000)
    var loaded: [NodeID] = []
    witness.onEffect = { if case .queryHistory(.load(let author)) = $0 { loaded.append(author) } }
    puppet.push(branch.entries, over: link)
    network.settleDown()
    #expect(loaded == [feed.identity.nodeID])
    #expect(witness.core?.feeds.head(of: feed.identity.nodeID).sequence == 1 && witness.settled.count == 1)
  }
}
