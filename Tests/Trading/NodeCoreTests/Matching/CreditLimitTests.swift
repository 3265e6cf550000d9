import Market
import NodeCrypto
import OrderBook
import Simulator
import Testing

@testable import NodeCore

@Suite("Credit limits")
struct CreditLimitTests {
  /// One GPU for a minute at this price costs ``minuteMicros``.
  private static let price = 6.0
  private static let minuteMicros: Int64 = 100_000

  private let genesis: Genesis
  private let network: VirtualNetwork
  private let provider: VirtualNode
  private let buyers: [VirtualNode]

  init() throws {
    genesis = try TestMarket.genesis()
    network = VirtualNetwork(genesis: genesis, seed: 5)
    provider = network.addNode()
    buyers = network.addNodes(2)
    network.settleIn()
  }

  private func limit(buyers: [NodeID: CreditLimits.Allowance] = [:], others: CreditLimits.Allowance = .any) {
    var limits = CreditLimits()
    limits.buyers = buyers
    limits.otherBuyers = others
    provider.post(.creditLimits(limits))
  }

  private func offer(_ gpus: Int32) -> OrderBody { genesis.offer(gpus, at: Self.price, from: 600, until: 660) }

  private func bid(_ gpus: Int32) -> OrderBody { genesis.bid(gpus, at: Self.price, from: 600, until: 660) }

  /// Places an offer of 32 GPUs and some bids, so that the provider is the maker or the taker of all trades.
  @discardableResult
  private func trade(_ bids: [(buyer: Int, gpus: Int32)], providerIsMaker: Bool) throws -> OrderID {
    func placeOffer() throws -> OrderID {
      defer { network.run(for: 1000) }
      return try network.place(offer(32), on: provider)
    }
    let resting = providerIsMaker ? try placeOffer() : nil
    for (buyer, gpus) in bids { try network.place(bid(gpus), on: buyers[buyer]) }
    network.run(for: 1000)
    return try resting ?? placeOffer()
  }

  private func boughtGPUs() throws -> [Int32] {
    let settled = try provider.running().tradeTable.sorted.filter { $0.state == .settled }
    return buyers.map { buyer in settled.filter { $0.terms.buyer == buyer.nodeID }.reduce(0) { $0 + $1.terms.gpus } }
  }

  @Test("a buyer without credit buys once it has some; others buy meanwhile", arguments: [true, false])
  func noCredit(providerIsMaker: Bool) throws {
    limit(buyers: [buyers[1].nodeID: .any], others: .none)
    let offer = try trade([(0, 4), (1, 2)], providerIsMaker: providerIsMaker)
    #expect(try boughtGPUs() == [0, 2])
    var core = try provider.running()
    #expect(core.explain(offer, now: provider.time)?.staleOwners == [buyers[0].nodeID])
    if !providerIsMaker {
      #expect(core.tradeTable.sorted.count == 1, "nothing is proposed to the buyer without credit")
    }

    limit()
    network.run(for: 60_000)
    #expect(try boughtGPUs() == [4, 2])
    #expect(try ([provider] + buyers).allSatisfy { try provider.running().record(of: $0.nodeID).failed == 0 })
    #expect(provider.busyWakes == 0)
  }

  @Test(
    "sales are deducted at once, and a bid that is too large does not block smaller ones", arguments: [true, false])
  func deducted(providerIsMaker: Bool) throws {
    limit(buyers: [buyers[0].nodeID: .upTo(micros: 5 * Self.minuteMicros)])
    try trade([(0, 6), (0, 3), (0, 3), (0, 2), (0, 1)], providerIsMaker: providerIsMaker)
    #expect(try boughtGPUs() == [5, 0])

    limit(buyers: [buyers[0].nodeID: .upTo(micros: Self.minuteMicros)])
    network.run(for: 120_000)
    #expect(try boughtGPUs() == [6, 0])
  }

  @Test("buyers that are not listed share one allowance", arguments: [true, false])
  func shared(providerIsMaker: Bool) throws {
    limit(others: .upTo(micros: 5 * Self.minuteMicros))
    try trade([(0, 3), (1, 3)], providerIsMaker: providerIsMaker)
    #expect(try boughtGPUs().sorted() == [0, 3])
  }

  @Test("an undecided sale still counts after an update, and is returned when it fails")
  func undecided() throws {
    let allowance = CreditLimits.Allowance.upTo(micros: 5 * Self.minuteMicros)
    try network.place(bid(4), on: buyers[0])
    network.run(for: 1000)
    buyers[0].crash(commitSurvives: true)
    limit(others: allowance)
    try network.place(offer(32), on: provider)
    limit(others: allowance)
    #expect(try provider.running().trader.credit.limits.otherBuyers == .upTo(micros: Self.minuteMicros))

    // The buyer returns after the proposal's deadline, and the provider has nothing left to propose.
    try network.cancel(try #require(provider.core?.book.ownOffers().first?.id), on: provider)
    network.run(for: 10_000)
    buyers[0].start()
    network.run(for: 60_000)
    #expect(try provider.running().tradeTable.sorted.map(\.state) == [.released])
    #expect(try provider.running().trader.credit.limits.otherBuyers == allowance)
  }

  @Test("a leg of a purchase needs credit like any other sale", arguments: [Int64(3), 4])
  func leg(allowedGPUs: Int64) throws {
    limit(others: .upTo(micros: allowedGPUs * Self.minuteMicros))
    try network.place(offer(4), on: provider)
    try network.place(offer(4), on: buyers[1])
    network.run(for: 1000)
    let whole = bid(8).with(bid: {
      $0.minimumGPUs = 1
      $0.isWhole = true
    })
    try network.place(whole, on: buyers[0])
    network.run(for: 3000)
    #expect(try boughtGPUs() == [allowedGPUs == 4 ? 8 : 0, 0])
  }

  @Test("a provider that is full sells only to its renters, and to others once it has room", arguments: [true, false])
  func full(providerIsMaker: Bool) throws {
    provider.post(.sellOnly(to: [buyers[1].nodeID]))
    try trade([(0, 4), (1, 4)], providerIsMaker: providerIsMaker)
    #expect(try boughtGPUs() == [0, 4])

    provider.post(.sellOnly(to: nil))
    network.run(for: 60_000)
    #expect(try boughtGPUs() == [4, 4])
  }

  @Test("nothing is bought from a provider until the debt to it is paid", arguments: [true, false])
  func providers(providerIsMaker: Bool) throws {
    var limits = CreditLimits()
    limits.providers = [provider.nodeID]
    buyers[0].post(.creditLimits(limits))
    try trade([(0, 4)], providerIsMaker: providerIsMaker)
    #expect(try boughtGPUs() == [0, 0])

    buyers[0].post(.creditLimits(CreditLimits()))
    network.run(for: 60_000)
    #expect(try boughtGPUs() == [4, 0])
  }
}
