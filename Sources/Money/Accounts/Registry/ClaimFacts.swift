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
    let committedHours: Timetable
  }

  /// The moment of the decision.
  let time: Timestamp
  let rules: LeaseRules
  /// All keys of the owner that has or had a key.
  let keys: (NodeID) -> Set<NodeID>
  /// The lease whose hours are claimed.
  var lease: LeaseView?
  var sales: [Resold] = []
  /// The kinds of the claim's charges that are on disk, in accounts in which nothing is owed.
  var paidCharges: Set<ClaimPosting.Kind> = []
  /// Whether none of its offers can trade any more, and all their trades are among ``sales``.
  var isDelisted = false
}
