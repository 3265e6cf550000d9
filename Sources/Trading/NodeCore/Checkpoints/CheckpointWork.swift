import Gossip
import Market
import NodeCrypto

/// Own checkpoints that are to be written, and others' feeds that may be pruned.
struct CheckpointWork: Sendable {
  /// Says when an own checkpoint is due.
  var clock = CheckpointClock()
  /// The parts of an own checkpoint that are still to be written, the next one first; nil before they are worked out.
  var parts: [CheckpointPart]?
  /// Feeds that have completed a checkpoint and may be pruned.
  var prunable: [NodeID] = []
}

/// Says when an own checkpoint is due.
///
/// Others keep a feed from its last but one checkpoint on, and newcomers fetch it from the last. So frequent checkpoints
/// keep a live feed short, and two in a row reduce a feed that has nothing open to its totals.
struct CheckpointClock: Sendable {
  /// A checkpoint is written after eight times as many bytes as the last one had.
  private static let bytesPerByte = 8
  /// The entries between two checkpoints, if the genesis does not ask for fewer. That is half an hour of ticks.
  private static let entriesBetween: Int64 = 64
  /// The least time between two of those. It is how long others have the entries by which to prove a checkpoint false.
  /// It is also how long a node has nothing open before it closes its feed with two checkpoints.
  static let pauseMilliseconds: Int64 = 600_000

  /// Own entries since the last checkpoint, their bytes, and the times of the first and the last.
  private var entries: Int64 = 0
  private var bytes = 0
  private var firstTime = Timestamp.zero
  private var lastTime = Timestamp.zero
  /// The bytes of the last checkpoint.
  private var checkpointBytes = 0
  /// The complete checkpoints with which the feed ends.
  private var trailingCount = 0
  /// After a failed attempt: how many entries have to come before the next one.
  private var earliest: Int64 = 0
  /// Whether this process has written to the feed. Only then does it close the feed: a copy of a node that has nothing
  /// to say must stay silent, or the two would fork.
  var hasWritten = false

  mutating func note(_ entry: SignedEntry, role: EntryRole) {
    switch role {
    case .plain, .last:
      if entries == 0 { firstTime = entry.time }
      lastTime = entry.time
      entries += 1
      bytes += entry.bytes.count
      trailingCount = 0
    case .checkpointStart(_, let isLast):
      entries = 0
      bytes = 0
      earliest = 0
      checkpointBytes = entry.bytes.count
      if isLast { trailingCount += 1 }
    case .checkpointPart(_, let isLast):
      checkpointBytes += entry.bytes.count
      if isLast { trailingCount += 1 }
    }
  }

  /// Whether enough has been written since the last checkpoint.
  ///
  /// - Parameters:
  ///   - limit: the entries after which the genesis asks for one.
  ///   - isFrequent: whether the node writes more of them than that.
  func isDue(after limit: Int64, isFrequent: Bool) -> Bool {
    guard entries >= earliest, bytes >= Self.bytesPerByte * checkpointBytes else { return false }
    return entries >= limit
      || (isFrequent && entries >= Self.entriesBetween && lastTime - firstTime >= Self.pauseMilliseconds)
  }

  /// When the feed is closed if nothing is open until then; nil if it is closed, or not this process's to close.
  var closingTime: Timestamp? { hasWritten && trailingCount < 2 ? lastTime + Self.pauseMilliseconds : nil }

  /// Puts a checkpoint off that could not be written.
  mutating func postpone(limit: Int64) {
    earliest = entries + min(limit, Self.entriesBetween) / 4 + 1
    hasWritten = false
  }
}
