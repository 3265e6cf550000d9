import Gossip
import Market
import NodeCore
import NodeCrypto
import Settlement
import Simulator
import Testing

@Suite("when the pieces of a split bid are delivered")
struct PieceHoursTests {
  let genesis: Genesis
  let network: VirtualNetwork
  let nodes: [VirtualNode]
  /// The node that buys.
  let buyer: VirtualNode

  init() throws {
    genesis = try TestMarket.genesis()
    network = VirtualNetwork(genesis: genesis, seed: 47)
    nodes = network.addNodes(4)
    buyer = nodes[3]
    network.settleIn()
  }

  /// A bid for 8 GPUs during a minute, in pieces.
  private func bid(whole: Bool = false) -> OrderBody {
    genesis.bid(8, at: 2.40, for: 60, from: 600, until: 900, minimumGPUs: 1).with(bid: { $0.isWhole = whole })
  }

  private func offer(_ gpus: Int32 = 4, at dollars: Double = 2.00, from start: Int64, until end: Int64) -> OrderBody {
    genesis.offer(gpus, at: dollars, from: start, until: end)
  }

  /// Places the buyer's bid and runs until the buyer has answered.
  private func place(_ body: OrderBody, isApart: Bool) throws -> OrderID {
    let command = buyer.command(.place(body, isApart: isApart))
    network.run(for: 10_000) { buyer.replies[command] != nil }
    return try #require(buyer.replies[command]).get()
  }

  /// When the settled pieces start, in seconds from the virtual clock's start.
  private var starts: [Int64] { nodes[0].settled.map { ($0.terms.start - epoch).seconds }.sorted() }

  @Test(
    "a purchase has one start, though the cheapest offer could start earlier, unless its pieces may lie apart",
    arguments: [false, true])
  func purchase(isApart: Bool) throws {
    try network.place(offer(from: 600, until: 900), on: nodes[0])
    try network.place(offer(at: 2.10, from: 700, until: 900), on: nodes[1])
    network.runUntilQuiet()
    guard case .bid(let wanted) = bid(whole: true) else { return }
    let quote = try buyer.running().quote(wanted, isApart: isApart, now: buyer.time)
    let whole = try place(.bid(wanted), isApart: isApart)
    network.settleDown()
    #expect(buyer.ownState(whole) == .filled && buyer.core?.mayLieApart(whole) == isApart)
    #expect(starts == (isApart ? [600, 700] : [700, 700]))
    #expect(quote.cheapest.map { (genesis.start(of: $0.slots.start) - epoch).seconds }.sorted() == starts)
  }

  @Test("a bid that waits buys its second piece for the hours of the first, and everybody sees which those are")
  func waiting() throws {
    let bid = try network.place(bid(), on: buyer)
    network.settleDown()
    let priority = nodes[0].core?.book.order(bid)?.priority
    try network.place(offer(from: 640, until: 720), on: nodes[0])
    network.settleDown()
    #expect(starts == [640])
    for node in nodes {
      let seen = try #require(node.core?.book.order(bid))
      #expect(seen.body.window == genesis.slots(640, 700) && seen.body.expiry == epoch + 640_000)
      #expect(seen.priority == priority, "a reduction keeps its priority")
    }
    try network.place(offer(from: 720, until: 900), on: nodes[1])
    network.run(for: 20_000)
    #expect(starts == [640], "other hours are not wanted")
    try network.place(offer(from: 600, until: 900), on: nodes[2])
    network.settleDown()
    #expect(starts == [640, 640] && buyer.ownState(bid) == .filled)
    #expect(nodes[0].core?.record(of: buyer.nodeID).failed == 0, "nothing was rejected")
  }

  @Test("of two proposals at once for different hours one is rejected, since nothing is wanted then")
  func crossing() throws {
    let bid = try network.place(bid(), on: buyer)
    network.settleDown()
    // The buyer's disk is slow, so that it answers both in one entry.
    buyer.isStoreFailing = true
    buyer.command(.place(offer(1, at: 9, from: 600, until: 660)))
    network.run(for: 100)
    nodes[0].command(.place(offer(from: 600, until: 660)))
    nodes[1].command(.place(offer(from: 800, until: 860)))
    network.run(for: 1000)
    buyer.isStoreFailing = false
    network.settleDown()
    #expect(starts.count == 1 && buyer.ownState(bid) == .open)
    let rejects = OperationCodec(genesis: genesis).rejects(in: buyer.written)
    #expect(rejects == [0], "the GPUs left in those hours")
    network.run(for: 20_000)
    #expect(OperationCodec(genesis: genesis).rejects(in: buyer.written).count == 1, "nobody tries again")
  }

  @Test("that pieces may lie apart survives a restart, and of a bid of which nothing is noted they may not")
  func restart() throws {
    let (apart, together) = (try place(bid(), isApart: true), try place(bid().priced(2.30), isApart: false))
    network.settleDown()
    buyer.crash(commitSurvives: true)
    network.run(for: 1000)
    buyer.start()
    network.settleIn()
    #expect(buyer.core?.mayLieApart(apart) == true && buyer.core?.mayLieApart(together) == false)
    try network.place(offer(from: 600, until: 660), on: nodes[0])
    network.settleDown()
    try network.place(offer(from: 800, until: 860), on: nodes[1])
    network.settleDown()
    #expect(starts == [600, 800] && buyer.ownState(apart) == .filled)
    #expect(nodes[0].core?.mayLieApart(apart) == nil, "nobody else knows")
  }

  @Test("an amend may let the pieces lie apart, and otherwise not leave the hours that are bought")
  func amend() throws {
    let bid = try network.place(bid(), on: buyer)
    try network.place(offer(from: 600, until: 660), on: nodes[0])
    network.settleDown()
    let later = self.bid().with(bid: { $0.window = genesis.slots(700, 900) })
    let refused = buyer.command(.amend(bid, later))
    network.run(for: 500)
    #expect(throws: CommandRefusal.otherHours(bid)) { try buyer.replies[refused]?.get() }
    let longer = buyer.command(.amend(bid, self.bid()))
    network.settleDown()
    #expect(throws: Never.self) { try buyer.replies[longer]?.get() }
    #expect(nodes[1].core?.book.order(bid)?.body.window == genesis.slots(600, 660), "it is narrowed again")
    buyer.command(.amend(bid, later, isApart: true))
    network.settleDown()
    try network.place(offer(from: 800, until: 860), on: nodes[1])
    network.settleDown()
    #expect(starts == [600, 800] && buyer.ownState(bid) == .filled)
  }
}

extension OperationCodec {
  /// The GPUs left that the rejects in some entries name.
  fileprivate func rejects(in entries: [SignedEntry]) -> [Int32] {
    entries.flatMap { (try? operations(of: $0)) ?? [] }.compactMap {
      if case .reject(_, .noCapacity, let left) = $0 { left } else { nil }
    }
  }
}
