import Gossip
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

/// Says when an own checkpoint is due: after as many entries as the genesis says, and after so many bytes that
/// checkpoints stay a small share of the feed.
struct CheckpointClock: Sendable {
  /// A checkpoint is written after eight times as many bytes as the last one had.
  private static let bytesPerByte = 8

  /// Own entries since the last checkpoint, and their bytes.
  private var entries: Int64 = 0
  private var bytes = 0
  /// The bytes of the last complete checkpoint, and of the parts of the present one.
  private var lastBytes = 0
  private var partBytes = 0
  /// After a failed attempt: how many entries have to come before the next one.
  private var earliest: Int64 = 0

  mutating func note(_ entry: SignedEntry, isCheckpoint: Bool) {
    guard !isCheckpoint else {
      partBytes += entry.bytes.count
      return
    }
    if partBytes > 0 { self = CheckpointClock(lastBytes: partBytes) }
    entries += 1
    bytes += entry.bytes.count
  }

  init() {}

  private init(lastBytes: Int) { self.lastBytes = lastBytes }

  func isDue(after limit: Int64) -> Bool {
    partBytes == 0 && entries >= max(limit, earliest) && bytes >= Self.bytesPerByte * lastBytes
  }

  /// Puts a checkpoint off that could not be written.
  mutating func postpone(limit: Int64) { earliest = entries + limit / 4 + 1 }
}
