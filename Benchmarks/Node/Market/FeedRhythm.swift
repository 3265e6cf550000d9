import Market

/// When the nodes that are played write entries and checkpoints.
enum FeedRhythm {
  /// The tick of a real market.
  static let tickMilliseconds: TimeSpan = 30 * Milliseconds.second
  /// The longest time between two entries of a provider. An empty entry an hour stands for the changes to its offers.
  static let entryIntervalMilliseconds: TimeSpan = Milliseconds.hour
  /// The entries between two checkpoints of a provider.
  static let entriesPerCheckpoint: Int = 4
  /// How long after its last entry a member with nothing open closes its feed.
  static let closingMilliseconds: TimeSpan = 10 * Milliseconds.minute
}
