import Leases
import Market
import NodeCrypto

/// What a provider knows about a claim besides its documents.
package struct ClaimFacts {
  /// A trade that one of the claim's offers has made.
  package struct Resold {
    let sale: Sale
    /// Nil before the provider has taken it up, and a week after its end.
    package let lease: LeaseView?
    /// The hours that its buyer has resold or pledged in turn.
    package var committedHours = Timetable()
    /// The part of those that the provider did not deliver.
    package var excusedGPUSeconds: Int64 = 0

    package init(sale: Sale, lease: LeaseView?) {
      self.sale = sale
      self.lease = lease
    }
  }

  /// The moment of the decision.
  package let time: Timestamp
  let rules: LeaseRules
  /// All keys of the owner that has or had a key.
  let keys: (NodeID) -> Set<NodeID>
  /// The lease whose hours are claimed.
  package var lease: LeaseView?
  package var sales: [Resold] = []
  /// The charge that the claim waits for, with the state of its payment. Empty while that is unknown.
  package var chargeProgress: [ClaimPosting.Kind: ChargeProgress] = [:]
  /// Whether none of its offers can trade any more, and all their trades are among ``sales``.
  package var isDelisted = false
  /// Whether the lease was sold under a key that the provider has replaced.
  package var isUnderFormerKey = false
  /// When that key was replaced.
  package var keyReplacementTime: Timestamp?
  /// When the provider was last restored; zero if it never was.
  package var restoreTime = Timestamp.zero
  /// The hours of the lease that its machine cannot deliver, as things stand.
  package var outages = Timetable()
  /// The withheld hours without a buyer that have passed during outages.
  package var lostGPUSeconds: Int64 = 0
  /// Of a resale: whether selling at its price could cost the provider more than the holder's credit.
  package var isDiscountUncovered = false
  /// Of a resale from an abandoned lease: what its holder owes beyond its cover, in micro-units.
  package var uncoveredMicros: Int64 = 0
  /// Whether the holder has had its time to pay that.
  package var isGraceOver = false

  package init(time: Timestamp, rules: LeaseRules, keys: @escaping (NodeID) -> Set<NodeID>) {
    self.time = time
    self.rules = rules
    self.keys = keys
  }

  /// When the lease ended by its provider's fault; nil if it did not.
  var failureTime: Timestamp? { lease?.earlyEnding.flatMap { $0.cause == .failure ? $0.time : nil } }
}

/// The state of the payment that a claim waits for.
package enum ChargeProgress {
  case unpaid
  /// It is paid, and takes effect once the party's resales at a loss have had time to go off sale.
  case clearing
  case paid
}
