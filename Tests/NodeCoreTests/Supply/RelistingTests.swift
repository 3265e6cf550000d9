import Market
import NodeCrypto
import Settlement
import Simulator
import Testing

@testable import NodeCore

@Suite("The hours of a lease that ends early")
struct RelistingTests {
  private let genesis: Genesis
  private let original: OrderBody
  private let offer: OrderID
  private let trade: Trade
  /// A provider with 8 GPUs, all offered from second 600 to 1200. It has sold 6 from second 600 to 900.
  private var core: NodeCore
  private var now: Timestamp

  init() throws {
    genesis = try TestMarket.genesis()
    let network = VirtualNetwork(genesis: genesis, seed: 5)
    let (provider, buyer) = (network.addNode(), network.addNode())
    network.settleIn()
    original = genesis.offer(8, at: 2, from: 600, until: 1200, minimumGPUs: 2).with(offer: {
      $0.minimumSlots = 30
      $0.attributes.numbers[.vram] = 80_000
    })
    offer = try network.place(original, on: provider)
    network.run(for: 1000)
    try network.place(genesis.bid(6, at: 2.40, for: 300, from: 600, until: 900), on: buyer)
    network.run(for: 3000)
    core = try provider.running()
    now = provider.time
    trade = try #require(core.ledger.sorted.first { $0.state == .settled })
    core.install(8)
    let sold = try #require(genesis.sold(by: trade.terms))
    core.machine.book(sold, trade: trade.id, present: genesis.slot(containing: now))
  }

  private mutating func endLease(atSecond second: Int64) {
    core.machine.release(trade.id, from: genesis.slot(containing: epoch + second * 1000))
  }

  /// Carries out a command, and returns whether it was accepted.
  @discardableResult
  private mutating func run(_ command: OrderCommand) -> Bool {
    var effects: [NodeEffect] = []
    core.handle(.command(1000, command), now: now, into: &effects)
    core.handle(.durable(sequence: core.feeds.head(of: core.own).sequence), now: now, into: &effects)
    for case .reply(_, .success) in effects { return true }
    return false
  }

  private func relisted() -> Offer? {
    guard case .place(let offer, _) = core.relisting(of: trade.id, now: now) else { return nil }
    return offer
  }

  @Test("they are offered on the original terms, and the machine has room for that once")
  mutating func terms() throws {
    #expect(relisted() == nil)
    endLease(atSecond: 700)
    endLease(atSecond: 800)
    let again = OrderBody.offer(try #require(relisted()))
    let window = genesis.slots(700, 900)
    let expected = original.sized(6).expiring(900).with(offer: {
      $0.window = window
      $0.minimumSlots = 20
    })
    #expect(again == expected)

    let accepted = [run(.place(again.sized(7))), run(.place(again)), run(.place(again.sized(2)))]
    #expect(accepted == [false, true, false])
    #expect(core.overpromised(now: now).isEmpty)
    #expect(core.relisting(of: trade.id, now: now) == .postponed)
  }

  @Test("standing offers see them as released, and the rest as sold")
  mutating func supply() {
    endLease(atSecond: 700)
    let supply = core.supply(now: now)[.sole] ?? OwnSupply()
    #expect(supply.sales.map(\.slots) == [genesis.slots(600, 700)])
    #expect(supply.released.map(\.slots) == [genesis.slots(700, 900)])
  }

  @Test("they are not offered when the owner has cancelled the offer")
  mutating func cancelled() {
    run(.cancel(offer))
    endLease(atSecond: 0)
    #expect(core.relisting(of: trade.id, now: now) == .dropped)
  }

  @Test("only hours that have not passed and that the offer still covers are offered, at its present price")
  mutating func remaining() {
    endLease(atSecond: 0)
    let window = genesis.slots(500, 800)
    run(.amend(offer, original.priced(3).expiring(800).with(offer: { $0.window = window })))
    #expect(relisted()?.window == genesis.slots(600, 800))
    now = epoch + 645_000
    #expect(relisted()?.window == genesis.slots(650, 800))
    #expect(relisted()?.price == Price(micros: 3_000_000))
    now = epoch + 795_000
    #expect(core.relisting(of: trade.id, now: now) == .dropped)
  }

  @Test("no more GPUs are offered than the machine still has, and none during a power event")
  mutating func limited() {
    endLease(atSecond: 0)
    core.install(5)
    #expect(relisted()?.gpus == 3)
    core.offerPolicy.shedUntil = genesis.slot(containing: epoch + 700_000)
    #expect(relisted()?.window == genesis.slots(700, 900))
    core.offerPolicy.shedUntil = genesis.slot(containing: epoch + 900_000)
    #expect(core.relisting(of: trade.id, now: now) == .postponed)
  }
}
