import Market
import NodeCrypto

extension BookCore {
  mutating func insert(_ order: borrowing Order) -> OrderBook.Insertion {
    guard time < order.body.expiry else {
      return orders.index(of: order.id) == nil ? .expired : .duplicate
    }
    let (index, isNew) = orders.insert(order.id)
    guard isNew else { return .duplicate }
    if records.count == index.rawValue { addRecord() }
    var record = OrderRecord.of(order, owner: acquireOwner(order.priority.owner))
    // The list of changed orders names slots, whoever has them.
    enter(index, &record, old: records[index].flags.intersection(.listed))
    if record.flags.contains(.detailed) { attachDetails(index, order) }
    if let own, order.priority.owner == own { listOwn(index) }
    if record.flags.contains(.open), !record.isImmediate { enterLadders(index, record) }
    return .inserted
  }

  /// Replaces the terms and the priority of an order; what is taken stays.
  mutating func amend(_ order: borrowing Order) -> OrderBook.Amendment {
    guard let index = orders.index(of: order.id) else { return .unknown }
    guard (order.side == .bid) == records[index].isBid else { return .otherSide }
    guard time < order.body.expiry else {
      remove(index)
      return .expired
    }
    willChange(index)
    leave(index)
    let old = records[index]
    detachDetails(index)
    var record = OrderRecord.of(order, owner: acquireOwner(order.priority.owner))
    releaseOwner(old.owner)
    record.extra = old.extra
    enter(index, &record, old: old.flags.intersection([.hashed, .listed]))
    if record.flags.contains(.detailed) { attachDetails(index, order) }
    if let own, order.priority.owner == own { listOwn(index) }
    refreshOpen(index)
    return .amended
  }

  /// Takes the order named `id` out of the book.
  ///
  /// - Returns: whether it was in.
  mutating func remove(_ id: OrderID) -> Bool {
    guard let index = orders.index(of: id) else { return false }
    remove(index)
    return true
  }

  /// Takes the order at `index` out of the book.
  mutating func remove(_ index: RecordIndex) {
    orders.remove(index)
    leave(index)
    let flags = records[index].flags
    records[index].flags = flags.subtracting([.present, .open, .waiting])
    if flags.contains(.hashed) {
      // Its elements are in the hash: what they are made of stays until they have been taken out.
      digestState.departed.append(index)
    } else {
      vacate(index)
    }
  }

  /// Takes all orders of `owner` out of the book and gives their ids, the earliest first.
  mutating func removeAll(ownedBy owner: NodeID) -> [OrderID] {
    indices(ownedBy: owner).map { index in
      let id = orders[index]
      remove(index)
      return id
    }
  }

  /// Gives back what the order at `index`, which is not in the book, still holds.
  @inline(__always)
  mutating func vacate(_ index: RecordIndex) {
    if records[index].extra >= 0 { releaseExtra(index) }
    releaseOwner(records[index].owner)
    orders.vacate(index)
  }

  /// Takes `gpus` GPUs from an order or, where negative, puts them back.
  mutating func take(_ id: OrderID, gpus: Int64, slots: SlotRange) -> Bool {
    guard let index = orders.index(of: id) else { return false }
    willChange(index)
    let extra = ensureExtra(index)
    if records[index].isBid {
      extras[extra].taken &+= gpus
    } else {
      calendars.add(gpus, slots, to: &extras[extra].calendar)
    }
    refreshOpen(index)
    // What came free again may be found by a search; a bid of which less is left may take a smaller piece.
    if records[index].leaf.isPresent, gpus < 0 || records[index].isBid { widenHints(index) }
    return true
  }

  /// Moves the time forward. The caller has to ``removeExpired(_:)`` next.
  ///
  /// - Returns: the due of the orders that have expired by then, by expiry, then priority.
  mutating func advance(to time: Timestamp) -> [RecordIndex] {
    self.time = time
    var due: [RecordIndex] = []
    let limit = max(0, min(time, OrderRecord.maximumTime))
    wheel.advance(to: UInt64(limit), records: records, expired: &due)
    for index in due { records[index].flags.remove(.waiting) }
    for index in outOfRange where expiry(index) <= time { due.append(index) }
    due.sort { expires($0, before: $1) }
    return due
  }

  /// - Returns: the ids of the orders.
  mutating func removeExpired(_ due: [RecordIndex]) -> [OrderID] {
    let expired = due.map { orders[$0] }
    for index in due { remove(index) }
    return expired
  }

  /// Moves the time back. A wheel turns only forward, so it is filled again.
  mutating func rewind(to time: Timestamp) {
    self.time = time
    wheel = ExpiryWheel()
    for index in records.indices {
      wheel.addRecord()
      let record = records[index]
      if record.flags.isSuperset(of: [.present, .waiting]) { wheel.insert(index, expiry: record.expiry) }
    }
  }

