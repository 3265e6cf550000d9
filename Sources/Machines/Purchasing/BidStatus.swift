import Market
import NodeAPI
import NodeCrypto
import Settlement

/// What has become of a purchase's bid.
package struct BidStatus: Sendable {
  private let bid: OrderDocument
  private let leases: [LeaseDocument]
  /// One for each trade that was proposed for the bid; nil if the provider has not rejected it.
  private let rejections: [RejectReason?]
  /// Whether its provider sells nothing to this node until a debt is paid.
  private(set) var isBarred = false

  package init(_ bid: OrderDocument, leases: [LeaseDocument], rejections: [RejectReason?] = []) {
    self.bid = bid
    self.leases = leases
    self.rejections = rejections
  }

  var placedMs: Timestamp { bid.placedMs }
  package var provider: NodeID? { bid.requirements?.providers?.first.flatMap { NodeID(hex: $0) } }

  /// Adds what this node's account with the provider says about a refusal.
  package mutating func note(_ account: AccountDocument?) { isBarred = account?.buys == false }

  package func outcome(machineCount: Int, now: Timestamp) -> PurchaseOutcome {
    // A provider that has died with the proposal may have accepted it. That matters until the lease would be over.
    let mayGetMore = bid.state == .open || bid.undecided != 0 || bid.gpusTraded != 0
    if leases.count < machineCount, mayGetMore, now < bid.endMs { return PurchaseOutcome(.waiting) }
    return PurchaseOutcome(leases.isEmpty ? .failed : .bought, leases: leases)
  }

  var wasRejected: Bool { rejections.contains { $0 != nil } }

  /// Whether the provider could not hold the hours yet, as in the first moments after its node has started.
  var wasTooEarly: Bool { !isBarred && rejections.contains(.noHold) }

  /// Whether another buyer has got the hours.
  var hasLostRace: Bool { !isBarred && rejections.contains(.noCapacity) }

  /// Whether the offer of its plan was gone, which says nothing against the provider's other offers.
  var hasMissedOffer: Bool { !isBarred && (rejections.isEmpty || rejections.contains(.orderClosed)) }

  /// What the provider has done, if the bid has failed.
  var refusal: String {
    if isBarred { return "sells to you again once you have paid what you owe" }
    if hasLostRace { return "has just sold the machine to another renter" }
    if hasMissedOffer { return "has just sold the machine or taken it off the market" }
    return wasRejected ? "has declined" : "did not answer"
  }
}
