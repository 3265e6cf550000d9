import Gossip
import NodeCrypto
import Store

/// What is stored of orders beside one of our entries, in its transaction.
struct OrderNotes {
  /// The idempotency keys under which clients have placed them.
  var keys: [StoredKey] = []
  /// Bids of which the owner has said whether their pieces may lie apart.
  var pieces: [StoredPieces] = []
}

/// Entries on their way from the core to the disk, with what is noted of the orders in them.
struct EntryBatch {
  private var entries: [SignedEntry] = []
  /// The notes of own entries, by the entries' sequences.
  private var notes: [UInt64: OrderNotes] = [:]
  /// The changes of history that follow the entries.
  private var history: [StoredHistory] = []
  /// The bids of the next own entry of which something is noted.
  private var pieces: [StoredPieces] = []
  /// The orders of the next own entry that clients place under a key.
  private var keyedOrders: [(key: IdempotencyKey, order: OrderID)] = []
  /// The labels of the orders in the next own entry.
  private var labels: [StoredHistory] = []
  /// Whether these entries, and those that the writer holds, are to be written at once.
  var isDue: Bool = false

  /// Notes that the next own entry places an order with a label.
  mutating func note(_ label: OrderLabel, of order: OrderID) { labels.append(.label(label, of: order)) }

  /// Notes that the next own entry places `order` under a client's key.
  mutating func place(_ order: OrderID, under key: IdempotencyKey) { keyedOrders.append((key, order)) }

  /// Notes that the next own entry places or amends a bid whose pieces may lie apart, or no longer may.
  mutating func note(_ bid: StoredPieces) { pieces.append(bid) }

  /// Adds an entry; one of ours gets what was noted before.
  mutating func append(_ entry: SignedEntry, isOwn: Bool) {
    entries.append(entry)
    if isOwn { history += exchange(&labels, with: []) }
    guard isOwn, !(keyedOrders.isEmpty && pieces.isEmpty) else { return }
    let keys = keyedOrders.map {
      StoredKey(key: $0.key.digest, request: $0.key.request, order: $0.order, time: entry.time)
    }
    notes[entry.sequence] = OrderNotes(keys: keys, pieces: pieces)
    (keyedOrders, pieces) = ([], [])
  }

  /// Adds changes of history. They share the entries' commit, so a trade costs no further sync.
  mutating func append(_ changes: [StoredHistory]) { history += changes }

  /// Hands all entries to the disk together.
  mutating func write(to writer: StoreWriter) {
    writer.keep(entries, notes: notes, history: history, isDue: exchange(&isDue, with: false))
    history = []
    entries.removeAll(keepingCapacity: true)
    notes = [:]
  }
}
