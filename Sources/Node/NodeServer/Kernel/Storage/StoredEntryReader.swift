import Dispatch
import Gossip
import NodeCore
import NodeCrypto
import Store
import Synchronization

/// A stored entry with its operations; nil when they do not decode, which the core then reports.
struct ReadEntry: Sendable {
  let entry: SignedEntry
  let operations: [Operation]?
}

/// The result of reading one stored entry.
struct ReadStoredEntry: Sendable {
  /// The author and the sequence under which it is stored.
  let author: NodeID
  let sequence: UInt64
  /// The entry, or why the bytes are not a valid one.
  let content: Result<ReadEntry, EntryFault>
}

/// Reads all entries of a store in order. One thread reads rows; others turn them into entries and decode the
/// operations, a few batches ahead of the caller.
struct StoredEntryReader {
  let store: EntryStore
  let codec: OperationCodec
  let maximumBytes: Int

  /// Bytes of entries in one batch, and the most batches that are read ahead.
  private static let batchByteCount = 256 << 10
  private static let batchesAhead = 8

  /// Entries that are decoded together.
  private final class Batch: Sendable {
    private let stored: [StoredEntry]
    private let read = Mutex<[ReadStoredEntry]>([])
    private let isDone = DispatchSemaphore(value: 0)

    init(_ stored: [StoredEntry]) { self.stored = stored }

    func work(_ reader: StoredEntryReader) {
      let result = stored.map(reader.read)
      read.withLock { $0 = result }
      isDone.signal()
    }

    /// Waits until all of them are decoded.
    func take() -> [ReadStoredEntry] {
      isDone.wait()
      return read.withLock { $0 }
    }
  }

  /// The batches that the reading thread has handed over.
  private final class Line: Sendable {
    private struct State {
      var batches: [Batch] = []
      var result: Result<Void, StoreError>?
    }

    private let state = Mutex(State())
    private let filled = DispatchSemaphore(value: 0)
    private let room = DispatchSemaphore(value: StoredEntryReader.batchesAhead)

    func append(_ batch: Batch) {
      room.wait()
      state.withLock { $0.batches.append(batch) }
      filled.signal()
    }

    func finish(_ result: Result<Void, StoreError>) {
      state.withLock { $0.result = result }
      filled.signal()
    }

    /// The next batch, in the order of the rows; nil after the last one.
    func next() throws(StoreError) -> Batch? {
      filled.wait()
      let (batch, result) = state.withLock { state in
        (state.batches.isEmpty ? nil : state.batches.removeFirst(), state.result)
      }
      room.signal()
      if let batch { return batch }
      try result?.get()
      return nil
    }
  }

  /// Calls `body` with every entry from its feed's base on: feed by feed, each in ascending order.
  func forEach(_ body: (ReadStoredEntry) -> Void) throws(StoreError) {
    let line = Line()
    // Separate threads, because work on the global queues may wait for the very thread that waits here.
    let (rows, work) = (
      DispatchQueue(label: "p2pnode.restore.rows"),
      DispatchQueue(label: "p2pnode.restore.entries", attributes: .concurrent)
    )
    rows.async {
      var (stored, byteCount): ([StoredEntry], Int) = ([], 0)
      func handOver() {
        let batch = Batch(stored)
        line.append(batch)
        work.async { batch.work(self) }
        (stored, byteCount) = ([], 0)
      }
      let result = Result { () throws(StoreError) in
        try store.forEachEntry { entry in
          stored.append(entry)
          byteCount += entry.bytes.count
          if byteCount >= Self.batchByteCount { handOver() }
        }
      }
      if !stored.isEmpty { handOver() }
      line.finish(result)
    }
    while let batch = try line.next() {
      for entry in batch.take() { body(entry) }
    }
  }

  private func read(_ stored: StoredEntry) -> ReadStoredEntry {
    let content = Result { () throws(EntryError) in try SignedEntry(stored: stored, maximumBytes: maximumBytes) }
      .map { ReadEntry(entry: $0, operations: try? codec.operations(of: $0)) }
      .mapError { EntryFault($0.description) }
    return ReadStoredEntry(author: stored.author, sequence: stored.sequence, content: content)
  }
}
