import Market
import NodeCore
import NodeCrypto
import OrderBook
import Simulator
import Supplying
import Testing

@Suite("What is free can be bought")
struct SupplyPropertyTests {
  @Test(
    "after any sales, ends, reports and crashes, one offer has each free stretch, and no hour is sold twice",
    arguments: 1...UInt64(12))
  func property(seed: UInt64) throws {
    let market = try RandomSupply(seed: seed)
    for _ in 0..<25 {
      try market.disturb()
      try market.checkOffers()
    }
    try market.checkFeeds()
  }
}

/// A provider with up to eight GPUs. By seed, it sells them with a standing offer, five of them by hand, or both.
private final class RandomSupply {
  private static let manualPrice = Price(micros: 1_000_000)

  private let genesis: Genesis
  private let network: VirtualNetwork
  private let provider: VirtualNode
  private let buyer: VirtualNode
  private let supplier: Supplier
  private let slots: [Slot]
  private let hasStandingOffer: Bool
  private let manualGPUs: Int64
  private var generator: SplitMix64
  private var installed: Int64 = 8
  private var availability = MachineAvailability()

  init(seed: UInt64) throws {
    generator = SplitMix64(seed: seed)
    genesis = try TestMarket.genesis(checkpointEntries: 32)
    network = VirtualNetwork(genesis: genesis, seed: seed)
    provider = network.addNode()
    buyer = network.addNode()
    network.settleIn()
    supplier = Supplier(provider, in: network)
    let window = genesis.slots(3000, 3200)
    slots = (0..<window.count).map { window.start + $0 }
    hasStandingOffer = seed % 3 != 0
    manualGPUs = seed % 3 == 1 ? 0 : 5
    report()
    if manualGPUs > 0 { try network.place(genesis.offer(5, at: 1, from: 3000, until: 3200), on: provider) }
    if hasStandingOffer { try supplier.keepOnSale("all at 2 ahead 2h") }
  }

  private func draw(_ range: ClosedRange<Int64>) -> Int64 { .random(in: range, using: &generator) }

  private func report() {
    supplier.report(MachineStock(gpus: [TestMarket.h100: installed], availability: availability))
  }

  private func bid() {
    let start = 3000 + 10 * draw(0...12)
    let seconds = 10 * draw(1...8)
    let bid = genesis.bid(Int32(draw(1...3)), at: 9, for: seconds, from: start, until: start + seconds)
    _ = buyer.command(.place(bid.works(.immediateOrCancel)))
    network.run(for: TimeSpan(draw(0...200)))
  }

  /// Changes something, and reconciles amid bids, crashes and failed writes.
  func disturb() throws {
    switch draw(0...6) {
    case 0...3:
      let running = provider.settled.filter { supplier.ends[$0.id] == nil }
      if let lease = running.randomElement(using: &generator) {
        supplier.ends[lease.id] = lease.terms.start + 10_000 * draw(0...2)
      }
    case 4:
      installed = draw(4...8)
      availability.state = draw(0...3) == 0 ? .down(reason: "drained") : .selling
    case 5:
      let start = 3000 + 10 * draw(0...30)
      availability.maintenance = [genesis.slots(start, start + 20)]
    default: if hasStandingOffer { try supplier.keepOnSale("all at \(draw(2...4)) ahead 2h") }
    }
    report()
    let before = slots.map { held(at: $0) }
    supplier.isDiskFull = draw(0...5) == 0
    supplier.interfere = { [unowned self] in
      if draw(0...9) == 0 { bid() }
      // An offer that was withdrawn while the disk was full does not survive a crash.
      if !supplier.isDiskFull, draw(0...39) == 0 {
        network.run(for: TimeSpan(draw(0...10)))
        supplier.restart(commitSurvives: draw(0...1) == 0)
      }
    }
    try supplier.reconcile()
    supplier.interfere = {}
    supplier.isDiskFull = false
    network.runUntilQuiet()
    for (slot, former) in zip(slots, before) {
      try #require(held(at: slot) <= max(former, capacity(at: slot)), "an hour was sold twice")
    }
  }

  /// Compares the buyer's book with the leases, slot by slot.
  func checkOffers() throws {
    try #require(try supplier.reconcile() == nil)
    network.runUntilQuiet()
    let offers = try buyer.running().book.orders(ownedBy: provider.nodeID)
    let free = slots.map { max(0, capacity(at: $0) - held(at: $0)) }
    let manual = zip(slots, free).map { min($1, manualGPUs - held(at: $0, soldAt: Self.manualPrice)) }
    let standing = zip(free, manual).map { hasStandingOffer ? $0 - $1 : 0 }
    try check(offers.filter { $0.order.body.price == Self.manualPrice }, sell: manual)
    try check(offers.filter { $0.order.body.price != Self.manualPrice }, sell: standing)

    let entries = provider.written.count
    try supplier.reconcile()
    try #require(provider.written.count == entries, "the offers keep changing")
    availability.state = .selling
  }

  func checkFeeds() throws {
    var seller = try provider.running()
    var reader = try buyer.running()
    let digests = [seller.bookDigest(), reader.bookDigest()]
    #expect(digests[0] == digests[1] && reader.doubtedAuthors.isEmpty)
    #expect(!supplier.ends.isEmpty)
  }

  private func check(_ offers: [OrderState], sell wanted: [Int64]) throws {
    let onSale = offers.map { offer in slots.map { Int64(offer.calendar?.free(at: $0) ?? 0) } }
    let total = slots.indices.map { index in onSale.reduce(0) { $0 + $1[index] } }
    try #require(total == wanted)
    for stretch in wanted.split(separator: 0) {
      try #require(onSale.contains { $0[stretch.indices] == stretch }, "\(wanted) is split into \(onSale)")
    }
  }

  private func capacity(at slot: Slot) -> Int64 {
    let isClosed = availability.isDown || availability.maintenance.contains { $0.start <= slot && slot < $0.end }
    return isClosed ? 0 : installed
  }

  private func held(at slot: Slot, soldAt price: Price? = nil) -> Int64 {
    let time = genesis.start(of: slot)
    let leases = provider.settled.filter { trade in
      let end = min(trade.terms.end, supplier.ends[trade.id] ?? .maximum)
      return trade.terms.start <= time && time < end && (price == nil || trade.terms.price == price)
    }
    return leases.reduce(0) { $0 + Int64($1.terms.gpus) }
  }
}
