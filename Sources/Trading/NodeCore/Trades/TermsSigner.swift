import Gossip
import Market
import NodeCrypto
import OrderBook
import Settlement

/// Draws up and signs the terms that this node proposes.
struct TermsSigner: Sendable {
  private let identity: Identity
  private let genesis: Genesis
  /// Nonces are public and would reveal the generator's state, so they come from a separate generator.
  private(set) var nonces: SplitMix64

  /// - Parameter seed: the node's. Its other random numbers cannot be computed from the nonces.
  init(identity: Identity, genesis: Genesis, seed: UInt64) {
    self.identity = identity
    self.genesis = genesis
    var bytes = Array("p2pnode/nonces/v1".utf8)
    bytes.append(0)
    for shift in stride(from: 56, through: 0, by: -8) { bytes.append(UInt8(truncatingIfNeeded: seed >> shift)) }
    let digest: Digest = Blake2b.hash(bytes)
    nonces = SplitMix64(seed: digest.word0)
  }

  func sign(_ terms: Terms) -> Signed<Terms> { terms.signed(by: identity, network: genesis.networkID) }

  /// The terms that follow from a match; nil if the total is too large, which the genesis's limits rule out, or if the
  /// own order was placed by a version that knows more GPU classes than this one.
  mutating func terms(for match: Match, at time: Timestamp, in book: OrderBook, feeds: Feeds) -> Terms? {
    guard genesis.knowsClass(at: match.gpuClass),
      let offer = book.order(match.offer), let bid = book.order(match.bid),
      let total = genesis.total(match.price, gpus: match.gpus, slots: match.slots.count)
    else { return nil }
    let maker = match.maker == match.offer ? offer.owner : bid.owner
    let head = feeds.head(of: maker)
    var terms = Terms(
      offer: match.offer, bid: match.bid, provider: offer.owner, buyer: bid.owner,
      takerSide: match.taker == match.offer ? .offer : .bid, gpuClass: genesis.gpuClass(at: match.gpuClass).id,
      gpus: match.gpus, start: genesis.start(of: match.slots.start), end: genesis.start(of: match.slots.end),
      price: match.price, total: total, currency: genesis.currency,
      deadline: time + genesis.limits.proposalMilliseconds, makerSequence: head.sequence, makerHead: head.entry,
      nonce: Terms.Nonce(high: nonces.next(), low: nonces.next()))
    if case .offer(let sold) = offer.body { terms.notice = sold.attributes.notice }
    return terms
  }

  /// The signed terms of a purchase of these matches.
  mutating func legs(of matches: [Match], at time: Timestamp, in book: OrderBook, feeds: Feeds) -> [Signed<Terms>] {
    let confirmBy = time + 2 * genesis.limits.proposalMilliseconds
    var legs: [Terms] = []
    for match in matches {
      guard var terms = terms(for: match, at: time, in: book, feeds: feeds) else { return [] }
      // This is a placeholder: the purchase's id is the hash of the legs without it.
      terms.leg = Terms.Leg(purchase: Blake2b.hash([]), confirmBy: confirmBy)
      legs.append(terms)
    }
    let purchase = Confirmation.purchase(of: legs.map(\.legDigest), network: genesis.networkID)
    return legs.map { terms in
      var terms = terms
      terms.leg?.purchase = purchase
      return sign(terms)
    }
  }

  /// The proposal that takes a cutout out of an offer; nil if its slots have begun, because those cannot be sold.
  mutating func proposal(cutting cutout: OfferBlock, outOf offer: Offer, id: OrderID, at time: Timestamp)
    -> Signed<Terms>?
  {
    guard let slots = cutout.slots.remainder(from: genesis.slot(startingFrom: time)) else { return nil }
    let gpus = Int32(cutout.gpus)
    guard let total = genesis.total(offer.price, gpus: gpus, slots: slots.count) else {
      preconditionFailure("the market's limits keep the total of any part of an offer in range")
    }
    let terms = Terms(
      offer: id, bid: .nobody, provider: identity.nodeID, buyer: .nobody, takerSide: .offer,
      gpuClass: genesis.gpuClass(at: offer.gpuClass).id, gpus: gpus, start: genesis.start(of: slots.start),
      end: genesis.start(of: slots.end), price: offer.price, total: total, currency: genesis.currency,
      deadline: time, makerSequence: 0, makerHead: .nobody,
      nonce: Terms.Nonce(high: nonces.next(), low: nonces.next()))
    return sign(terms)
  }
}
