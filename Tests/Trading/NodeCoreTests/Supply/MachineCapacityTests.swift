import Market
import NodeCrypto
import Testing

@testable import NodeCore

@Suite("The GPUs that the worker has")
struct MachineCapacityTests {
  let genesis: Genesis

  init() throws { genesis = try TestMarket.genesis() }

  /// A node whose machine has GPUs of the first class.
  private func node(_ gpus: Int64) -> NodeCore {
    var core = NodeCore(
      NodeConfiguration(
        genesis: genesis, identity: .generate(), agent: "test", listenPort: 0, advertisedHost: nil, bootstrap: [],
        seed: 1), now: epoch)
    var effects: [NodeEffect] = []
    core.finishRestore(now: epoch, into: &effects)
    core.install(gpus)
    return core
  }

  /// Records a sale of an offer.
  private func book(_ core: inout NodeCore, _ gpus: Int64, _ slots: SlotRange, of offer: OrderID, trade: UInt64 = 1) {
    core.noteSale(TradeID(word0: trade, word1: 0, word2: 0, word3: 0), gpus: Int32(gpus), slots: slots, of: offer)
  }

  /// Gives commands one after the other, each when the one before is on disk; nil stands for one that was carried out.
  private func answers(_ core: inout NodeCore, to commands: [OrderCommand]) -> [PolicyViolation?] {
    commands.enumerated().map { number, command in
      var effects: [NodeEffect] = []
      core.handle(.command(CommandID(number), command), now: epoch, into: &effects)
      core.handle(.durable(sequence: core.feeds.head(of: core.own).sequence), now: epoch, into: &effects)
      for case .reply(_, .failure(.policy(let violation))) in effects { return violation }
      return nil
    }
  }

  @Test("what is promised at one moment is never more than there is; hours that do not touch share GPUs")
  func promised() throws {
    var core = node(4)
    let answers = answers(
      &core,
      to: [
        .place(genesis.offer(3, at: 2, from: 60, until: 300)), .place(genesis.offer(2, at: 2, from: 200, until: 400)),
        .place(genesis.offer(4, at: 2, from: 300, until: 400)), .place(genesis.offer(1, at: 2, from: 60, until: 300)),
        .place(genesis.offer(1, at: 2, from: 60, until: 120)),
      ])
    #expect(answers.map { $0 == nil } == [true, false, true, true, false])
    let refused = try #require(answers[1])
    #expect(refused.rule == "worker")
    let needed = "2 \(genesis.gpuClass(at: TestMarket.h100).id) (5 including those already offered or sold)"
    #expect(refused.reason == "the offer needs \(needed), but the worker has only 4")
  }

  @Test("a lease on a GPU that the owner has taken back holds only its other GPUs")
  func ownersGPU() {
    var core = node(3)
    let closedOffer = OrderID(word0: 7, word1: 0, word2: 0, word3: 0)
    book(&core, 2, genesis.offer(2, at: 2).window, of: closedOffer)
    var availability = MachineAvailability()
    availability.ownersGPUsInUse = core.machine.bookings.mapValues { _ in 1 }
    core.install(3, availability: availability)
    let answers = answers(&core, to: [.place(genesis.offer(2, at: 2)), .place(genesis.offer(1, at: 2))])
    #expect(answers.map { $0 == nil } == [true, false])
  }

  @Test("a lease holds its GPUs when its offer is gone, and counts once while the offer is open")
  func owed() throws {
    var core = node(4)
    let held = genesis.offer(3, at: 2)
    #expect(answers(&core, to: [.place(held)]) == [nil])
    guard case .offer(let offer) = held else { return }
    let open = try #require(core.book.orders(ownedBy: core.own).first?.order.id)
    book(&core, 3, offer.window, of: open)
    #expect(core.ownOffers.overpromised(now: epoch).isEmpty)
    #expect(
      answers(&core, to: [.place(genesis.offer(1, at: 2)), .place(genesis.offer(1, at: 2))]).map { $0 == nil } == [
        true, false,
      ])
    core.install(5)
    book(&core, 1, offer.window, of: OrderID(word0: 1, word1: 2, word2: 3, word3: 4), trade: 2)
    #expect(answers(&core, to: [.place(genesis.offer(1, at: 2))]).map { $0 == nil } == [false])
  }

  @Test("hours that an offer has sold stay promised when its window no longer has them")
  func leftBehind() throws {
    var core = node(4)
    #expect(answers(&core, to: [.place(genesis.offer(3, at: 2, from: 300, until: 400))]) == [nil])
    let open = try #require(core.book.orders(ownedBy: core.own).first?.order.id)
    let sold = genesis.offer(3, at: 2, from: 60, until: 400).window
    book(&core, 3, sold, of: open)
    let more = [genesis.offer(2, at: 2, from: 60, until: 200), genesis.offer(1, at: 2, from: 60, until: 400)]
    #expect(answers(&core, to: more.map { .place($0) }).map { $0 == nil } == [false, true])
  }

  @Test("when GPUs are lost, the latest offers lose them")
  func lost() {
    var core = node(8)
    #expect(
      answers(
        &core, to: [.place(genesis.offer(4, at: 2)), .place(genesis.offer(2, at: 3)), .place(genesis.offer(2, at: 4))])
        == [nil, nil, nil])
    #expect(core.ownOffers.overpromised(now: epoch).isEmpty)
    core.install(5)
    let prices = core.ownOffers.overpromised(now: epoch).map {
      "\($0.gpus) at \($0.offer.body.price.micros / 1_000_000)"
    }
    #expect(prices == ["1 at 3", "0 at 4"])
  }
}
