import Market
import NodeCrypto

/// What an author's state keeps of a live order, which may have left the book.
struct LiveOrder: Sendable {
  var expiry: Timestamp
  /// The order's GPUs, including those that are taken.
  var gpus: Int32
  let side: Side
  let timeInForce: TimeInForce
  let position: FeedPosition
  var taken = Taken()
  /// Whether it has had terms that only a later version understands. What is taken of it is then not known either.
  var hasUnknownTerms = false
}

/// Live orders by their ids. There are as many of them as in the book, so each takes as few bytes as possible.
///
/// An order is a record of 64 bytes in an array. A dictionary finds it by 32 bits of its id; orders that share them are
/// linked in a chain. What is taken is kept apart, since of most orders nothing is. Finding, adding and removing are
/// O(1): an id is the hash of a position in the feed, so an author would have to skip billions of positions for each
/// order that is to join one long chain.
struct LiveOrders: Sendable {
  /// The index of an order's record. After the order is removed, another one may get it.
  typealias Slot = Int32

  private struct Record: Sendable {
    let id: OrderID
    var expiry: Timestamp
    let sequence: UInt64
    let index: UInt32
    var gpus: Int32
    /// The next order in the chain; -1 at its end.
    var next: Slot
    let side: Side
    let timeInForce: TimeInForce
    var hasUnknownTerms: Bool
    var isPresent = true
  }

  /// The first of each chain. For look-up only.
  private var chains: [UInt32: Slot] = [:]
  private var records: ContiguousArray<Record> = []
  private var vacant: [Slot] = []
  /// What is taken, of the orders of which something is. For look-up only.
  private var taken: [OrderID: Taken] = [:]

  /// The number of orders.
  var count: Int { records.count - vacant.count }

  private static func chain(of id: OrderID) -> UInt32 { UInt32(truncatingIfNeeded: id.word0) }

  private func find(_ id: OrderID) -> Slot? {
    var slot = chains[Self.chain(of: id)] ?? -1
    while slot >= 0 {
      if records[Int(slot)].id == id { return slot }
      slot = records[Int(slot)].next
    }
    return nil
  }

  /// Whether there is an order with this id.
  func contains(_ id: OrderID) -> Bool { find(id) != nil }

  subscript(id: OrderID) -> LiveOrder? {
    find(id).map { slot in
      let record = records[Int(slot)]
      return LiveOrder(
        expiry: record.expiry, gpus: record.gpus, side: record.side, timeInForce: record.timeInForce,
        position: FeedPosition(sequence: record.sequence, index: record.index), taken: taken[id] ?? Taken(),
        hasUnknownTerms: record.hasUnknownTerms)
    }
  }

  /// Adds an order that is not there yet.
  mutating func insert(_ order: LiveOrder, as id: OrderID) -> Slot {
    let record = Record(
      id: id, expiry: order.expiry, sequence: order.position.sequence, index: order.position.index, gpus: order.gpus,
      next: chains[Self.chain(of: id)] ?? -1, side: order.side, timeInForce: order.timeInForce,
      hasUnknownTerms: order.hasUnknownTerms)
    let slot: Slot
    if let free = vacant.popLast() {
      slot = free
      records[Int(slot)] = record
    } else {
      slot = Slot(records.count)
      records.append(record)
    }
    chains[Self.chain(of: id)] = slot
    if !order.taken.isNothing { taken[id] = order.taken }
    return slot
  }

  /// Removes an order. Returns its GPUs; nil if there is no such order.
  mutating func remove(_ id: OrderID) -> Int32? {
    guard let slot = find(id) else { return nil }
    remove(slot)
    return records[Int(slot)].gpus
  }

  private mutating func remove(_ slot: Slot) {
    let (id, next) = (records[Int(slot)].id, records[Int(slot)].next)
    let chain = Self.chain(of: id)
    if chains[chain] == slot {
      chains[chain] = next >= 0 ? next : nil
    } else if var before = chains[chain] {
      while records[Int(before)].next != slot { before = records[Int(before)].next }
      records[Int(before)].next = next
    }
    records[Int(slot)].isPresent = false
    vacant.append(slot)
    taken[id] = nil
  }

  /// Whether there is an order at `slot` that expires at `expiry`.
  func holds(_ slot: Slot, expiringAt expiry: Timestamp) -> Bool {
    records[Int(slot)].isPresent && records[Int(slot)].expiry == expiry
  }

  /// Removes the order at `slot` if it expires at `expiry`. Returns its GPUs if it was removed.
  mutating func remove(_ slot: Slot, expiringAt expiry: Timestamp) -> Int32? {
    guard holds(slot, expiringAt: expiry) else { return nil }
    remove(slot)
    return records[Int(slot)].gpus
  }

  /// Changes an order's GPUs and its expiry. Returns its slot and what it had before; nil if there is no such order.
  mutating func amend(_ id: OrderID, to body: OrderBody) -> (slot: Slot, gpus: Int32, expiry: Timestamp)? {
    guard let slot = find(id) else { return nil }
    let old = (slot, records[Int(slot)].gpus, records[Int(slot)].expiry)
    records[Int(slot)].gpus = body.gpus
    records[Int(slot)].expiry = body.expiry
    if body.hasUnknownTerms { records[Int(slot)].hasUnknownTerms = true }
    return old
  }

  /// Takes GPUs from an order, or puts them back if `gpus` is negative. Has no effect if there is no such order.
  mutating func take(_ id: OrderID, gpus: Int64, slots: SlotRange) {
    guard let slot = find(id) else { return }
    var sum = taken[id] ?? Taken()
    sum.add(gpus, in: records[Int(slot)].side == .offer ? slots : nil)
    taken[id] = sum.isNothing ? nil : sum
  }

  /// The slots of all orders, with the orders' expiries.
  var expiries: [(slot: Slot, expiry: Timestamp)] {
    records.indices.compactMap { records[$0].isPresent ? (Slot($0), records[$0].expiry) : nil }
  }

  /// The ids, in any order.
  var ids: [OrderID] { records.filter(\.isPresent).map(\.id) }

  /// The orders, ascending by position. O(n log n).
  var byPosition: [(id: OrderID, order: LiveOrder)] {
    ids.compactMap { id in self[id].map { (id, $0) } }.sorted { $0.order.position < $1.order.position }
  }
}
