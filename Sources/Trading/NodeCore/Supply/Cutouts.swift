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
  static var nobody: Self { Self(word0: 0, word1: 0, word2: 0, word3: 0) }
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

extension Exchange {
  /// Our cutouts that no longer matter, ascending. Every checkpoint would have to restate them.
  func spentCutouts(at time: Timestamp) -> [TradeID] {
    let spent = authors[own]?.state.proposals.compactMap { id, proposal -> TradeID? in
      let terms = proposal.signed.statement
      return terms.isCutout && (terms.end <= time || !isLive(terms.offer, of: own)) ? id : nil
    }
    return (spent ?? []).sorted()
  }
}
