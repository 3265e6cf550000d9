import Gossip
import Market
import NodeCrypto
import Settlement
import Simulator

@testable import NodeCore

/// Makes the operations of trades by hand, also those that no honest node would write.
struct DealBuilder {
  let genesis: Genesis

  /// A proposal of some GPUs in slots given in seconds from the virtual clock's start, signed by the taker.
  func propose(
    offer: OrderID, bid: OrderID, provider: Identity, buyer: Identity, takerSide: Side = .bid, gpus: Int32,
    from start: Int64, until end: Int64, at dollars: Double = 2.00, deadline: Timestamp, nonce: UInt64 = 0
  ) -> Signed<Terms> {
    let price = Price(micros: Int64(dollars * 1_000_000))
    let terms = Terms(
      offer: offer, bid: bid, provider: provider.nodeID, buyer: buyer.nodeID, takerSide: takerSide,
      gpuClass: "h100-sxm-80g", gpus: gpus, start: epoch + start * 1000, end: epoch + end * 1000, price: price,
      total: price.total(gpus: Int64(gpus), seconds: end - start) ?? Amount(micros: 0), currency: "USD",
      deadline: deadline, makerSequence: 0, makerHead: Head.origin(of: genesis.networkID).entry,
      nonce: Terms.Nonce(high: 0, low: nonce))
    let taker = takerSide == .bid ? buyer : provider
    return terms.signed(by: taker, network: genesis.networkID)
  }

  /// The maker's accept, as an operation of the next entry of its feed.
  func accept(_ signed: Signed<Terms>, in feed: HandwrittenFeed, at time: Timestamp) -> Operation {
    let acceptance = Acceptance(
      trade: Blake2b.hash(signed.bytes), time: time, sequence: feed.head.sequence + 1, previous: feed.head.entry)
    return .accept(signed, acceptance.signed(by: feed.identity, network: genesis.networkID))
  }
}

/// What a leg is to buy, and of whom.
struct LegDraft {
  let offer: OrderID
  let provider: Identity
  let gpus: Int32
}

extension DealBuilder {
  /// The signed legs of a purchase of slots given in seconds from the virtual clock's start.
  func purchase(
    _ drafts: [LegDraft], bid: OrderID, buyer: Identity, from start: Int64 = 60, until end: Int64 = 120,
    deadline: Timestamp, confirmBy: Timestamp, nonce: UInt64 = 0
  ) -> [Signed<Terms>] {
    var legs = drafts.map { draft in
      var terms = propose(
        offer: draft.offer, bid: bid, provider: draft.provider, buyer: buyer, gpus: draft.gpus, from: start, until: end,
        deadline: deadline, nonce: nonce
      ).statement
      terms.leg = Terms.Leg(purchase: Blake2b.hash([]), confirmBy: confirmBy)
      return terms
    }
    let purchase = Confirmation.purchase(of: legs.map(\.legDigest), network: genesis.networkID)
    for index in legs.indices { legs[index].leg?.purchase = purchase }
    return legs.map { $0.signed(by: buyer, network: genesis.networkID) }
  }

  /// The taker's confirmation, as it stands in the next entry of its feed.
  func confirmation(
    of legs: [Signed<Terms>], accepted: [Signed<Acceptance>], in feed: HandwrittenFeed, at time: Timestamp
  ) -> Signed<Confirmation> {
    let confirmation = Confirmation(
      purchase: Confirmation.purchase(of: legs.map(\.statement.legDigest), network: genesis.networkID), time: time,
      sequence: feed.head.sequence + 1, previous: feed.head.entry,
      legs: zip(legs, accepted).map {
        Confirmation.Leg(terms: $0.statement.legDigest, acceptance: Blake2b.hash($1.bytes))
      })
    return confirmation.signed(by: feed.identity, network: genesis.networkID)
  }
}

extension Operation {
  /// The acceptance of an accept.
  var acceptance: Signed<Acceptance>? {
    guard case .accept(_, let acceptance) = self else { return nil }
    return acceptance
  }
}

extension OperationCodec {
  static func isCheckpoint(_ operations: [Operation]) -> Bool {
    if case .checkpoint? = operations.first { true } else { false }
  }
}
