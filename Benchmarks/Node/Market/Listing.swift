import Market
import NodeCrypto
import Settlement

/// An offer that a renter can take, and the end of its seller's feed at that moment.
struct Listing: Sendable {
  /// The class of all offers. One class is the hardest case for a plan.
  static let gpuClass = Laboratory.gpuClass
  /// How long a member takes to answer another.
  static let answerMilliseconds: TimeSpan = 100

  let seller: Identity
  let offer: OrderID
  let price: Price
  let sequence: UInt64
  let entry: EntryID

  /// An offer of `gpus` from `time` on.
  static func offer(gpus: Int, price: Price, from time: Timestamp, days: Int64, genesis: Genesis) -> Offer {
    let window = SlotRange(
      start: genesis.slot(containing: time), end: genesis.slot(containing: time + days * Milliseconds.day))
    return Offer(
      gpuClass: gpuClass, gpus: Int32(gpus), window: window, price: price, expiry: genesis.start(of: window.end))
  }

  /// The slots of a lease that starts as soon as a proposal at `time` allows.
  static func slots(hours: Int64, proposedAt time: Timestamp, genesis: Genesis) -> SlotRange {
    let start = genesis.slot(startingFrom: time + genesis.limits.proposalMilliseconds)
    return SlotRange(start: start, end: start + hours * Milliseconds.hour / genesis.slotMilliseconds)
  }

  /// The sale of one GPU that `buyer` proposes at `time`, and that the seller accepts in its next entry.
  func sale(of slots: SlotRange, to buyer: Identity, bid: OrderID, at time: Timestamp, genesis: Genesis) -> PlayedSale {
    guard let total = genesis.total(price, gpus: 1, slots: slots.count) else {
      preconditionFailure("a lease of our own costs too much")
    }
    let terms = Terms(
      offer: offer, bid: bid, provider: seller.nodeID, buyer: buyer.nodeID, takerSide: .bid,
      gpuClass: genesis.gpuClass(at: Self.gpuClass).id, gpus: 1, start: genesis.start(of: slots.start),
      end: genesis.start(of: slots.end), price: price, total: total, currency: genesis.currency,
      deadline: time + genesis.limits.proposalMilliseconds, makerSequence: sequence, makerHead: entry,
      nonce: Terms.Nonce(high: bid.word0, low: bid.word1)
    ).signed(by: buyer, network: genesis.networkID)
    let acceptance = Acceptance(
      trade: Blake2b.hash(terms.bytes), time: time + Self.answerMilliseconds, sequence: sequence + 1, previous: entry)
    return PlayedSale(slots: slots, terms: terms, acceptance: acceptance.signed(by: seller, network: genesis.networkID))
  }
}

/// A trade that both parties have signed.
struct PlayedSale: Sendable {
  let slots: SlotRange
  let terms: Signed<Terms>
  let acceptance: Signed<Acceptance>

  /// What it adds to the public records of both.
  var gpuTime: GPUTime {
    GPUTime(gpus: terms.statement.gpus, from: terms.statement.start, until: terms.statement.end)
  }
}
