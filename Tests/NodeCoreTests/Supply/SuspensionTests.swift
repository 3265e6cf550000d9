import Market
import NodeCrypto
import Settlement
import Testing

@testable import NodeCore
@testable import Simulator

@Suite("Offers follow the machine")
struct SuspensionTests {
  private let genesis: Genesis
  private let network: VirtualNetwork
  private let provider: VirtualNode
  private let buyer: VirtualNode

  init() throws {
    genesis = try TestMarket.genesis()
    network = VirtualNetwork(genesis: genesis, seed: 5)
    provider = network.addNode()
    buyer = network.addNode()
    network.settleIn()
    try report()
  }

  private func ask<Answer>(_ question: (inout NodeCore) -> Answer) throws -> Answer {
    try #require(provider.process).ask(question)
  }

  private func report(
    _ state: MachineAvailability.State = .selling, gpus: Int64 = 8, maintenance: [SlotRange] = [], driver: String? = nil
  ) throws {
    var availability = MachineAvailability()
    availability.state = state
    availability.maintenance = maintenance
    availability.driver = driver
    try ask { $0.install(gpus, availability: availability) }
  }

  /// Carries out what the core asks for, as the server does, and returns the open offers as `GPUs start-end`.
  @discardableResult
  private func follow(standing: Set<OrderID> = []) throws -> [String] {
    for trade in provider.settled {
      try ask { $0.take(.supply(.sold(trade.id, trade.terms))) }
    }
    var offers = try provider.running().suspendedOffers
    func withdraw(_ id: OrderID) throws {
      if let index = try provider.running().suspendedOfferIndex(of: id) {
        offers[index].withdraw(id)
      } else {
        offers.append(SuspendedOffer(original: id))
      }
      try network.cancel(id, on: provider)
    }
    try ask { $0.take(.supply(.reviewOffers(yielding: standing)), now: provider.time) }
    let found = try ask { $0.machine.needsReview ? $0.overpromised(now: provider.time, yielding: standing) : [] }
    for (order, _) in found { try withdraw(order.id) }
    for index in offers.indices {
      steps: for count in 0... {
        try #require(count < 20, "resuming does not end")
        try ask { $0.take(.supply(.suspended(offers)), now: provider.time) }
        switch try provider.running().resumptionStep(for: offers[index], standing: standing, now: provider.time) {
        case .withdraw(let id): try withdraw(id)
        case .displace(let id): try network.cancel(id, on: provider)
        case .place(let offer, _):
          let id = try network.place(.offer(offer), on: provider)
          offers[index].replacements.append(.init(id: id, gpus: offer.gpus, window: offer.window))
        case .wait, .expired, .refused: break steps
        }
      }
    }
    func second(_ slot: Slot) -> Int64 { (genesis.start(of: slot) - epoch) / 1000 }
    return try openOffers().map { "\($0.offer.gpus) \(second($0.offer.window.start))-\(second($0.offer.window.end))" }
  }

  private func openOffers() throws -> [(id: OrderID, offer: Offer)] {
    try provider.running().openOwnOffers(on: .sole, now: provider.time)
  }

  @discardableResult
  private func offer(_ gpus: Int32 = 8, minimumGPUs: Int32 = 1) throws -> OrderID {
    try network.place(genesis.offer(gpus, at: 2, from: 600, until: 1200, minimumGPUs: minimumGPUs), on: provider)
  }

  @Test("offers that came back by themselves give way to the owner's new one, and an offer placed by hand does not")
  func givingWay() throws {
    func givingWay(to gpus: Int32) throws -> [OrderID] {
      guard case .offer(let new) = genesis.offer(gpus, at: 3, from: 600, until: 900) else { return [] }
      return try provider.running().offersGivingWay(to: new, relisted: [], now: provider.time)
    }
    try offer(6)
    #expect(try givingWay(to: 8).isEmpty)
    try report(.down(reason: "drained"))
    try follow()
    try report()
    #expect(try follow() == ["6 600-1200"])
    #expect(try givingWay(to: 8) == openOffers().map(\.id))
    #expect(try givingWay(to: 2).isEmpty, "it fits")
    #expect(try givingWay(to: 9).isEmpty, "it would not fit anyway")
  }

  private func buy(_ gpus: Int32, from start: Int64, until end: Int64) throws {
    try network.place(genesis.bid(gpus, at: 2, for: end - start, from: start, until: end), on: buyer)
    network.run(for: 5000)
  }

