import Gossip
import Market
import NodeCrypto

/// Own checkpoints that are to be written, and others' feeds that may be pruned.
struct CheckpointWork: Sendable {
  private(set) var clock: CheckpointClock
  /// The parts of one of our checkpoints that are still to be written, the next one first; nil before they are worked out.
  private var parts: [CheckpointPart]?
  /// Feeds that have completed a checkpoint.
  private var prunable: [NodeID] = []

  init(genesis: Genesis) { clock = CheckpointClock(genesis: genesis) }

  /// Counts one of our entries, also one that an earlier process has written.
  mutating func note(_ entry: SignedEntry, role: EntryRole) { clock.note(entry, role: role) }

  /// Counts a plain entry that this process has written.
  mutating func noteWritten(_ entry: SignedEntry) {
    clock.note(entry, role: .plain)
    clock.hasWritten = true
  }

  /// The next part to write, of the checkpoint that is under way or else of a new one; nil if there can be none now.
  mutating func nextPart(of draft: CheckpointDraft, isUnderWay: Bool) -> CheckpointPart? {
    if isUnderWay {
      parts = parts ?? draft.missingParts()
    } else if let new = draft.parts() {
      parts = new
    } else {
      clock.postpone()
    }
    guard let part = parts?.first else { return nil }
    parts?.removeFirst()
    if parts?.isEmpty == true { parts = nil }
    return part
  }

  mutating func noteCheckpoint(of author: NodeID) { prunable.append(author) }

  /// Has all restored feeds looked at.
  mutating func notePrunable(_ authors: [NodeID]) { prunable = authors }

  /// The feeds that have completed a checkpoint since the last call.
  mutating func takePrunable() -> [NodeID] { exchange(&prunable, with: []) }
}

extension Feed {
  /// Where its last but one complete checkpoint begins, if there are entries before that which can go. A node that has
  /// missed a little still finds entries here, and one that joins never needs more than those of two checkpoints.
  var firstNeededSequence: UInt64? {
    guard checkpoints.count == 2, let first = checkpoints.first, first > base + 1, !isDoubted else { return nil }
    return first
  }
}

/// Says when one of our checkpoints is due.
///
/// Others keep a feed from its last but one checkpoint on, and newcomers fetch it from the last. So frequent checkpoints
/// keep a live feed short, and closing ones reduce a feed that has nothing open to its totals.
package struct CheckpointClock: Sendable {
  /// A checkpoint is written after four times as many bytes as the last one had. The entries after it are most of what a
  /// newcomer fetches.
  private static let bytesPerByte: Int = 4
  /// The entries between two checkpoints, if the genesis does not ask for fewer. Most entries are trades.
  private static let entriesBetween: Int64 = 4
  /// The same while takers' receipts are on their way.
  private static let entriesBetweenWithAccepts: Int64 = 64
  /// The least time between two checkpoints. It is how long others have the entries by which to prove a checkpoint false.
  /// It is also how long a node has nothing open before it closes its feed.
  static let pauseMilliseconds: TimeSpan = 600_000

  private let genesis: Genesis
  /// Own entries since the last checkpoint, their bytes, and the times of the first and the last.
  private var entries: Int64 = 0
  private var bytes = 0
  private var firstTime = Timestamp.zero
  private var lastTime = Timestamp.zero
  /// The bytes of the last checkpoint.
  private var checkpointBytes = 0
  /// Whether the feed ends with a complete checkpoint.
  private var isClosed: Bool = false
  /// After a failed attempt: how many entries have to come before the next one.
  private var earliest: Int64 = 0
  /// Whether this process has written to the feed. Only then does it close the feed: a copy of a node that has nothing
  /// to say must stay silent, or the two would fork.
  package var hasWritten = false
  /// When a simulated later version restates its orders for the earlier ones; nil if they can follow its feed.
  private(set) var owedAt: Timestamp?

  /// The clock of a feed without entries.
  package init(genesis: Genesis) { self.genesis = genesis }

  /// Counts one of our entries.
  package mutating func note(_ entry: SignedEntry, role: EntryRole) {
    switch role {
    case .plain, .last:
      if entries == 0 { firstTime = entry.time }
      lastTime = entry.time
      entries += 1
      bytes += entry.bytes.count
      isClosed = false
      if owedAt == nil, genesis.dialect?.needsCheckpoint(after: Array(entry.payload)) == true {
        owedAt = entry.time + genesis.limits.tickMilliseconds
      }
    case .checkpointStart(_, let isLast):
      entries = 0
      bytes = 0
      earliest = 0
      owedAt = nil
      checkpointBytes = entry.bytes.count
      if isLast { isClosed = true }
    case .checkpointPart(_, let isLast):
      checkpointBytes += entry.bytes.count
      if isLast { isClosed = true }
    }
  }

  /// Whether enough has been written since the last checkpoint.
  ///
  /// - Parameter restatesAccepts: whether takers' receipts are on their way. A checkpoint is much shorter once they are
  ///   here.
  package func isDue(restatesAccepts: Bool) -> Bool {
    guard entries >= earliest, bytes >= Self.bytesPerByte * checkpointBytes else { return false }
    if entries >= genesis.limits.checkpointEntries { return true }
    let between = restatesAccepts ? Self.entriesBetweenWithAccepts : Self.entriesBetween
    return entries >= between && lastTime - firstTime >= Self.pauseMilliseconds
  }

  /// When the feed is closed if nothing is open until then; nil if it is closed, or not this process's to close.
  package var closingTime: Timestamp? { hasWritten && !isClosed ? lastTime + Self.pauseMilliseconds : nil }

  /// Puts a checkpoint off that could not be written.
  mutating func postpone() {
    earliest = entries + min(genesis.limits.checkpointEntries, Self.entriesBetweenWithAccepts) / 4 + 1
    hasWritten = false
    owedAt = nil
  }
}
