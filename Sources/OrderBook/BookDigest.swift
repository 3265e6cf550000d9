import NodeCrypto

/// Keeps the book's ``SetHash`` up to date with little work: a change only lists the order, and what differs is hashed
/// when the digest is asked for.
struct DigestState: Sendable {
  var hash = SetHash()
  /// Slots of orders whose elements may have to change, each once, and slots that have become vacant since.
  var listed: [RecordIndex] = []
  /// Whether so many have changed that all slots are looked through as well, which takes no memory.
  var listsAll = false
  /// How many slots have been looked through; what changes in one of these again is listed.
  var looked: Int32 = 0
  /// Orders that left the book while their elements were in the hash.
  var departed: [RecordIndex] = []
  /// By index, of listed orders in the hash: what their elements are made of. For look-up only.
  var hashed: [RecordIndex: HashedOrder] = [:]

  /// How many orders' elements may have to change, at most.
  func backlog(of slots: Int) -> Int { listsAll ? slots : listed.count + departed.count }

  /// Whether the hash is the book's.
  var isUpToDate: Bool { listed.isEmpty && departed.isEmpty && !listsAll }

  /// Whether `index` is looked at without being listed.
  @inline(__always)
  func willLook(at index: RecordIndex) -> Bool { listsAll && index.rawValue >= looked }
}

/// What an order's elements in the hash are made of.
struct HashedOrder: Sendable {
  var content: Digest
  var taken: Int64
  var steps: [CalendarStep]
}

extension BookCore {
  /// Notes that the elements of the order at `index` may have to change.
  @inline(__always)
  mutating func list(_ index: RecordIndex) {
    guard !records[index].flags.contains(.listed) else { return }
    records[index].flags.insert(.listed)
    if !digestState.willLook(at: index) { append(index) }
  }

  /// Puts an index on the list of changed orders.
  @inline(never)
  mutating func append(_ index: RecordIndex) {
    digestState.listed.append(index)
    if digestState.listed.count > 1024 + Int(records.count) / 8 {
      digestState.listed = []
      digestState.listsAll = true
      digestState.looked = 0
    }
  }

  /// Keeps what the elements of the order at `index` are made of, before it changes for the first time.
  @inline(__always)
  mutating func willChange(_ index: RecordIndex) {
    if records[index].flags.contains(.hashed), !records[index].flags.contains(.listed) {
      digestState.hashed[index] = hashedOrder(index)
    }
    list(index)
  }

  mutating func digest() -> Digest {
    advanceDigest(by: .max)
    return digestState.hash.digest
  }

  /// Brings the hash up to date as far as that takes the elements of `limit` orders; whether it is now.
  @discardableResult
  mutating func advanceDigest(by limit: Int) -> Bool {
    var left = limit
    // First, so that an index that is listed as well is vacant when it is its turn.
    while left > 0, let index = digestState.departed.popLast() {
      let old = digestState.hashed.removeValue(forKey: index) ?? hashedOrder(index)
      Self.remove(old, of: orders[index], from: &digestState.hash)
      records[index].flags.remove([.hashed, .listed])
      vacate(index)
      left -= 1
    }
    while left > 0, digestState.listsAll {
      if digestState.looked < records.count {
        if fold(RecordIndex(digestState.looked)) { left -= 1 }
        digestState.looked += 1
      } else {
        digestState.listsAll = false
        digestState.looked = 0
      }
    }
    while left > 0, let index = digestState.listed.popLast() {
      if fold(index) { left -= 1 }
    }
    guard digestState.isUpToDate else { return false }
    digestState.listed = []
    digestState.departed = []
    digestState.hashed = [:]
    return true
  }

  /// Brings the elements of the order at `index`, if it is listed, up to date; whether it was.
  private mutating func fold(_ index: RecordIndex) -> Bool {
    guard records[index].flags.contains(.listed) else { return false }
    records[index].flags.remove(.listed)
    guard records[index].flags.contains(.present) else { return false }
    let old = digestState.hashed.removeValue(forKey: index)
    let new = hashedOrder(index)
    Self.update(&digestState.hash, orders[index], from: old, to: new)
    records[index].flags.insert(.hashed)
    return true
  }

  func digestFromScratch() -> Digest {
    var hash = SetHash()
    for index in records.indices where records[index].flags.contains(.present) {
      Self.update(&hash, orders[index], from: nil, to: hashedOrder(index))
    }
    return hash.digest
  }

  private func hashedOrder(_ index: RecordIndex) -> HashedOrder {
    let extra = records[index].extra < 0 ? OrderExtra() : extras[records[index].extra]
    return HashedOrder(
      content: Blake2b.hash(order(index).canonicalBytes), taken: records[index].isBid ? extra.taken : 0,
      steps: calendars.steps(extra.calendar))
  }

  private static func remove(_ old: HashedOrder, of id: OrderID, from hash: inout SetHash) {
    hash.remove(DigestElement.order(id, old.content))
    if old.taken != 0 { hash.remove(DigestElement.taken(id, old.taken)) }
    for change in old.changes { hash.remove(DigestElement.change(id, change)) }
  }

  /// Replaces the elements of an order, those that differ.
  private static func update(_ hash: inout SetHash, _ id: OrderID, from old: HashedOrder?, to new: HashedOrder) {
    if old?.content != new.content {
      if let old { hash.remove(DigestElement.order(id, old.content)) }
      hash.add(DigestElement.order(id, new.content))
    }
    let taken = old?.taken ?? 0
    if taken != new.taken {
      if taken != 0 { hash.remove(DigestElement.taken(id, taken)) }
      if new.taken != 0 { hash.add(DigestElement.taken(id, new.taken)) }
    }
    var before = (old?.changes ?? [])[...]
    var after = new.changes[...]
    while let first = [before.first?.start, after.first?.start].compactMap({ $0 }).min() {
      let was = before.first?.start == first ? before.removeFirst() : nil
      let now = after.first?.start == first ? after.removeFirst() : nil
      if was == now { continue }
      if let was { hash.remove(DigestElement.change(id, was)) }
      if let now { hash.add(DigestElement.change(id, now)) }
    }
  }
}

extension HashedOrder {
  /// The slots at which the number of used GPUs changes, with the difference.
  fileprivate var changes: [CalendarStep] {
    var used: Int64 = 0
    return steps.map { step in
      defer { used = step.used }
      return CalendarStep(start: step.start, used: step.used &- used)
    }
  }
}

/// The bytes of the digest's elements.
private enum DigestElement {
  static func order(_ id: OrderID, _ content: Digest) -> [UInt8] {
    var bytes = begin(0, id)
    content.append(to: &bytes)
    return bytes
  }

  static func taken(_ id: OrderID, _ taken: Int64) -> [UInt8] {
    var bytes = begin(1, id)
    bytes.appendBigEndian(taken)
    return bytes
  }

  static func change(_ id: OrderID, _ change: CalendarStep) -> [UInt8] {
    var bytes = begin(2, id)
    bytes.appendBigEndian(change.start)
    bytes.appendBigEndian(change.used)
    return bytes
  }

  private static func begin(_ kind: UInt8, _ id: OrderID) -> [UInt8] {
    var bytes = Array("p2pnode/book/v1".utf8)
    bytes.append(kind)
    id.append(to: &bytes)
    return bytes
  }
}
