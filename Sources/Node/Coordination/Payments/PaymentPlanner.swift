import LightningPayments
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook
import Profiles

/// Decides which method pays each provider, and what has to be paid ahead of a bid.
package struct PaymentPlanner {
  /// The best way to fill a bid that this node can pay for.
  package struct Choice: Sendable {
    /// What has to be paid for first.
    package var purchases: [PlannedPurchase] = []
    /// The time that the bid would buy from their providers.
    package var time: WantedTime = [:]
    /// Why the node cannot pay for a better offer.
    package var refusal: String?
    /// The choice may change once their terms arrive.
    package var providersWithoutTerms: Set<NodeID> = []
  }

  /// How many providers a bid passes over in search of one that the node can pay.
  package static let maximumSkipped = 8

  private let methods: [any AutomaticPayment]
  private let situation: PaymentSituation

  /// - Parameter methods: the preferred one first.
  package init(_ methods: [any AutomaticPayment], in situation: PaymentSituation) {
    self.methods = methods
    self.situation = situation
  }

  /// For each provider, the first method that can pay it, or else the last that it takes.
  package func fundings(for wanted: WantedTime) -> [NodeID: Funding] {
    var fundings: [NodeID: Funding] = [:]
    var unpaid = wanted.filter { situation.admission(by: $0.key) != .refused }
    for method in methods where !unpaid.isEmpty {
      for (provider, funding) in method.fundings(for: unpaid, in: situation) {
        fundings[provider] = funding.replacing(fundings[provider])
        if funding.document.problem == nil { unpaid[provider] = nil }
      }
    }
    return fundings
  }

  package func choose(for bid: Bid, isApart: Bool, skipping unresponsive: Set<NodeID>) -> Choice {
    let market = situation.market
    var skipped = unresponsive
    var choice = Choice()
    for _ in 0...Self.maximumSkipped {
      let wanted = market.time(of: market.quote(bid, isApart: isApart, skipping: skipped, now: situation.time).cheapest)
      choice.providersWithoutTerms.formUnion(wanted.keys.filter { market.profile(of: $0)?.profile.terms == nil })
      let fundings = fundings(for: wanted)
      let payable = fundings.filter { $0.value.document.problem == nil }
      let unpayable = wanted.keys.sorted().filter { situation.admission(by: $0) != .onCredit && payable[$0] == nil }
      if unpayable.isEmpty {
        let paidFirst = payable.filter(\.value.precedesBid)
        choice.purchases = paidFirst.sorted { $0.key < $1.key }.map(\.value.purchase)
        choice.time = wanted.filter { paidFirst[$0.key] != nil }
        break
      }
      choice.refusal = choice.refusal ?? unpayable.compactMap { fundings[$0]?.document.problem }.first
      skipped.formUnion(unpayable)
    }
    return choice
  }
}

extension NodeCore {
  /// Our bids that wait in the book, the oldest first.
  package func restingBids(now: Timestamp) -> [(bid: Bid, isApart: Bool)] {
    book.orders(ownedBy: own).compactMap { state in
      let order = state.order
      guard case .bid(let bid) = order.body, state.isOpen, order.body.expiry > now, !order.body.timeInForce.isImmediate
      else { return nil }
      return (bid, mayLieApart(order.id) ?? false)
    }
  }

  fileprivate func time(of matches: [Match]) -> WantedTime {
    var wanted: WantedTime = [:]
    for match in matches {
      guard let provider = book.order(match.offer)?.owner,
        let total = genesis.total(match.price, gpus: match.gpus, slots: match.slots.count)
      else { continue }
      let time = UnbilledTime(
        from: genesis.start(of: match.slots.start), to: genesis.start(of: match.slots.end), micros: total.micros)
      wanted[provider, default: []].append(time)
    }
    return wanted
  }
}
