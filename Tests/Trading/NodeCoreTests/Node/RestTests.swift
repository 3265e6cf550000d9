import Gossip
import Market
import NodeCore
import Simulator
import Testing

@Suite("resting")
struct RestTests {
  let network: VirtualNetwork
  let server: VirtualNode
  let cheap: VirtualNode
  let expensive: VirtualNode
  let renter: VirtualNode

  init() throws {
    network = VirtualNetwork(genesis: try TestMarket.genesis(), seed: 110)
    server = network.addNode()
    cheap = network.addNode()
    expensive = network.addNode()
    renter = network.addNode()
    network.settleIn()
    try network.place(network.offerNow(at: 3.90), on: expensive)
    network.runUntilQuiet()
  }

  private func rest() throws {
    renter.post(.rest)
    network.run(for: 1000)
    try #require(renter.isResting)
    renter.keepsSent = true
  }

  @Test("a resting node neither sends nor dials, and has no timer")
  func silent() throws {
    try rest()
    var effects = 0
    renter.onEffect = { _ in effects += 1 }
    try network.place(network.offerNow(at: 2.00), on: cheap)
    network.run(for: 600_000)
    #expect(effects == 0 && renter.core?.nextWake == .maximum)
    #expect(renter.core?.peers.isEmpty == true && renter.core?.catchUp == nil && renter.core?.state == .running)
    #expect(renter.core?.hasWholeBook == false)
  }

  @Test("a node with an order does not rest, nor one through which others have joined")
  func refused() {
    for node in [server, expensive] { node.post(.rest) }
    network.run(for: 1000)
    #expect(server.core?.wakeReason == .server && expensive.core?.wakeReason == .order)
    #expect(!server.isResting && !expensive.isResting)
  }

  @Test("a renter may rest although a provider that had lost all its neighbours has joined through it")
  func joinedInPassing() {
    network.partition([[cheap]])
    network.run(for: 300_000)
    network.partition([[cheap, renter]])
    network.run(for: 600_000)
    #expect(renter.core?.peers.contains { $0.node == cheap.nodeID } == true)
    #expect(renter.core?.wakeReason == nil)
  }

  @Test("a bid that is filled keeps nobody awake")
  func filledBid() throws {
    try network.place(network.bidNow(at: 4), on: renter)
    network.runUntilQuiet()
    #expect(renter.settled.count == 1 && renter.core?.wakeReason == nil)
  }

  @Test("a bid wakes the node, and is not signed before the book is fresh, even with consent")
  func staleBook() throws {
    try rest()
    try network.place(network.offerNow(at: 2.00), on: cheap)
    network.partition([[renter]])
    var placement = OrderPlacement()
    placement.allowsPartialMarket = true
    renter.command(.place(network.bidNow(at: 4), placement: placement))
    network.run(for: 20_000)
    #expect(renter.core?.restState == .waking && renter.core?.catchUp == .waitingForPeers && renter.written.isEmpty)
    network.heal()
    network.run(for: 20_000)
    #expect(renter.settled.map(\.terms.price.micros) == [2_000_000])
  }

  @Test("a node whose copy has written during its rest does not fork")
  func copy() throws {
    try network.trade(cheap, renter)
    network.runUntilQuiet()
    try rest()
    let copy = network.addNode(identity: renter.identity)
    copy.crash(commitSurvives: false)
    copy.store = renter.store
    copy.storeOrigin = .copied
    copy.start()
    network.run(for: 60_000)
    try network.place(network.bidNow(at: 1), on: copy)
    network.run(for: 1000)
    copy.crash(commitSurvives: true)

    renter.command(.place(network.bidNow(at: 1.10)))
    network.run(for: 60_000)
    #expect(renter.core?.state == .copied && server.core?.fraudProofs.isEmpty == true)
  }

  @Test("missed prices are fetched only on request")
  func prices() throws {
    try rest()
    renter.post(.wake)
    network.run(for: 10_000)
    #expect(renter.core?.restState == .awake && renter.core?.catchUp == nil)
    #expect(renter.core?.lacksPricesAfterRest == true && renter.core?.hasRecentPrices == false)
    renter.post(.fetchPrices)
    network.run(for: 10_000)
    #expect(renter.core?.lacksPricesAfterRest == false && renter.core?.hasRecentPrices == true)
  }

  @Test("a call reaches only its counterparty, carries their messages, and takes no entries")
  func call() throws {
    try rest()
    var heard: [CounterpartyMessage] = []
    renter.onEffect = { if case .heard(let message, _) = $0 { heard.append(message) } }
    let entries = renter.core?.feeds.entryCount
    renter.post(.delivering(.byHand))
    renter.post(.leasesOpen(with: [cheap.nodeID]))
    network.run(for: 5000)
    #expect(renter.core?.peers.map(\.node) == [cheap.nodeID] && renter.core?.peers.map(\.link) == [.direct])
    try network.place(network.offerNow(at: 2.00), on: cheap)
    cheap.post(.tell(renter.nodeID, .account([1])))
    network.run(for: 5000)
    #expect(heard.count == 1 && renter.core?.feeds.entryCount == entries)

    renter.post(.leasesOpen(with: []))
    network.run(for: 60_000)
    #expect(renter.isResting && renter.core?.peers.isEmpty == true)
  }
}
