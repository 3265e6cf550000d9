import Market
import NodeCrypto
import Settlement
import Testing

@testable import NodeCore
@testable import Simulator

@Suite("A provider with several machines")
struct ClusterSupplyTests {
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
    try report(["a": 4, "b": 4])
  }

  private func ask<Answer>(_ question: (inout NodeCore) -> Answer) throws -> Answer {
    try #require(provider.process).ask(question)
  }

  @discardableResult
  private func moveStrandedLeases() throws -> [LeaseMove] {
    let moves = try ask { $0.ownOffers.strandedLeaseMoves(now: provider.time) }
    try ask { $0.take(.supply(.moveLeases(moves)), now: provider.time) }
    return moves
  }

  private func report(_ gpus: [String: Int64], maintenance: [String: SlotRange] = [:]) throws {
    var cluster: [MachineName: MachineStock] = [:]
    for (name, count) in gpus {
      cluster[MachineName(name)] = MachineStock(gpus: [TestMarket.h100: count])
      cluster[MachineName(name)]?.availability.maintenance = [maintenance[name]].compactMap { $0 }
    }
    let total = [TestMarket.h100: gpus.values.reduce(0, +)]
    try ask { $0.take(.supply(.machineChanged(gpus: total, availability: MachineAvailability(), cluster: cluster))) }
  }

  private func run(_ command: OrderCommand, on node: VirtualNode) throws -> Result<OrderID, CommandRefusal> {
    let id = node.command(command)
    network.run(for: 10_000) { node.replies[id] != nil }
    network.run(for: 1000)
    return try #require(node.replies[id])
  }

  @discardableResult
  private func offer(_ gpus: Int32, at price: Double = 2, on name: String? = nil) throws -> OrderID {
    let placement = OrderPlacement(machine: name.map { MachineName($0) })
    let body = genesis.offer(gpus, at: price, from: 600, until: 3600)
    return try run(.place(body, placement: placement), on: provider).get()
  }

  /// Buys with a fill-or-kill bid, and books the sales as the server does.
  @discardableResult
  private func buy(
    _ gpus: Int32, from start: Int64 = 600, for seconds: Int64 = 300, leases: Int = 1, preferring: [OrderID] = []
  ) throws -> [Trade] {
    var placement = OrderPlacement()
    placement.leases = leases
    placement.preferredOffers = preferring
    let body = genesis.bid(
      gpus * Int32(leases), at: 3, for: seconds, from: start, until: start + seconds, minimumGPUs: gpus)
    guard case .bid(var bid) = body else { return [] }
    bid.timeInForce = .fillOrKill
    bid.isWhole = leases > 1
    let id = try run(.place(.bid(bid), placement: placement), on: buyer).get()
    network.run(for: 5000)
    let trades = provider.settled.filter { $0.terms.bid == id }
    for trade in trades {
      try ask { $0.take(.supply(.sold(trade.id, trade.terms))) }
    }
    return trades
  }

  private func machines(of trades: [Trade]) throws -> [String] {
    try trades.map { trade in try ask { $0.machine.machine(running: trade.id).description } }
  }

  @Test("an offer sells one machine, so two machines with four GPUs never sell a lease of eight")
  func oneMachine() throws {
    let refusal = try run(.place(genesis.offer(8, at: 2)), on: provider)
    #expect("\(refusal)".contains("an offer sells one machine"))
    let offers = [try offer(3), try offer(1), try offer(4)]
    #expect(try offers.map { id in try ask { $0.machine.machine(selling: id).description } } == ["a", "a", "b"])
    #expect(throws: CommandRefusal.self) { try offer(1) }
    #expect(try buy(8).isEmpty)
    #expect(try machines(of: buy(4)) == ["b"])
  }

  @Test("a group gets a machine for each lease, or nothing")
  func group() throws {
    try offer(4)
    try offer(4)
    #expect(try buy(1, leases: 3).isEmpty)
    let trades = try buy(1, leases: 2)
    #expect(trades.map(\.terms.gpus) == [1, 1] && Set(trades.map(\.terms.start)).count == 1)
    #expect(try machines(of: trades).sorted() == ["a", "b"])
  }

  @Test("later leases leave a machine that is gone, the largest first, and the offer of their new machine gives way")
  func moving() throws {
    try offer(4, on: "a")
    let small = try buy(1)
    let large = try buy(3)
    let started = try buy(2, from: 900)
    try ask { $0.take(.supply(.leaseStarted(started[0].id, on: MachineName("a")))) }
    try report(["a": 4, "b": 3])
    let other = try offer(3, on: "b")

    try report(["b": 3])
    #expect(try moveStrandedLeases().map(\.trade) == large.map(\.id))
    #expect(try machines(of: small + large + started) == ["a", "b", "a"])
    #expect(try buy(1).isEmpty, "the hours are taken, although the offer still shows them")
    #expect(try ask { $0.ownOffers.overpromised(now: provider.time) }.contains { $0.offer.id == other && $0.gpus == 0 })

    try report(["b": 3, "c": 1])
    #expect(
      try moveStrandedLeases() == [
        LeaseMove(trade: small[0].id, machine: MachineName("c"))
      ])
  }

  @Test("a lease moves away from maintenance, and the placements bring it back after a restart")
  func maintenance() throws {
    let origin = try offer(4, on: "a")
    let trades = try buy(4) + buy(4, from: 1200)
    try report(["a": 4, "b": 4], maintenance: ["a": genesis.slots(700, 800)])
    try moveStrandedLeases()
    #expect(try machines(of: trades) == ["b", "a"])
    let supplies = try ask { $0.ownOffers.supply(now: provider.time) }
    #expect(
      supplies[MachineName("a")]?.released.map(\.offer) == [origin] && supplies[MachineName("b")]?.sales.count == 1)

    #expect(try moveStrandedLeases().isEmpty)
    let kept = try ask { $0.machine.placements }
    var restarted = MachineCapacity()
    restarted.cluster = [:]
    restarted.placements = Placements(offers: kept.offers, movedLeases: kept.movedLeases)
    for trade in trades {
      restarted.book(
        try #require(genesis.sold(by: trade.terms)), trade: trade.id, present: genesis.slot(containing: epoch))
    }
    #expect(trades.map { restarted.machine(running: $0.id).description } == ["b", "a"])
  }

  @Test("an extension prefers its machine's offer, and otherwise takes that machine from a lease that can move")
  func extending() throws {
    let dearer = try offer(4, at: 2.5, on: "a")
    let first = try buy(4)
    try ask { $0.take(.supply(.leaseStarted(first[0].id, on: MachineName("a")))) }
    try offer(4, on: "b")
    let second = try buy(4, from: 900, preferring: [dearer])
    #expect(try machines(of: second) == ["a"])

    let other = try buy(3, from: 1200, preferring: [dearer])
    let third = try buy(4, from: 1200)
    #expect(try machines(of: other + third) == ["a", "b"])
    try ask { $0.take(.supply(.leaseStarting(third[0].id, after: MachineName("a"))), now: provider.time) }
    #expect(try machines(of: [third[0]]) == ["a"])
    #expect(try machines(of: other + third) == ["b", "a"])
  }

  @Test("what looks like an extension is declined if its machine cannot have it")
  func strandedExtension() throws {
    try offer(4, on: "a")
    let leases = try buy(4) + buy(3, from: 900)
    for lease in leases { try ask { $0.take(.supply(.leaseStarted(lease.id, on: MachineName("a")))) } }
    try offer(4, on: "b")
    #expect(try buy(4, from: 900).isEmpty)
    #expect(try machines(of: buy(2, from: 900)) == ["b"])
  }

  @Test(
    "whatever is sold of mixed sizes fits its machine at all times, also after machines have failed", arguments: 1...5)
  func mixedSizes(seed: UInt64) throws {
    var generator = SplitMix64(seed: seed)
    var sizes: [String: Int64] = ["a": 8, "b": 4, "c": 4, "d": 2]
    try report(sizes)
    for (name, size) in sizes.sorted(by: { $0.key < $1.key }) { try offer(Int32(size), on: name) }
    var trades: [Trade] = []
    for round in 0..<24 {
      if round == 12 {
        sizes["b"] = nil
        try report(sizes)
      }
      let start = 600 + 300 * Int64.random(in: 0...6, using: &generator)
      let seconds = 300 * Int64.random(in: 1...3, using: &generator)
      trades += try buy(Int32.random(in: 1...5, using: &generator), from: start, for: seconds)
      try moveStrandedLeases()
    }

    #expect(trades.count >= 8)
    let placed = Array(zip(trades.map(\.terms), try machines(of: trades)))
    for (terms, name) in placed {
      guard let size = sizes[name] else { continue }
      let together = placed.filter { $0.1 == name && $0.0.start <= terms.start && terms.start < $0.0.end }
      #expect(together.map { Int64($0.0.gpus) }.reduce(0, +) <= size)
    }
  }
}