  @Test("an interruption keeps the offer, and no trade is made until it is over", arguments: [false, true])
  func interruption(isProviderTaker: Bool) throws {
    let id = try network.place(genesis.offer(8, at: isProviderTaker ? 3 : 2, from: 600, until: 1200), on: provider)
    try report(.interrupted(reason: "restart"))
    try buy(1, from: 600, until: 700)
    // A lower price makes the offer the later order, so that its own node proposes.
    if isProviderTaker { try network.amend(id, to: genesis.offer(8, at: 2, from: 600, until: 1200), on: provider) }
    network.run(for: 5000)
    #expect(try follow() == ["8 600-1200"])
    #expect(provider.settled.isEmpty)
    try report()
    network.run(for: 30_000)
    #expect(provider.settled.map(\.terms.offer) == [id])
  }

  @Test("an offer does not trade between a loss and its withdrawal", arguments: [false, true])
  func beforeWithdrawal(isMaintenance: Bool) throws {
    try offer()
    try report(gpus: isMaintenance ? 8 : 4, maintenance: isMaintenance ? [genesis.slots(600, 700)] : [])
    try buy(8, from: 600, until: 700)
    #expect(provider.settled.isEmpty)
  }

  @Test("only the unsold hours come back, once, however often the machine goes down")
  func unsoldHours() throws {
    let id = try offer()
    try buy(6, from: 700, until: 900)
    for _ in 0..<3 {
      try report(.down(reason: "broken"))
      #expect(try follow() == [])
      #expect(try provider.running().ownOrders(now: provider.time).count { $0.state == .suspended } == 1)
      // With room to spare, only the bookkeeping keeps hours from being offered twice.
      try report(gpus: 64)
      try follow()
      #expect(try follow() == ["2 600-1200", "6 600-700", "6 900-1200"])
    }
    #expect(provider.ownState(id) == .cancelled)
    #expect(try openOffers().allSatisfy { $0.offer.price == Price(micros: 2_000_000) })
  }

  @Test("no piece is smaller than the owner's minimum")
  func minimum() throws {
    try offer(minimumGPUs: 4)
    try buy(6, from: 700, until: 900)
    try report(.down(reason: "broken"))
    try follow()
    try report()
    #expect(try follow() == ["8 600-700", "8 900-1200"])
  }

  @Test("an offer is split around maintenance, and joined when that is cancelled")
  func maintenance() throws {
    let id = try offer()
    try report(maintenance: [genesis.slots(800, 900)])
    #expect(try follow() == ["8 600-800", "8 900-1200"])
    #expect(provider.ownState(id) == .suspended)
    let overlapping = OrderCommand.place(genesis.offer(1, at: 2, from: 850, until: 870))
    let refusal = try ask { $0.refusal(ofTrying: overlapping, now: provider.time) }
    #expect(refusal?.description.contains("planned maintenance") == true)
    try report()
    #expect(try follow() == ["8 600-1200"])
  }

  @Test("a replacement that the owner has cancelled stays off the market")
  func cancelledReplacement() throws {
    try offer()
    try report(gpus: 5)
    #expect(try follow() == ["5 600-1200"])
    try network.cancel(try #require(try openOffers().first).id, on: provider)
    try report()
    #expect(try follow() == ["3 600-1200"])
  }

  @Test("a GPU that returns joins its offer, even if a standing offer has taken the rest meanwhile")
  func standingYields() throws {
    try offer(minimumGPUs: 8)
    try report(gpus: 7)
    #expect(try follow() == [])
    let standing = try offer(7)
    try report()
    #expect(try follow(standing: [standing]) == ["8 600-1200"])
  }

  @Test("a lease that fails with the machine gets its hours relisted after the repair")
  func relisting() throws {
    try offer()
    try buy(6, from: 700, until: 900)
    try report(.down(reason: "broken"))
    try follow()
    let trade = try #require(provider.settled.first).id
    try ask { $0.take(.supply(.leaseEnded(trade, at: epoch))) }
    #expect(try provider.running().relisting(of: trade, now: provider.time) == .postponed)
    try report(maintenance: [genesis.slots(720, 750)])
    try follow()
    guard case .place(let relisted, _) = try provider.running().relisting(of: trade, now: provider.time) else {
      Issue.record("the hours are not relisted")
      return
    }
    #expect(relisted.gpus == 6 && relisted.window == genesis.slots(750, 900))
  }

  @Test("offers state the machine's present driver, unless the owner declares one")
  func driver() throws {
    try report(driver: "570.1")
    try offer(4)
    let declared = genesis.offer(4, at: 2, from: 600, until: 1200).with(offer: { $0.attributes.driver = "550" })
    try network.place(declared, on: provider)
    func drivers() throws -> [String] {
      try openOffers().map(\.offer.attributes).map { $0.driver + ($0.probed.contains(.driver) ? " probed" : "") }
    }
    #expect(try drivers() == ["570.1 probed", "550"])
    try report(driver: "580.2")
    try follow()
    #expect(try drivers() == ["550", "580.2 probed"])
  }
}
