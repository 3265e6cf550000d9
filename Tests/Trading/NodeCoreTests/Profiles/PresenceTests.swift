import Gossip
import Market
import NodeCrypto
import Settlement
import Simulator
import Testing

@testable import NodeCore

@Suite("who is usable")
struct PresenceTests {
  let network = VirtualNetwork(genesis: SimulatedMarket.genesis(), seed: 88)
  let renter: VirtualNode
  let cheap: VirtualNode
  let working: VirtualNode

  init() throws {
    renter = network.addNode()
    cheap = network.addNode()
    working = network.addNode()
    network.settleIn()
    try network.place(network.genesis.offer(8, at: 1, until: 86_400), on: cheap)
    try network.place(network.genesis.offer(8, at: 2, until: 86_400), on: working)
    network.run(for: 1000)
  }

  private func seller(upTo dollars: Double = 2) throws -> NodeID? {
    let bid = try network.place(network.bidNow(at: dollars), on: renter)
    network.run(for: 1000)
    return renter.settled.first { $0.terms.bid == bid }?.terms.provider
  }

  private var staleness: Staleness.Reason? { renter.ask { $0.staleness(of: cheap.nodeID, now: renter.time)?.reason } }

  @Test("a provider that stops is left out at once, and is back as soon as it runs")
  func goodbye() throws {
    cheap.post(.stop)
    network.run(for: 1000)
    cheap.crash(commitSurvives: true)
    #expect(staleness == .silent)
    #expect(try seller() == working.nodeID)
    cheap.start()
    #expect(network.run(for: 3000) { staleness == nil })
    #expect(try seller() == cheap.nodeID)
  }

  @Test("a provider that was stopped for a restore is back as soon as it may write")
  func restored() throws {
    cheap.post(.stop)
    network.run(for: 1000)
    cheap.crash(commitSurvives: true)
    cheap.storeOrigin = .copied
    cheap.start()
    try #require(network.run(for: 120_000) { cheap.core?.state == .running })
    #expect(network.run(for: 3000) { staleness == nil })
    #expect(try seller() == cheap.nodeID)
  }

  @Test("a bid proposes nothing to a provider that is off, although its heartbeat is fresh")
  func switchedOff() throws {
    cheap.crash(commitSurvives: true)
    network.run(for: 1000)
    #expect(staleness == nil)
    #expect(try seller() == working.nodeID)
    #expect(try seller(upTo: 1) == nil)
    #expect(staleness == .noAnswer && renter.core?.tradeTable.count == 1)
    cheap.start()
    #expect(network.run(for: 5000) { renter.settled.count == 2 })
  }

  @Test("a provider that has failed comes last, until it delivers")
  func failure() throws {
    renter.post(.delivered(DeliveryOutcome(provider: cheap.nodeID, time: renter.time, failure: .neverReady)))
    #expect(try seller() == working.nodeID)
    #expect(try seller(upTo: 1) == cheap.nodeID)
    #expect(renter.core?.recentFailure(of: cheap.nodeID, now: renter.time + day) == nil)
    renter.post(.delivered(DeliveryOutcome(provider: cheap.nodeID, time: renter.time, failure: nil)))
    #expect(try seller() == cheap.nodeID)
  }

  @Test("a provider that has failed is still better than a later start")
  func failureOrWait() throws {
    renter.post(.delivered(DeliveryOutcome(provider: cheap.nodeID, time: renter.time, failure: .neverReady)))
    try network.place(network.genesis.offer(8, at: 1.5, from: network.seconds + 300, until: 86_400), on: working)
    network.run(for: 1000)
    #expect(try seller(upTo: 1.5) == cheap.nodeID)
  }

  @Test("at equal prices, a bid takes the earlier start before the older offer")
  func earlierStart() throws {
    try network.place(network.genesis.offer(8, at: 0.5, from: network.seconds + 300, until: 86_400), on: cheap)
    try network.place(network.genesis.offer(8, at: 0.5, until: 86_400), on: working)
    network.run(for: 1000)
    #expect(try seller() == working.nodeID)
  }
}
