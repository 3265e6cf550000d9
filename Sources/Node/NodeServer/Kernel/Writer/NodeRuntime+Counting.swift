import Gossip
import Logging
import NodeCore

/// Counts and times what passes the writer.
extension NodeRuntime {
  /// Counts an entry that goes to the disk, and the operations of one of ours. The operations of others' entries were
  /// counted when they were verified.
  func note(_ entry: SignedEntry, _ operations: [Operation]) {
    let isOwn = entry.author == own
    instruments.persists(entry, isOwn: isOwn)
    guard isOwn else { return }
    let now = MonotonicTime.nanoseconds
    signedEntry = (entry.sequence, now)
    instruments.count(operations, isOwn: true)
    instruments.ownEntryOperations.record(operations.count)
    // Before the entry leaves, or its answer could be heard first.
    watch.wrote(operations, now: now)
  }

  /// Records how long one of our entries took from its signature to the disk.
  func timeOwnEntry(_ sequence: UInt64) {
    guard let signed = signedEntry, signed.sequence == sequence else { return }
    instruments.ownEntry.recordNanoseconds(MonotonicTime.nanoseconds - signed.nanoseconds)
    signedEntry = nil
  }

  /// Counts and times how a feed is applied again without the entries that a proof has voided.
  func timeRebuild(_ body: () -> Void) {
    let started = MonotonicTime.nanoseconds
    body()
    instruments.rebuilds.increment()
    instruments.rebuild.recordNanoseconds(MonotonicTime.nanoseconds - started)
  }

  /// Logs what was found wrong with entries.
  nonisolated func logFaults(_ outcomes: [VerificationPool.Outcome]) {
    for case .failure(let fault)? in outcomes.map(\.result) {
      logger.debug("invalid entry", metadata: ["why": "\(fault)"])
    }
  }

  /// Counts and times a command.
  nonisolated func timed<Value>(
    _ command: String, _ body: () async -> Result<Value, CommandRefusal>
  ) async -> Result<Value, CommandRefusal> {
    let started = MonotonicTime.nanoseconds
    let result = await body()
    instruments.answered(command, result, after: MonotonicTime.nanoseconds - started)
    return result
  }
}
