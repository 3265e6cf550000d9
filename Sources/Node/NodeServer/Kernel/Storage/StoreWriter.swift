import Dispatch
import Gossip
import NodeCore
import NodeCrypto
import Store
import Synchronization

/// Writes entries to disk by group commit: everything that waits when one commit ends goes into the next. Entries that
/// are not due are held until something is, so the disk always has a prefix of what was queued. When the
/// store fails, the same entries are tried again, in the same order, until it takes them.
final class StoreWriter: Sendable {
  /// A report about the store.
  enum Outcome: Sendable {
    /// Our entry with this sequence is on disk.
    case durable(UInt64)
    /// The store does not take entries; the writer keeps trying.
    case failed(String)
    /// The store takes entries again.
    case recovered
    /// Fewer bytes wait than the bound allows again.
    case drained
  }

  /// A record of a lease or an account, and what follows when it is on disk.
  private typealias WaitingRecord = (record: StoredRecord, done: @Sendable () -> Void)

  private struct Commit {
    var entries: [SignedEntry]
    var proofs: [FraudProof]
    var records: [WaitingRecord]
    var notes: [OrderNotes] = []
    var bases: [StoredBase] = []
    var history: [StoredHistory] = []
  }

  private struct State {
    var entries: [SignedEntry] = []
    var byteCount = 0
    var isOverBound = false
    /// The feeds of which pruned entries may still have to be deleted.
    var pruned: Set<NodeID> = []
    /// Whether they are being deleted.
    var isPruning = false
    var proofs: [FraudProof] = []
    var bases: [StoredBase] = []
    var history: [StoredHistory] = []
    var records: [WaitingRecord] = []
    /// What is noted of the orders in own entries, by the entry's sequence.
    var notes: [UInt64: OrderNotes] = [:]
    /// Whether what waits is to be written now.
    var isDue: Bool = false
    /// Whether a timer will end the hold.
    var isHolding: Bool = false
    var isScheduled = false
    var isFailing = false

    var isEmpty: Bool { entries.isEmpty && proofs.isEmpty && bases.isEmpty && records.isEmpty && history.isEmpty }
  }

  private static let batch = 4096
  /// Bytes of entries that may wait before peers have to wait too: some seconds of the fastest sender.
  static let maximumBytes = 32 << 20
  /// Held entries are written early when they reach this size.
  private static let heldBytes: Int = 1 << 20
  private static let busyHistoryCount = 1024
  private static let retry = DispatchTimeInterval.milliseconds(1000)
  /// Pruned entries that are deleted at a time, and the pause in between that leaves the disk to commits.
  private static let pruningStep = 1000
  private static let pruningPause = DispatchTimeInterval.milliseconds(50)

  let store: EntryStore
  private let own: NodeID
  private let instruments: NodeInstruments
  private let report: @Sendable (Outcome) -> Void
  private let queue = DispatchQueue(label: "p2pnode.store")
  private let state = Mutex(State())

  /// A writer to `store`; `report` is called from its queue.
  init(
    store: EntryStore, own: NodeID, instruments: NodeInstruments, report: @escaping @Sendable (Outcome) -> Void
  ) {
    self.store = store
    self.own = own
    self.instruments = instruments
    self.report = report
    // An earlier run may have left pruned entries.
    queue.async { self.startPruning((try? store.bases()) ?? []) }
  }

  /// Queues entries, which the same commit writes unless it is full. An entry and the answer to it thus wait for one
  /// sync instead of two.
  ///
  /// - Parameters:
  ///   - notes: what is noted of the orders in own entries, by the entries' sequences.
  ///   - history: changes that follow the entries.
  ///   - isDue: ends the hold.
  func keep(_ entries: [SignedEntry], notes: [UInt64: OrderNotes] = [:], history: [StoredHistory] = [], isDue: Bool) {
    guard isDue || !entries.isEmpty || !history.isEmpty else { return }
    let (mustCommit, mustTime) = state.withLock { state in
      state.history += history
      state.entries += entries
      state.notes.merge(notes) { $1 }
      state.byteCount += entries.reduce(0) { $0 + $1.bytes.count }
      if state.byteCount > Self.maximumBytes { state.isOverBound = true }
      let mustCommit = isDue || state.byteCount >= Self.heldBytes || state.history.count >= Self.busyHistoryCount / 2
      return (mustCommit, !mustCommit && !exchange(&state.isHolding, with: true))
    }
    if mustCommit { commit() }
    guard mustTime else { return }
    queue.asyncAfter(deadline: .now() + .milliseconds(Int(NodeEffect.holdMilliseconds))) { [weak self] in
      self?.commit { $0.isHolding = false }
    }
  }

