import Market

/// A time at which the node's store was found to be a backup, a copy or empty.
package struct Restore: Hashable, Sendable {
  /// For how long decisions wait for counterparties to return what they know. Their nodes call several times a day.
  package static let comparisonMilliseconds: TimeSpan = 86_400_000

  /// When the node started with that store.
  package let time: Timestamp
  /// The last moment of which the store knew; zero for a restore from the key alone.
  package let backupTime: Timestamp

  package init(time: Timestamp, backupTime: Timestamp) {
    self.time = time
    self.backupTime = backupTime
  }
}
