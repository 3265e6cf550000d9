import Gossip
import Market
import NodeCore
import NodeCrypto
import Settlement

/// A handwritten feed.
struct Draft {
  let identity: Identity
  let genesis: Genesis
  private(set) var entries: [SignedEntry] = []

  var head: Head { entries.last?.head ?? .origin(of: genesis.networkID) }

  /// Id of the order that the operation at `index` of the next entry places.
  func nextOrderID(index: Int = 0) -> OrderID {
    OperationPosition(author: identity.nodeID, time: .zero, sequence: head.sequence + 1, index: UInt32(index))
      .orderID(network: genesis.networkID)
  }

  @discardableResult
  mutating func append(_ operations: [Operation], at time: Timestamp) -> SignedEntry {
    let codec = OperationCodec(genesis: genesis)
    let entry = SignedEntry(
      after: head, time: max(time, head.time), payload: operations.flatMap { codec.encode($0) }, identity: identity,
      network: genesis.networkID)
    entries.append(entry)
    return entry
  }

  /// The terms that this renter proposes for some GPUs of the first class.
  func terms(
    offer: OrderID, bid: OrderID, provider: NodeID, gpus: Int32, _ window: SlotRange, price: Price, at time: Timestamp,
    nonce: UInt64
  ) -> Terms {
    Terms(
      offer: offer, bid: bid, provider: provider, buyer: identity.nodeID, takerSide: .bid,
      gpuClass: genesis.gpuClass(at: GPUClassIndex(0)).id, gpus: gpus, start: genesis.start(of: window.start),
      end: genesis.start(of: window.end), price: price,
      total: genesis.total(price, gpus: gpus, slots: window.count) ?? Amount(micros: 0), currency: genesis.currency,
      deadline: time + genesis.limits.proposalMilliseconds, makerSequence: 0,
      makerHead: Head.origin(of: genesis.networkID).entry, nonce: Terms.Nonce(high: 0, low: nonce))
  }

  /// This provider's acceptance, for its next entry.
  func accept(_ signed: Signed<Terms>, at time: Timestamp) -> Signed<Acceptance> {
    let acceptance = Acceptance(
      trade: Blake2b.hash(signed.bytes), time: time, sequence: head.sequence + 1, previous: head.entry)
    return acceptance.signed(by: identity, network: genesis.networkID)
  }

  /// A false checkpoint for the next entry: it restates the first order as if no trade had taken anything from it.
  func checkpoint(of order: OrderBody, at time: Timestamp) -> CheckpointPart {
    var counts = FeedCounts()
    counts.since = entries.first?.time
    (counts.accepts, counts.settled) = (1, 1)
    var items = CheckpointItems()
    let position = FeedPosition(sequence: 1, index: 0)
    items.orders = [CheckpointItems.LiveOrder(position: position, time: time, priority: position, body: order)]
    return CheckpointPart(
      first: head.sequence + 1, totals: CheckpointTotals(rateLeft: 1000, counts: counts), items: items, isLast: true)
  }

  /// Completes the terms of a purchase's legs with the purchase id, and signs them.
  func purchase(_ terms: [Terms]) -> [Signed<Terms>] {
    let name = Confirmation.purchase(of: terms.map(\.legDigest), network: genesis.networkID)
    return terms.map { terms in
      var terms = terms
      terms.leg?.purchase = name
      return terms.signed(by: identity, network: genesis.networkID)
    }
  }

  /// This buyer's confirmation of the given legs, for its next entry.
  func confirm(_ legs: [(terms: Terms, accepted: Signed<Acceptance>)], at time: Timestamp) -> Operation? {
    guard let purchase = legs.first?.terms.leg?.purchase else { return nil }
    let confirmation = Confirmation(
      purchase: purchase, time: max(time, head.time), sequence: head.sequence + 1, previous: head.entry,
      legs: legs.map { Confirmation.Leg(terms: $0.terms.legDigest, acceptance: Blake2b.hash($0.accepted.bytes)) })
    return .confirm(confirmation.signed(by: identity, network: genesis.networkID), legs.map(\.accepted))
  }
}
