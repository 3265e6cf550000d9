import DequeModule
import NodeCrypto

/// The operations of entries that were checked and are not applied yet, because an earlier entry of the feed is
/// missing. So they need not be read again. If there are too many, the oldest are forgotten.
struct CheckedOperations: Sendable {
  /// The most entries of which operations are kept.
  static let maximumEntries = 64

  private var operations: [EntryID: [Operation]] = [:]
  /// The entries, oldest first; may contain some that have been taken out.
  private var arrivals: Deque<EntryID> = []

  /// Keeps the operations of an entry. O(1).
  mutating func keep(_ read: [Operation], of entry: EntryID) {
    operations[entry] = read
    arrivals.append(entry)
    if arrivals.count > Self.maximumEntries { operations[arrivals.removeFirst()] = nil }
  }

  /// Takes the operations of an entry out; nil when they are not kept. O(1).
  mutating func take(of entry: EntryID) -> [Operation]? { operations.removeValue(forKey: entry) }
}
