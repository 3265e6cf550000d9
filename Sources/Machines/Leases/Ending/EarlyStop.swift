import Market

/// An early end as one node saw it happen. It is fixed when the first end arrives, so that a later one cannot move it.
struct EarlyStop: Hashable, Sendable {
  /// Why the lease stopped, in this node's judgement.
  enum Cause: UInt8, CaseIterable, Sendable {
    /// The provider ended it.
    case provider = 1
    /// The renter left a machine that worked.
    case renterLeft
    /// The renter blames the machine, and the provider is checking it.
    case underReview
    /// The machine failed.
    case failure
  }

  /// When this node first knew of it.
  let seen: Timestamp
  /// Up to when the lease counts.
  let time: Timestamp
  var cause: Cause
}