  /// Whether too much waits; ``Outcome/drained`` reports the end of that.
  var isOverBound: Bool { state.withLock { $0.isOverBound } }

  /// Whether so many changes of history wait that more would delay the next entry.
  var isBusy: Bool { state.withLock { $0.history.count >= Self.busyHistoryCount } }

  /// The number of waiting entries and their bytes.
  var waiting: (entries: Int, byteCount: Int) { state.withLock { ($0.entries.count, $0.byteCount) } }

  /// Queues a proof of fraud.
  func keep(_ proof: FraudProof) { commit { $0.proofs.append(proof) } }

  /// Queues a record; `done` is called when it is on disk.
  func keep(_ record: StoredRecord, done: @escaping @Sendable () -> Void) {
    commit { $0.records.append((record, done)) }
  }

  /// Prunes a feed below `first`, after everything that was queued before.
  func prune(_ author: NodeID, below first: UInt64) {
    commit { $0.bases.append(StoredBase(author: author, first: first)) }
  }

  /// Applies `change`, and then starts to write everything that is queued.
  private func commit(after change: (inout State) -> Void = { _ in }) {
    let mustStart = state.withLock { state in
      change(&state)
      guard !state.isEmpty else { return false }
      state.isDue = true
      return !exchange(&state.isScheduled, with: true)
    }
    if mustStart { queue.async { self.commitWaiting() } }
  }

  /// Runs `body` on the store's queue, after one attempt to write everything that was queued before.
  func afterCommits(_ body: @escaping @Sendable (EntryStore) -> Void) {
    commit()
    queue.async { body(self.store) }
  }

  /// Runs `body` on the store's queue once everything that was queued before is on disk, and again later until it returns
  /// true.
  func whenWritten(_ body: @escaping @Sendable (EntryStore) -> Bool) {
    commit()
    queue.async {
      guard self.state.withLock({ $0.isFailing }) || !body(self.store) else { return }
      self.queue.asyncAfter(deadline: .now() + Self.retry) { [weak self] in self?.whenWritten(body) }
    }
  }

  /// Repeats a deletion in steps, so that no commit waits for more than one of them.
  ///
  /// - Parameter step: deletes at most so many rows, and returns how many it did.
  func deleteInSteps(_ step: @escaping @Sendable (EntryStore, Int) throws -> Int) {
    queue.async {
      // No report is needed for a failure: the next entry fails too, and that is reported.
      guard (try? step(self.store, Self.pruningStep)) == Self.pruningStep else { return }
      self.queue.asyncAfter(deadline: .now() + Self.pruningPause) { self.deleteInSteps(step) }
    }
  }

  /// Runs `body` on the store's queue and waits for it.
  func syncAfterCommits<Value>(_ body: (EntryStore) -> Value) -> Value {
    commit()
    return queue.sync {
      // The caller needs everything on disk, including what is scheduled behind this call.
      commitWaiting()
      return body(store)
    }
  }

  /// What the next commit writes; nil if nothing is due. It stays queued until it is on disk.
  private func takeCommit(from state: inout State) -> Commit? {
    guard state.isDue, !state.isEmpty else {
      state.isDue = false
      state.isScheduled = false
      return nil
    }
    var next = Commit(entries: Array(state.entries.prefix(Self.batch)), proofs: state.proofs, records: state.records)
    if !state.notes.isEmpty {
      next.notes = next.entries.filter { $0.author == own }.compactMap { state.notes[$0.sequence] }
    }
    // Neither a base nor a change of history may be written before the entries that were queued before it.
    guard next.entries.count == state.entries.count else { return next }
    next.bases = state.bases
    next.history = state.history
    state.isDue = false
    return next
  }

