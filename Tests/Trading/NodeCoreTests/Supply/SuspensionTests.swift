import Market
import NodeCrypto
import Settlement
import Supplying
import Testing

@testable import NodeCore
@testable import Simulator

@Suite("Offers follow the machine")
struct SuspensionTests {
  private let genesis: Genesis
  private let network: VirtualNetwork
  private let provider: VirtualNode
  private let buyer: VirtualNode
  private let supplier: Supplier

  init() throws {
    genesis = try TestMarket.genesis()
    network = VirtualNetwork(genesis: genesis, seed: 5)
    provider = network.addNode()
    buyer = network.addNode()
    network.settleIn()
    supplier = Supplier(provider, in: network)
    report()
  }

  private func ask<Answer>(_ question: (inout NodeCore) -> Answer) throws -> Answer {
    try #require(provider.process).ask(question)
  }

  private func report(
    _ state: MachineAvailability.State = .selling, gpus: Int64 = 8, maintenance: [SlotRange] = [], driver: String? = nil
  ) {
    var availability = MachineAvailability()
    availability.state = state
    availability.maintenance = maintenance
    availability.driver = driver
    supplier.report(MachineStock(gpus: [TestMarket.h100: gpus], availability: availability))
  }

  /// Reconciles the offers, and returns the open ones as `GPUs start-end`, with their cutouts.
  @discardableResult
  private func follow() throws -> [String] {
    #expect(try supplier.reconcile() == nil)
    func second(_ slot: Slot) -> Int64 { (genesis.start(of: slot) - epoch) / 1000 }
    func text(_ block: OfferBlock) -> String { "\(block.gpus) \(second(block.slots.start))-\(second(block.slots.end))" }
    let cutouts = try provider.running().exchange.ownCutouts
    return try openOffers().map { ([text($1.outline)] + cutouts[$0].map(text).sorted()).joined(separator: " less ") }
  }

