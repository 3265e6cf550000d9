import Market
import NodeCrypto
import Settlement
import Simulator
import Testing

@testable import NodeCore

@Suite("The offers for resold hours, and their value")
struct ResaleTests {
  private let genesis: Genesis
  private let trade: Trade
  /// A provider that has sold all of its 8 GPUs from second 600 to 900. A bid for 2 of them at 1.50 is left.
  private var core: NodeCore
  private var now: Timestamp
  /// The renter resells 4 GPUs at 2.60.
  private var listing: ResaleListing

  init() throws {
    genesis = try TestMarket.genesis()
    let network = VirtualNetwork(genesis: genesis, seed: 5)
    let provider = network.addNode()
    let buyer = network.addNode()
    let other = network.addNode()
    network.settleIn()
    try network.place(genesis.offer(8, at: 2, from: 600, until: 900), on: provider)
    network.run(for: 1000)
    try network.place(genesis.bid(8, at: 2, for: 300, from: 600, until: 900), on: buyer)
    try network.place(genesis.bid(2, at: 1.50, for: 300, from: 600, until: 900), on: other)
    network.run(for: 3000)
    core = try provider.running()
    now = provider.time
    trade = try #require(core.tradeTable.sorted.first { $0.state == .settled })
    core.install(8)
    let sold = try #require(genesis.sold(by: trade.terms))
    core.take(.supply(.sold(trade.id, trade.terms)), now: now)

    listing = ResaleListing(claim: Blake2b.hash([1]), lease: trade.id, terms: trade.terms)
    listing.committed = [OfferBlock(gpus: 4, slots: sold.slots)]
    listing.sellable = listing.committed
    listing.unsold = listing.committed
    listing.price = Price(micros: 2_600_000)
    listing.noticeMilliseconds = 60_000
    core.take(.supply(.resales([listing])))
  }

  private var step: ResaleStep { core.resales.step(for: listing, now: now) }

  private mutating func run(_ command: OrderCommand) -> OrderID? {
    var effects: [NodeEffect] = []
    core.handle(.command(1000, command), now: now, into: &effects)
    core.handle(.durable(sequence: core.feeds.head(of: core.own).sequence), now: now, into: &effects)
    for case .reply(_, .success(let id)) in effects { return id }
    return nil
  }

  private mutating func list() throws -> (id: OrderID, offer: Offer) {
    guard case .place(let offer) = step else { return try #require(nil, "nothing is to be placed") }
    #expect(run(.place(.offer(offer))) == nil, "the machine has no room for it as an offer of its own")
    let id = run(.resell(offer, noticeMilliseconds: listing.noticeMilliseconds))
    listing.offers.append(try #require(id))
    core.take(.supply(.resales([listing])))
    return (listing.offers[0], offer)
  }

  @Test("the hours are offered once, follow their price, and leave the book before the claim closes")
  mutating func lifecycle() throws {
    var (id, offer) = try list()
    #expect(offer.gpus == 4 && offer.window == listing.committed[0].slots && offer.price == listing.price)
    #expect(step == .wait)
    offer.price = Price(micros: 2_400_000)
    listing.price = offer.price
    #expect(step == .reprice([id: offer]))
    listing.price = nil
    listing.isClosing = true
    #expect(step == .cancel(id))
    #expect(run(.cancel(id)) == id)
    #expect(step == .delisted(sales: 0))
  }

  @Test("a bidder that stays silent holds up a closing claim only until its reservation lapses")
  mutating func silentBidder() throws {
    listing.price = Price(micros: 1_500_000)
    let (id, _) = try list()
    var effects: [NodeEffect] = []
    core.handle(.timer, now: now + 1000, into: &effects)
    let proposal = try #require(core.exchange.committedSales(of: id).first)
    listing.price = nil
    listing.isClosing = true
    now = now + 2000
    #expect(run(.cancel(id)) == id)
    #expect(step == .wait)
    now = proposal.terms.deadline + 61_000
    #expect(step == .delisted(sales: 0))
  }

  @Test("hours that are too near to give their holder notice do not sell, and leave the offer")
  mutating func notice() throws {
    let (id, offer) = try list()
    now = trade.terms.start - 59_000
    #expect(!core.ownOffers.machineAllowsTrading(id, at: now))
    guard case .shorten(id, let shorter) = step else { return try #require(nil, "the offer stays") }
    #expect(shorter.window.end == offer.window.end)
    #expect(run(.amend(id, .offer(shorter))) == id)
    #expect(core.ownOffers.machineAllowsTrading(id, at: now))
  }

  @Test("when the lease ends early, the provider gets back only the GPUs that no claim holds")
  mutating func earlyEnd() {
    core.take(.supply(.leaseEnded(trade.id, at: trade.terms.start)), now: now)
    #expect(core.machine.released(by: trade.id).map(\.gpus) == [4])
    listing.committed = [OfferBlock(gpus: 8, slots: genesis.slots(600, 700))]
    core.take(.supply(.resales([listing])))
    #expect(core.machine.released(by: trade.id).map(\.block) == [OfferBlock(gpus: 8, slots: genesis.slots(700, 900))])
  }

  @Test("hours are worth what the bids of others would pay, and their own offer says nothing")
  mutating func value() throws {
    let (id, _) = try list()
    let valuation = core.valuation(
      of: listing.unsold, gpuClass: TestMarket.h100, provider: core.own, ownOffers: [id], parties: [trade.terms.buyer],
      now: now)
    #expect(valuation.bidMicros == 250_000 && valuation.micros == 250_000)
  }
}
