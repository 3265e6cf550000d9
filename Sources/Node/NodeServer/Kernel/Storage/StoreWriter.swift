import Dispatch
import Gossip
import NodeCrypto
import Store
import Synchronization

/// Writes entries to disk by group commit: everything that waits when one commit ends goes into the next. When the
/// store fails, the same entries are tried again, in the same order, until it takes them.
final class StoreWriter: Sendable {
  /// A report about the store.
  enum Outcome: Sendable {
    /// The own entry with this sequence is on disk.
    case durable(UInt64)
    /// The store does not take entries; the writer keeps trying.
    case failed(String)
    /// The store takes entries again.
    case recovered
    /// Fewer bytes wait than the bound allows again.
    case drained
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
    /// Records of leases and accounts, and what follows when they are on disk.
    var records: [(record: StoredRecord, done: @Sendable () -> Void)] = []
    /// What is noted of the orders in own entries, by the entry's sequence.
    var notes: [UInt64: OrderNotes] = [:]
    var isScheduled = false
    var isFailing = false
  }

  private static let batch = 4096
  /// Bytes of entries that may wait before peers have to wait too: some seconds of the fastest sender.
  static let maximumBytes = 32 << 20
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
  func keep(_ entries: [SignedEntry], notes: [UInt64: OrderNotes] = [:], history: [StoredHistory] = []) {
    guard !entries.isEmpty || !history.isEmpty else { return }
    schedule { state in
      state.history += history
      state.entries += entries
      state.notes.merge(notes) { $1 }
      state.byteCount += entries.reduce(0) { $0 + $1.bytes.count }
      if state.byteCount > Self.maximumBytes { state.isOverBound = true }
    }
  }

  /// Whether too much waits; ``Outcome/drained`` reports the end of that.
  var isOverBound: Bool { state.withLock { $0.isOverBound } }

  /// Whether so many changes of history wait that more would delay the next entry.
  var isBusy: Bool { state.withLock { $0.history.count >= Self.busyHistoryCount } }

  /// The number of waiting entries and their bytes.
  var waiting: (entries: Int, byteCount: Int) { state.withLock { ($0.entries.count, $0.byteCount) } }

  /// Queues a proof of fraud.
  func keep(_ proof: FraudProof) { schedule { $0.proofs.append(proof) } }

  /// Queues a record; `done` is called when it is on disk.
  func keep(_ record: StoredRecord, done: @escaping @Sendable () -> Void) {
    schedule { $0.records.append((record, done)) }
  }

  /// Prunes a feed below `first`, after everything that was queued before.
  func prune(_ author: NodeID, below first: UInt64) {
    schedule { $0.bases.append(StoredBase(author: author, first: first)) }
  }

  private func schedule(_ change: (inout State) -> Void) {
    let mustStart = state.withLock { state in
      change(&state)
      defer { state.isScheduled = true }
      return !state.isScheduled
    }
    if mustStart { queue.async { self.commitWaiting() } }
  }

  /// Runs `body` on the store's queue, after one attempt to write everything that was queued before.
  func afterCommits(_ body: @escaping @Sendable (EntryStore) -> Void) {
    queue.async { body(self.store) }
  }

  /// Runs `body` on the store's queue once everything that was queued before is on disk, and again later until it returns
  /// true.
  func whenWritten(_ body: @escaping @Sendable (EntryStore) -> Bool) {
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
    queue.sync {
      // The caller needs everything on disk, including what is scheduled behind this call.
      commitWaiting()
      return body(store)
    }
  }

  private func commitWaiting() {
    while true {
      let (entries, proofs, bases, notes, records, history) = state.withLock { state in
        if state.entries.isEmpty, state.proofs.isEmpty, state.bases.isEmpty, state.records.isEmpty,
          state.history.isEmpty
        {
          state.isScheduled = false
        }
        // Neither a base nor a change of history may be written before the entries that were queued before it.
        let hasAllEntries = state.entries.count <= Self.batch
        let history = hasAllEntries ? state.history : []
        let bases = hasAllEntries ? state.bases : []
        let entries = Array(state.entries.prefix(Self.batch))
        let notes =
          state.notes.isEmpty ? [] : entries.filter { $0.author == own }.compactMap { state.notes[$0.sequence] }
        return (entries, state.proofs, bases, notes, state.records, history)
      }
      guard !entries.isEmpty || !proofs.isEmpty || !bases.isEmpty || !records.isEmpty || !history.isEmpty else {
        return
      }
      let started = MonotonicTime.nanoseconds
      do {
        try store.append(
          entries.map(\.stored), proofs: proofs.map(\.stored), bases: bases, keys: notes.flatMap(\.keys),
          pieces: notes.flatMap(\.pieces), records: records.map(\.record), history: history)
      } catch {
        instruments.storeFailures.increment()
        let isNew = state.withLock { state in
          defer { state.isFailing = true }
          return !state.isFailing
        }
        if isNew { report(.failed(error.description)) }
        queue.asyncAfter(deadline: .now() + Self.retry) { self.commitWaiting() }
        return
      }
      instruments.commit.recordNanoseconds(MonotonicTime.nanoseconds - started)
      instruments.commitEntries.record(entries.count)
      let (hasRecovered, hasDrained) = state.withLock { state in
        state.entries.removeFirst(entries.count)
        state.proofs.removeFirst(proofs.count)
        state.bases.removeFirst(bases.count)
        state.records.removeFirst(records.count)
        state.history.removeFirst(history.count)
        for entry in entries where entry.author == own { state.notes[entry.sequence] = nil }
        state.byteCount -= entries.reduce(0) { $0 + $1.bytes.count }
        let hasDrained = state.isOverBound && state.byteCount <= Self.maximumBytes / 2
        if hasDrained { state.isOverBound = false }
        defer { state.isFailing = false }
        return (state.isFailing, hasDrained)
      }
      if hasRecovered { report(.recovered) }
      if hasDrained { report(.drained) }
      for entry in entries where entry.author == own { report(.durable(entry.sequence)) }
      for record in records { record.done() }
      if !bases.isEmpty { startPruning(bases) }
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
  /// The entry as it is stored.
  var stored: StoredEntry {
    StoredEntry(author: author, sequence: sequence, bytes: bytes, signature: signature.bytes)
  }

  /// Reads a stored entry. Its id is computed from the bytes, which reveals damage.
  init(stored: StoredEntry, maximumBytes: Int) throws(EntryError) {
    try self.init(bytes: stored.bytes, signature: stored.signature, maximumBytes: maximumBytes)
  }
}

extension FraudProof {
  /// The proof as it is stored.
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
