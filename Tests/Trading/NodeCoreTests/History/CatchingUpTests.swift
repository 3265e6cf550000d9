import Gossip
import Market
import NodeCrypto
import Simulator
import Testing

@testable import NodeCore

@Suite("catching up")
struct CatchingUpTests {
  let network: VirtualNetwork
  let seed: VirtualNode
  let cheap: VirtualNode
  let expensive: VirtualNode

  init() throws {
    network = VirtualNetwork(genesis: try TestMarket.genesis(), seed: 65)
    seed = network.addNode()
    cheap = network.addNode()
    expensive = network.addNode()
    network.settleIn()
    try network.place(network.offerNow(at: 3.90), on: expensive)
  }

  /// A node that knows the expensive offer, has missed the cheap one, and has just started without reaching anybody.
  private func returningRenter(makesCalls: Bool = true) throws -> VirtualNode {
    let renter = network.addNode()
    if !makesCalls { renter.features.remove(.rollCall) }
    try network.waitUntilCaughtUp([renter])
    network.run(for: 100)
    renter.crash(commitSurvives: true)
    try network.place(network.offerNow(at: 2.00), on: cheap)
    network.partition([[seed, cheap, expensive], [renter]])
    renter.start()
    return renter
  }

  @Test("the first node of a market has nothing to catch up with")
  func first() { #expect(seed.core?.catchUp == nil) }

  @Test("a bid waits for the whole book, and then takes the cheapest offer")
  func waits() throws {
    let renter = try returningRenter()
    renter.command(.place(network.bidNow(at: 4).works(.immediateOrCancel)))
    network.run(for: 11_000)
    #expect(
      renter.core?.catchUp == .waitingForPeers && renter.core?.book.count == 2 && renter.core?.tradeTable.count == 0)
    network.heal()
    network.run(for: 20_000)
    #expect(renter.settled.map(\.terms.price.micros) == [2_000_000])
  }

  @Test("with the owner's consent, a bid takes what there is")
  func consent() throws {
    // A call would show that the provider cannot be reached.
    let renter = try returningRenter(makesCalls: false)
    var placement = OrderPlacement()
    placement.allowsPartialMarket = true
    renter.command(.place(network.bidNow(at: 4), placement: placement))
    network.run(for: 11_000)
    #expect(renter.core?.hasWholeBook == false)
    #expect(renter.core?.tradeTable.sorted.map(\.terms.price.micros) == [3_900_000])
  }

  @Test("a node falls behind when it has been cut off for three ticks")
  func cutOff() throws {
    network.partition([[seed, expensive], [cheap]])
    network.run(for: 30_000)
    #expect(cheap.core?.hasWholeBook == false && seed.core?.hasWholeBook == true)
    network.heal()
    try network.waitUntilCaughtUp([cheap])
  }

  @Test("an only peer that stalls is not taken for one that has nothing more")
  func stalled() throws {
    let renter = try returningRenter()
    let peer = network.addPuppet(identity: identity(50))
    peer.answersFetches = false
    network.partition([[seed, cheap, expensive], [renter, peer]])
    let link = peer.connect(to: renter)
    network.run(for: 500)
    for _ in 0..<2 {
      try peer.answerComparison(claiming: [(cheap.nodeID, 100)], over: link)
      network.run(for: 12_000)
      #expect(renter.core?.peers.count == 1 && renter.core?.hasWholeBook == false)
    }
  }

  @Test("a peer that claims feeds and delivers none does not hold a node up, nor does it count for the market")
  func liar() throws {
    let renter = try returningRenter()
    let liar = network.addPuppet(identity: identity(50))
    network.partition([[seed, cheap, expensive], [renter, liar]])
    let link = liar.connect(to: renter)
    network.run(for: 500)
    let invented = (0..<20).map { (author: identity(500 + $0).nodeID, sequence: UInt8(100)) }
    try liar.answerComparison(claiming: invented + [(cheap.nodeID, 100)], over: link)
    network.run(for: 2000)
    #expect(renter.core?.hasWholeBook == false)
    network.heal()
    try #require(network.run(for: 20_000) { renter.ask { $0.hasWholeBook } })
    #expect(renter.core?.book.openCount(.offer) == 2)
  }
}