  private func commitWaiting() {
    while let next = state.withLock({ takeCommit(from: &$0) }) {
      let started = MonotonicTime.nanoseconds
      do {
        try store.append(
          next.entries.map(\.stored), proofs: next.proofs.map(\.stored), bases: next.bases,
          keys: next.notes.flatMap(\.keys), pieces: next.notes.flatMap(\.pieces), records: next.records.map(\.record),
          history: next.history)
      } catch {
        instruments.storeFailures.increment()
        let isNew = state.withLock { state in
          state.isDue = true
          return !exchange(&state.isFailing, with: true)
        }
        if isNew { report(.failed(error.description)) }
        queue.asyncAfter(deadline: .now() + Self.retry) { self.commitWaiting() }
        return
      }
      instruments.commit.recordNanoseconds(MonotonicTime.nanoseconds - started)
      instruments.commitEntries.record(next.entries.count)
      let (hasRecovered, hasDrained) = state.withLock { state in
        state.entries.removeFirst(next.entries.count)
        state.proofs.removeFirst(next.proofs.count)
        state.bases.removeFirst(next.bases.count)
        state.records.removeFirst(next.records.count)
        state.history.removeFirst(next.history.count)
        for entry in next.entries where entry.author == own { state.notes[entry.sequence] = nil }
        state.byteCount -= next.entries.reduce(0) { $0 + $1.bytes.count }
        let hasDrained = state.isOverBound && state.byteCount <= Self.maximumBytes / 2
        if hasDrained { state.isOverBound = false }
        return (exchange(&state.isFailing, with: false), hasDrained)
      }
      if hasRecovered { report(.recovered) }
      if hasDrained { report(.drained) }
      for entry in next.entries where entry.author == own { report(.durable(entry.sequence)) }
      for record in next.records { record.done() }
      if !next.bases.isEmpty { startPruning(next.bases) }
    }
  }

  /// Begins to delete the entries before these bases, unless a deletion is under way that takes them along.
  private func startPruning(_ bases: [StoredBase]) {
    let isFirst = state.withLock { state in
      state.pruned.formUnion(bases.map(\.author))
      return !exchange(&state.isPruning, with: true)
    }
    guard isFirst else { return }
    deleteInSteps { store, maximum in
      let authors = self.state.withLock { Array($0.pruned) }
      let count = (try? store.deletePruned(of: authors, maximum: maximum)) ?? 0
      guard count < maximum else { return count }
      // Bases are written on this queue too, so none was added meanwhile.
      self.state.withLock { state in
        state.pruned = []
        state.isPruning = false
      }
      return count
    }
  }
}

extension SignedEntry {
  var stored: StoredEntry {
    StoredEntry(author: author, sequence: sequence, bytes: bytes, signature: signature.bytes)
  }

  /// Reads a stored entry. Its id is computed from the bytes, which reveals damage.
  init(stored: StoredEntry, maximumBytes: Int) throws(EntryError) {
    try self.init(bytes: stored.bytes, signature: stored.signature, maximumBytes: maximumBytes)
  }
}

extension FraudProof {
  var stored: StoredProof {
    StoredProof(
      kind: kind.rawValue, entries: entries.map(\.stored), statement: statement?.bytes ?? [],
      statementSignature: statement?.signature.bytes ?? [])
  }

  /// Reads a stored proof; nil when it is damaged.
  init?(stored: StoredProof, maximumEntryBytes: Int) {
    guard let kind = FraudKind(rawValue: stored.kind) else { return nil }
    let entries = stored.entries.compactMap { try? SignedEntry(stored: $0, maximumBytes: maximumEntryBytes) }
    guard entries.count == stored.entries.count else { return nil }
    let statement = Signature(bytes: stored.statementSignature).map {
      SignedBytes(bytes: stored.statement, signature: $0)
    }
    self.init(kind, entries: entries, statement: statement)
  }
}
