import Leases
import Market
import NodeCore
import NodeCrypto
import Settlement
import Simulator
import Testing

@testable import Accounts
@testable import Claims

@Suite("The value of pledged hours")
struct CollateralTests {
  private let genesis: Genesis
  private let network: VirtualNetwork
  private let provider: VirtualNode
  private let borrower: VirtualNode
  private let lender: VirtualNode
  private let stranger: VirtualNode

  init() throws {
    genesis = try TestMarket.genesis()
    network = VirtualNetwork(genesis: genesis, seed: 5)
    provider = network.addNode()
    borrower = network.addNode()
    lender = network.addNode()
    stranger = network.addNode()
    network.settleIn()
  }

  /// Offers GPUs for the quarter of an hour that is pledged.
  private func offer(_ gpus: Int32, at price: Double, on node: VirtualNode) throws {
    try network.place(genesis.offer(gpus, at: price, from: 600, until: 1500), on: node)
    network.run(for: 3000)
  }

  private func bid(at price: Double, on node: VirtualNode) throws {
    try network.place(genesis.bid(4, at: price, for: 900, from: 600, until: 1500), on: node)
    network.run(for: 3000)
  }

  /// The borrower buys one GPU-hour.
  private func buy(at price: Double = 2) throws {
    try offer(4, at: price, on: provider)
    try bid(at: price, on: borrower)
  }

  /// What the lender sees when it is offered that hour for a debt of 1.00.
  private func collateral(askMicros: Int64? = nil, warningBasisPoints: Int64 = 12_000) throws -> Collateral {
    let core = try lender.running()
    let trade = try #require(core.tradeTable.sorted.first { $0.state == .settled })
    let terms = trade.terms
    let hours = Claim.LeaseHours(
      lease: trade.id, timetable: Sale(terms, memoryMiB: 0).hours, ask: askMicros.map(Price.init) ?? terms.price,
      gpuClass: terms.gpuClass)
    var claim = Claim(
      provider: terms.provider, grantor: terms.buyer, beneficiary: core.own, time: lender.time, scope: .hours(hours),
      basisPoints: Claim.whole, capMicros: 1_000_000)
    claim.loan = Claim.Loan(dueTime: terms.start, warningBasisPoints: warningBasisPoints)
    let file = ClaimFile(claim.signed(by: Identity.generate(), network: genesis.networkID))
    return try #require(Collateral(of: file, in: core, now: lender.time))
  }

  @Test("the parties' own offers are no price, and the lender is warned")
  func parties() throws {
    try buy()
    try offer(4, at: 90, on: borrower)
    try offer(4, at: 1, on: lender)
    let seen = try collateral()
    #expect(seen.valueMicros == nil)
    #expect(seen.costMicros == 2_000_000)
    #expect(seen.concerns == [.noPrice])
  }

  @Test(
    "a second key's bid raises no hour above its cost or its bounds", arguments: [(2.0, 2_000_000), (80, 5_610_000)])
  func secondKey(price: Double, expectedMicros: Int64) throws {
    try buy(at: price)
    try bid(at: 90, on: stranger)
    #expect(try collateral().valueMicros == expectedMicros)
    #expect(try collateral().concerns == [])
  }

  @Test("an offer prices only as many hours as it has")
  func size() throws {
    try buy()
    try offer(1, at: 90, on: stranger)
    #expect(try collateral().pricedGPUSeconds == 900)
    #expect(try collateral().concerns == [.belowAgreedRatio(valueMicros: 500_000)])
    try offer(8, at: 1.5, on: stranger)
    #expect(try collateral().valueMicros == 1_500_000)
  }

  @Test("the terms that the borrower chooses cannot hide a shortfall")
  func terms() throws {
    try buy()
    try offer(4, at: 2, on: stranger)
    #expect(try collateral(askMicros: 10_000, warningBasisPoints: 0).concerns == [.belowDebt(valueMicros: 10_000)])
    #expect(try collateral(askMicros: 90_000_000).concerns == [.overpricedAuction])
  }
}
