import Market
import NodeCore
import NodeCrypto
import OrderBook
import Settlement
import Simulator
import Testing

/// The exchange from end to end. `docs/internals/ARCHITECTURE.md` follows this trade through the source.
@Suite("An example")
struct ExampleTests {
  private static let minute: TimeSpan = 60_000

  @Test("two nodes trade, and anybody can verify their receipt")
  func trade() throws {
    // A market is defined by its genesis: the currency, the GPU classes and the limits that all nodes apply.
    let genesis = SimulatedMarket.genesis()
    let gpuClass = try #require(genesis.gpuClass(named: "h100-sxm-80g"))

    // The nodes are the real cores. Only their clock, network and disks are simulated.
    let network = VirtualNetwork(genesis: genesis, seed: 1)
    let seller = network.addNode()
    let buyer = network.addNode()
    network.settleIn()

    // GPU time is traded in slots. Both orders are for one hour, which begins in ten minutes.
    let start = VirtualNetwork.epoch + 10 * Self.minute
    let end = start + 60 * Self.minute
    let hour = SlotRange(start: genesis.slot(containing: start), end: genesis.slot(containing: end))

    // The seller offers eight GPUs at 2.00 for each GPU-hour. The offer goes into its feed, and from there into every book.
    let offer = Offer(gpuClass: gpuClass, gpus: 8, window: hour, price: Price(micros: 2_000_000), expiry: end)
    let offerID = try network.place(.offer(offer), on: seller)
    try #require(network.run(for: Self.minute) { buyer.core?.book.state(of: offerID) != nil })

    // The buyer would pay 2.50 for four of them. Its node finds the offer in its own book, and proposes the trade.
    let bid = Bid(
      gpuClasses: [gpuClass], gpus: 4, durationSlots: 60 * Self.minute / genesis.slotMilliseconds, window: hour,
      price: Price(micros: 2_500_000), minimumGPUs: 4, expiry: end)
    try network.place(.bid(bid), on: buyer)
    network.runUntilQuiet()

    // The seller has accepted, so both now hold a receipt with both signatures.
    let receipt = try #require(buyer.settled.first?.receipt)
    #expect(seller.settled.first?.receipt == receipt)

    // Verifying it takes no node, only the market's id. The price is that of the order which was there first.
    let terms = try receipt.verify(network: genesis.networkID).terms
    #expect(terms.provider == seller.nodeID && terms.buyer == buyer.nodeID)
    #expect(terms.gpus == 4 && terms.price == offer.price && terms.total.micros == 8_000_000)

    // Neither party can change the terms afterwards.
    var altered = receipt.termsBytes
    altered[altered.count - 1] ^= 1
    let forgery = Receipt(
      termsBytes: altered, takerSignature: receipt.takerSignature, acceptanceBytes: receipt.acceptanceBytes,
      makerSignature: receipt.makerSignature)
    #expect(throws: ReceiptError.self) { try forgery.verify(network: genesis.networkID) }
  }
}
