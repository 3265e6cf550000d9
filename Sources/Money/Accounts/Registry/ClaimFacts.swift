import Leases
import Market
import NodeCrypto

/// What a provider knows about a claim besides its documents.
struct ClaimFacts {
  /// A trade that one of the claim's offers has made.
  struct Resold {
    let sale: Sale
    /// Nil before the provider has taken it up, and a week after its end.
    let lease: LeaseView?
    /// The hours that its buyer has resold or pledged in turn.
    var committedHours = Timetable()
    /// The part of those that the provider did not deliver.
    var excusedGPUSeconds: Int64 = 0
  }

  /// The moment of the decision.
  let time: Timestamp
  let rules: LeaseRules
  /// All keys of the owner that has or had a key.
  let keys: (NodeID) -> Set<NodeID>
  /// The lease whose hours are claimed.
  var lease: LeaseView?
  var sales: [Resold] = []
  /// The charge that the claim waits for, with the state of its payment. Empty while that is unknown.
  var chargeProgress: [ClaimPosting.Kind: AwaitedCharge.Progress] = [:]
  /// Whether none of its offers can trade any more, and all their trades are among ``sales``.
  var isDelisted = false
  /// Whether the lease was sold under a key that the provider has replaced.
  var isUnderFormerKey = false
  /// When that key was replaced.
  var keyReplacementTime: Timestamp?
  /// When the provider was last restored; zero if it never was.
  var restoreTime = Timestamp.zero
  /// The hours of the lease that its machine cannot deliver, as things stand.
  var outages = Timetable()
  /// The withheld hours without a buyer that have passed during outages.
  var lostGPUSeconds: Int64 = 0
  /// Of a resale: whether selling at its price could cost the provider more than the holder's credit.
  var isDiscountUncovered = false
  /// Of a resale from an abandoned lease: what its holder owes beyond its cover, in micro-units.
  var uncoveredMicros: Int64 = 0
  /// Whether the holder has had its time to pay that.
  var isGraceOver = false

  /// When the lease ended by its provider's fault; nil if it did not.
  var failureTime: Timestamp? { lease?.earlyEnding.flatMap { $0.cause == .failure ? $0.time : nil } }
}
