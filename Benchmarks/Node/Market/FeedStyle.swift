/// When the nodes that are played write entries and checkpoints.
enum FeedStyle: Sendable {
  /// As this version does in the third format: few entries, many checkpoints, and one when nothing has been open for a
  /// while.
  case current
  /// As the first release does: ticks, few checkpoints, and none at the end of a feed.
  case released

  /// The tick of a real market.
  static let tickMilliseconds: Int64 = 30 * Milliseconds.second

  /// The longest time between two entries of a provider. Without ticks, an empty entry an hour stands for the changes to
  /// its offers.
  var entryIntervalMilliseconds: Int64 {
    switch self {
    case .current: Milliseconds.hour
    case .released: Self.tickMilliseconds
    }
  }

  /// The entries between two checkpoints of a provider.
  var entriesPerCheckpoint: Int {
    switch self {
    case .current: 4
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