  /// Whether an order expires before another, or at the same time and has the better priority.
  private func expires(_ left: RecordIndex, before right: RecordIndex) -> Bool {
    let (one, other) = (records[left], records[right])
    if one.flags.union(other.flags).contains(.outOfRange) {
      return (expiry(left), priority(left)) < (expiry(right), priority(right))
    }
    return one.expiry != other.expiry ? one.expiry < other.expiry : precedes(left, right)
  }

  // MARK: Parts

  /// Puts an order whose record is `record` at `index`, wherever it is looked for but on the ladders.
  ///
  /// - Parameter old: what stays true of the index.
  @inline(__always)
  private mutating func enter(_ index: RecordIndex, _ record: inout OrderRecord, old: OrderRecord.Flags) {
    var flags = record.flags.union(old)
    if !flags.contains(.listed), !digestState.willLook(at: index) { append(index) }
    flags.insert(.listed)
    if flags.contains(.outOfRange) {
      outOfRange.append(index)
    } else {
      wheel.insert(index, expiry: record.expiry)
      flags.insert(.waiting)
    }
    if record.isOpenWhole { flags.insert(.open) }
    record.flags = flags
    records[index] = record
  }

  /// The inverse of `enter`, and takes the order off the ladders. Leaves the record's flags as they are.
  @inline(__always)
  private mutating func leave(_ index: RecordIndex) {
    let record = records[index]
    if record.leaf.isPresent { leaveLadders(index, record) }
    if record.flags.contains(.waiting) {
      wheel.remove(index)
    } else if record.flags.contains(.outOfRange) {
      outOfRange.removeAll { $0 == index }
    }
    ownerCounts[record.owner].present -= 1
    if let own, owners[record.owner] == own { unlistOwn(index) }
  }

  /// Brings the order at `index` on its ladders, or off, as what is left of it demands.
  @inline(__always)
  private mutating func refreshOpen(_ index: RecordIndex) {
    let isOpen = hasSomethingLeft(index)
    let flags = isOpen ? records[index].flags.union(.open) : records[index].flags.subtracting(.open)
    records[index].flags = flags
    let isResting = records[index].leaf.isPresent
    let rests = isOpen && flags.isDisjoint(with: [.immediateOrCancel, .fillOrKill])
    if rests, !isResting { enterLadders(index, records[index]) }
    if !rests, isResting { leaveLadders(index, records[index]) }
  }

  /// Whether something is left to trade: of a bid at least one GPU, of an offer its smallest piece.
  @inline(__always)
  func hasSomethingLeft(_ index: RecordIndex) -> Bool {
    let record = records[index]
    guard record.extra >= 0, !record.flags.contains(.outOfRange) else { return record.isOpenWhole }
    if record.isBid { return remaining(record) > 0 }
    guard record.isOpenWhole, extras[record.extra].calendar.count > 0 else { return record.isOpenWhole }
    return calendars.withSteps(of: extras[record.extra].calendar) { steps in
      steps.earliestStart(
        atMostUsed: Int64(record.gpus - record.minimumGPUs), length: Int64(record.slots), start: Int64(record.start),
        end: Int64(record.end)) != nil
    }
  }

  /// Of a bid the GPUs not yet taken, from 0 to its GPUs.
  @inline(__always)
  func remaining(_ record: OrderRecord) -> Int32 {
    record.extra < 0 ? max(0, record.gpus) : record.gpus.left(whenUsed: extras[record.extra].taken)
  }

  /// Whether less is left of an open bid than the fewest GPUs that it takes in one trade.
  func wantsRemainder(_ id: OrderID) -> Bool {
    guard let index = orders.index(of: id) else { return false }
    let record = records[index]
    return record.isBid && record.flags.contains(.open) && remaining(record) < record.minimumGPUs
  }

  private mutating func addRecord() {
    _ = records.append(OrderRecord())
    wheel.addRecord()
  }

  /// The index of an owner, who has one order more.
  private mutating func acquireOwner(_ owner: NodeID) -> OwnerIndex {
    let (index, isNew) = owners.insert(owner)
    if ownerCounts.count == index.rawValue { _ = ownerCounts.append(OwnerCount()) }
    let count = isNew ? OwnerCount() : ownerCounts[index]
    ownerCounts[index] = OwnerCount(held: count.held + 1, present: count.present + 1)
    return index
  }

  /// Forgets an order that has left the book, and its owner when it was the last.
  private mutating func releaseOwner(_ index: OwnerIndex) {
    ownerCounts[index].held -= 1
    guard ownerCounts[index].held == 0 else { return }
    owners.remove(index)
    owners.vacate(index)
  }
}