  private func endLease(of gpus: Int32, atSecond second: TimeSpan = 0) throws {
    supplier.ends[try #require(provider.settled.first { $0.terms.gpus == gpus }).id] = epoch + second * 1000
  }

  private func openOffers() throws -> [(id: OrderID, offer: Offer)] {
    try provider.running().ownOffers.openOwnOffers(on: .sole, now: provider.time)
  }

  @discardableResult
  private func offer(_ gpus: Int32 = 8, minimumGPUs: Int32 = 1) throws -> OrderID {
    try network.place(genesis.offer(gpus, at: 2, from: 600, until: 1200, minimumGPUs: minimumGPUs), on: provider)
  }

  @Test("offers that came back by themselves give way to the owner's new one, and an offer placed by hand does not")
  func givingWay() throws {
    func givingWay(to gpus: Int32) throws -> [OrderID] {
      guard case .offer(let new) = genesis.offer(gpus, at: 3, from: 600, until: 900) else { return [] }
      return try provider.running().resumption.offersGivingWay(to: new, now: provider.time)
    }
    try offer(6)
    #expect(try givingWay(to: 8).isEmpty)
    report(.down(reason: "drained"))
    try follow()
    report()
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
    report(.interrupted(reason: "restart"))
    try buy(1, from: 600, until: 700)
    // A lower price makes the offer the later order, so that its own node proposes.
    if isProviderTaker { try network.amend(id, to: genesis.offer(8, at: 2, from: 600, until: 1200), on: provider) }
    network.run(for: 5000)
    #expect(try follow() == ["8 600-1200"])
    #expect(provider.settled.isEmpty)
    report()
    network.run(for: 30_000)
    #expect(provider.settled.map(\.terms.offer) == [id])
  }

  @Test("an offer does not trade between a loss and its withdrawal", arguments: [false, true])
  func beforeWithdrawal(isMaintenance: Bool) throws {
    try offer()
    report(gpus: isMaintenance ? 8 : 4, maintenance: isMaintenance ? [genesis.slots(600, 700)] : [])
    try buy(8, from: 600, until: 700)
    #expect(provider.settled.isEmpty)
  }

  @Test("only the unsold hours come back, once, however often the machine goes down")
  func unsoldHours() throws {
    let id = try offer()
    try buy(6, from: 700, until: 900)
    for _ in 0..<3 {
      report(.down(reason: "broken"))
      #expect(try follow() == [])
      #expect(try provider.running().ownOrders(now: provider.time).count { $0.state == .suspended } == 1)
      // With room to spare, only the bookkeeping keeps hours from being offered twice.
      report(gpus: 64)
      try follow()
      #expect(try follow() == ["8 600-1200 less 6 700-900"])
    }
    #expect(provider.ownState(id) == .cancelled)
    #expect(try openOffers().allSatisfy { $0.offer.price == Price(micros: 2_000_000) })
  }

  @Test("an offer stays on sale while it is replaced, and its id leads to the replacement")
  func seamlessReplacement() throws {
    let id = try offer()
    try buy(1, from: 700, until: 900)
    try buy(2, from: 700, until: 900)
    supplier.interfere = { [provider] in #expect((try? provider.running().ownOfferedGPUs) == 8) }
    try endLease(of: 1)
    #expect(try follow() == ["8 600-1200 less 2 700-900"])
    try endLease(of: 2)
    #expect(try follow() == ["8 600-1200"])
    #expect(try provider.running().resumption.openReplacements(of: id, now: provider.time) == openOffers().map(\.id))
  }

  @Test("a sale just before the replacement is not offered again", arguments: 1...8)
  func saleDuringReplacement(effect: Int) throws {
    report(gpus: 64)
    try offer()
    try buy(1, from: 700, until: 900)
    try endLease(of: 1)
    var count = 0
    supplier.interfere = {
      count += 1
      if count == effect { #expect(throws: Never.self) { try buy(2, from: 700, until: 900) } }
    }
    let offers = try follow()
    let sale = try #require(provider.settled.first { $0.terms.gpus == 2 })
    let isFromReplacement = try openOffers().first?.id == sale.terms.offer
    #expect(offers == [isFromReplacement ? "8 600-1200" : "8 600-1200 less 2 700-900"])
  }

  @Test("no piece is smaller than the owner's minimum")
  func minimum() throws {
    try offer(minimumGPUs: 4)
    try buy(6, from: 700, until: 900)
    report(.down(reason: "broken"))
    try follow()
    report()
    #expect(try follow() == ["8 600-700", "8 900-1200"])
  }

  @Test("an offer is split around maintenance, and joined when that is cancelled")
  func maintenance() throws {
    let id = try offer()
    report(maintenance: [genesis.slots(800, 900)])
    #expect(try follow() == ["8 600-800", "8 900-1200"])
    #expect(provider.ownState(id) == .suspended)
    let overlapping = OrderCommand.place(genesis.offer(1, at: 2, from: 850, until: 870))
    let refusal = try ask { $0.refusal(ofTrying: overlapping, now: provider.time) }
    #expect(refusal?.description.contains("planned maintenance") == true)
    report()
    #expect(try follow() == ["8 600-1200"])
  }

  @Test("a replacement that the owner has cancelled stays off the market")
  func cancelledReplacement() throws {
    try offer()
    report(gpus: 5)
    #expect(try follow() == ["5 600-1200"])
    try network.cancel(try #require(try openOffers().first).id, on: provider)
    report()
    #expect(try follow() == ["3 600-1200"])
  }

  @Test("a GPU that returns joins its offer, even if a standing offer has taken the rest meanwhile")
  func standingYields() throws {
    try offer(minimumGPUs: 8)
    report(gpus: 7)
    #expect(try follow() == [])
    try supplier.keepOnSale("all at 1 ahead 1h")
    #expect(try follow().count == 1)
    report()
    #expect(try follow().contains("8 600-1200"))
  }

  @Test("a lease that fails with the machine gets its hours relisted after the repair")
  func relisting() throws {
    try offer()
    try buy(6, from: 700, until: 900)
    report(.down(reason: "broken"))
    try follow()
    try endLease(of: 6)
    #expect(try follow() == [])
    report(maintenance: [genesis.slots(720, 750)])
    #expect(try follow() == ["8 600-720", "8 750-1200"])
  }

  @Test("released hours join their offer at its present price, until the owner cancels it")
  func joining() throws {
    try offer()
    for gpus: Int32 in 1...3 { try buy(gpus, from: 600, until: 900) }
    try endLease(of: 3)
    #expect(try follow() == ["8 600-1200 less 3 600-900"])
    let (id, replacement) = try #require(try openOffers().first)
    try network.amend(id, to: OrderBody.offer(replacement).priced(3), on: provider)
    try endLease(of: 2)
    #expect(try follow() == ["8 600-1200 less 1 600-900"])
    #expect(try openOffers().map(\.offer.price.micros) == [3_000_000])
    try supplier.run(.cancel(try #require(try openOffers().first).id))
    try endLease(of: 1)
    #expect(try follow() == [])
    network.run(for: 2 * genesis.limits.tickMilliseconds)
    try offer(1)
    network.runUntilQuiet()
    #expect(try buyer.running().exchange.authors[provider.nodeID]?.state.proposals.count == 0, "cutouts are released")
  }

  @Test("the rest of a sold-out offer comes back, though it is below the minimum, and stays away once cancelled")
  func soldOut() throws {
    let whole = genesis.offer(8, at: 2, from: 600, until: 900).with(offer: { $0.minimumSlots = 30 })
    let id = try network.place(whole, on: provider)
    try buy(8, from: 600, until: 900)
    try endLease(of: 8, atSecond: 700)
    #expect(try follow() == ["8 700-900"])
    try supplier.run(.cancel(id))
    supplier.restart()
    #expect(try follow() == [])
  }

  @Test("only the hours that an open offer still covers come back", arguments: [false, true])
  func narrowed(isCancelled: Bool) throws {
    let id = try offer()
    try buy(6, from: 700, until: 900)
    try network.amend(id, to: genesis.offer(8, at: 2, from: 600, until: 800), on: provider)
    if isCancelled { try supplier.run(.cancel(id)) }
    try endLease(of: 6)
    #expect(try follow() == (isCancelled ? [] : ["8 600-800"]))
  }

  @Test("an offer stays on sale while the owner's policy would refuse its replacement")
  func refusedReplacement() throws {
    let id = try offer()
    try buy(6, from: 700, until: 900)
    try endLease(of: 6)
    supplier.inputs.policy.acceptsOffers = false
    try follow()
    #expect(provider.ownState(id) == .open)
  }

  @Test("offers are withdrawn although no file can be written", arguments: [false, true])
  func failingDisk(isPowerEvent: Bool) throws {
    try offer(4)
    try supplier.keepOnSale("all at 1 ahead 1h")
    #expect(try follow().count == 2)
    supplier.isDiskFull = true
    if isPowerEvent {
      supplier.inputs.powerEvent = PowerEvent(until: .maximum, machines: nil)
    } else {
      report(.down(reason: "broken"))
    }
    #expect(try supplier.reconcile() == .storage("no space left"))
    #expect(try openOffers().isEmpty)
  }

  @Test("a standing offer sells around the leases of an earlier key")
  func earlierKey() throws {
    var generator = SplitMix64(seed: 1)
    let offer = OrderID.random(using: &generator)
    try ask { $0.noteSale(.random(using: &generator), gpus: 3, slots: genesis.slots(600, 900), of: offer) }
    try supplier.keepOnSale("all at 1 ahead 1h")
    #expect(try follow().map { $0.hasSuffix(" less 3 600-900") } == [true])
  }

  @Test("a sale holds its GPUs before the ledger has reported it")
  func unbookedSale() throws {
    let id = try offer()
    try buy(6, from: 700, until: 900)
    try network.cancel(id, on: provider)
    #expect(throws: CommandRefusal.self) { try offer(3) }
    try offer(2)
  }

  @Test("hours that wait for a silent bidder are offered again, and only once when it is back")
  func silentBidder() throws {
    let id = try network.place(genesis.offer(8, at: 3, from: 600, until: 1200), on: provider)
    try buy(6, from: 700, until: 900)
    buyer.crash(commitSurvives: true)
    try network.amend(id, to: genesis.offer(8, at: 2, from: 600, until: 1200), on: provider)
    network.run(for: 30_000)
    try follow()
    #expect(try openOffers().map(\.id) == [id], "the answer may be on its way")

    network.run(for: 60_000)
    #expect(try follow() == ["8 600-1200"])
    #expect(try openOffers().map(\.id) != [id])

    buyer.start()
    network.run(for: 60_000)
    #expect(try follow().count == 1)
  }

  @Test("offers state the machine's present driver, unless the owner declares one")
  func driver() throws {
    report(driver: "570.1")
    try offer(4)
    let declared = genesis.offer(4, at: 2, from: 600, until: 1200).with(offer: { $0.attributes.driver = "550" })
    try network.place(declared, on: provider)
    func drivers() throws -> [String] {
      try openOffers().map(\.offer.attributes).map { $0.driver + ($0.probed.contains(.driver) ? " probed" : "") }
    }
    #expect(try drivers() == ["570.1 probed", "550"])
    report(driver: "580.2")
    try follow()
    #expect(try drivers() == ["550", "580.2 probed"])
  }
}
