import Market
import NodeCrypto
import Settlement

/// The cutouts of this node's offers, including those that it has released.
///
/// A cutout takes GPUs out of an offer without selling them. In the feed it is a proposal to nobody, which every
/// release subtracts from the offer. So one offer can show exactly what is free between the leases of earlier offers.
struct Cutouts: Sendable {
  private var byOffer: [OrderID: [TradeID: OfferBlock]] = [:]

  /// The cutouts of an offer, in any order.
  subscript(offer: OrderID) -> [OfferBlock] { byOffer[offer].map { Array($0.values) } ?? [] }

  /// Records a proposal if it is a cutout. Recording it again changes nothing.
  mutating func note(_ signed: Signed<Terms>, genesis: Genesis) {
    let terms = signed.statement
    guard terms.isCutout, let slots = genesis.slots(of: terms) else { return }
    byOffer[terms.offer, default: [:]][Blake2b.hash(signed.bytes)] = OfferBlock(gpus: Int64(terms.gpus), slots: slots)
  }
}

extension Identifier {
  /// As a node's key it has small order, so no signature is valid for it.
  fileprivate static var nobody: Self { Self(word0: 0, word1: 0, word2: 0, word3: 0) }
}

extension Terms {
  /// Whether they only take hours out of their offer. Nobody can accept them, so they are not a trade.
  public var isCutout: Bool { takerSide == .offer && buyer == .nobody }
}

extension GenesisLimits {
  /// An offer and its cutouts share one entry, so that no node ever sees it without them.
  var cutoutsPerOffer: Int {
    let room = entryBytes - EntryBuilder.headerBytes - EntryBuilder.largestOperationBytes
    return min(operationsPerEntry - 1, room / EntryBuilder.largestCutoutBytes)
  }
}

extension NodeCore {
  /// Takes cutouts out of an offer that was just placed. Slots that have begun cannot be sold, and need none.
  mutating func write(_ cutouts: [OfferBlock], of offer: Offer, id: OrderID, _ builder: inout EntryBuilder) {
    for cutout in cutouts {
      guard let slots = cutout.slots.remainder(from: genesis.slot(startingFrom: builder.time)) else { continue }
      let gpus = Int32(cutout.gpus)
      guard let total = genesis.total(offer.price, gpus: gpus, slots: slots.count) else {
        preconditionFailure("the market's limits keep the total of any part of an offer in range")
      }
      let terms = Terms(
        offer: id, bid: .nobody, provider: own, buyer: .nobody, takerSide: .offer,
        gpuClass: genesis.gpuClass(at: offer.gpuClass).id, gpus: gpus, start: genesis.start(of: slots.start),
        end: genesis.start(of: slots.end), price: offer.price, total: total, currency: genesis.currency,
        deadline: builder.time, makerSequence: 0, makerHead: .nobody,
        nonce: Terms.Nonce(high: nonces.next(), low: nonces.next()))
      write(.propose(terms.signed(by: identity, network: genesis.networkID)), &builder)
    }
  }

  /// Releases the cutouts that no longer matter, which every checkpoint would otherwise have to restate.
  mutating func releaseSpentCutouts(_ builder: inout EntryBuilder) {
    let spent = exchange.authors[own]?.state.proposals.compactMap { id, proposal -> TradeID? in
      let terms = proposal.signed.statement
      return terms.isCutout && (terms.end <= builder.time || !exchange.isLive(terms.offer, of: own)) ? id : nil
    }
    for id in (spent ?? []).sorted() where builder.hasRoom { write(.release(id, isClosure: false), &builder) }
  }
}
