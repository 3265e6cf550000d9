/// When the nodes that are played write checkpoints.
enum FeedStyle: Sendable {
  /// As this version does: often, and twice when nothing has been open for a while.
  case current
  /// As the first release does: seldom, and never at the end of a feed.
  case released

  /// The entries between two checkpoints of a provider.
  var entriesPerCheckpoint: Int {
    switch self {
    case .current: 64
    case .released: 10_000
    }
  }

  /// How long after its last entry a member with nothing open closes its feed; nil if it never does.
  var closingMilliseconds: Int64? {
    switch self {
    case .current: 10 * Milliseconds.minute
    case .released: nil
    }
  }
}
