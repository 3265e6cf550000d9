import Market
import NodeCrypto

extension BookCore {
  mutating func insert(_ order: borrowing Order) -> OrderBook.Insertion {
    guard time < order.body.expiry else {
      return orders.slot(of: order.id) == nil ? .expired : .duplicate
    }
    let (slot, isNew) = orders.insert(order.id)
    guard isNew else { return .duplicate }
    if records.count == slot { addSlot() }
    var record = OrderRecord.of(order, owner: acquireOwner(order.priority.owner))
    // The list of changed orders names slots, whoever has them.
    enter(slot, &record, old: records[slot].flags.intersection(.listed))
    if record.flags.contains(.detailed) { attachDetails(slot, order) }
    if let own, order.priority.owner == own { listOwn(slot) }
    if record.flags.contains(.open), !record.isImmediate { enterLadders(slot, record) }
    return .inserted
  }

  /// Replaces the terms and the priority of an order; what is taken stays.
  mutating func amend(_ order: borrowing Order) -> OrderBook.Amendment {
    guard let slot = orders.slot(of: order.id) else { return .unknown }
    guard (order.side == .bid) == records[slot].isBid else { return .otherSide }
    guard time < order.body.expiry else {
      remove(slot)
      return .expired
    }
    willChange(slot)
    leave(slot)
    let old = records[slot]
    detachDetails(slot)
    var record = OrderRecord.of(order, owner: acquireOwner(order.priority.owner))
    releaseOwner(old.owner)
    record.extra = old.extra
    enter(slot, &record, old: old.flags.intersection([.hashed, .listed]))
    if record.flags.contains(.detailed) { attachDetails(slot, order) }
    if let own, order.priority.owner == own { listOwn(slot) }
    refreshOpen(slot)
    return .amended
  }

  /// Takes the order named `id` out of the book.
  ///
  /// - Returns: whether it was in.
  mutating func remove(_ id: OrderID) -> Bool {
    guard let slot = orders.slot(of: id) else { return false }
    remove(slot)
    return true
  }

  /// Takes the order in `slot` out of the book.
  mutating func remove(_ slot: Int32) {
    orders.remove(slot)
    leave(slot)
    let flags = records[slot].flags
    records[slot].flags = flags.subtracting([.present, .open, .waiting])
    if flags.contains(.hashed) {
      // Its elements are in the hash: what they are made of stays until they have been taken out.
      digestState.departed.append(slot)
    } else {
      vacate(slot)
    }
  }

  /// Takes all orders of `owner` out of the book and gives their ids, the earliest first.
  mutating func removeAll(ownedBy owner: NodeID) -> [OrderID] {
    slots(ownedBy: owner).map { slot in
      let id = orders[slot]
      remove(slot)
      return id
    }
  }

  /// Gives back what the order in `slot`, which is not in the book, still holds.
  @inline(__always)
  mutating func vacate(_ slot: Int32) {
    if records[slot].extra >= 0 { releaseExtra(slot) }
    releaseOwner(records[slot].owner)
    orders.vacate(slot)
  }

  /// Takes `gpus` GPUs from an order or, where negative, puts them back.
  mutating func take(_ id: OrderID, gpus: Int64, slots: SlotRange) -> Bool {
    guard let slot = orders.slot(of: id) else { return false }
    willChange(slot)
    let extra = ensureExtra(slot)
    if records[slot].isBid {
      extras[extra].taken &+= gpus
    } else {
      calendars.add(gpus, slots, to: &extras[extra].calendar)
    }
    refreshOpen(slot)
    // What came free again may be found by a search; a bid of which less is left may take a smaller piece.
    if records[slot].leaf >= 0, gpus < 0 || records[slot].isBid { widenHints(slot) }
    return true
  }

  /// Moves the time forward. The caller has to ``removeExpired(_:)`` next.
  ///
  /// - Returns: the slots of the orders that have expired by then, by expiry, then priority.
  mutating func advance(to time: Timestamp) -> [Int32] {
    self.time = time
    var slots: [Int32] = []
    let limit = max(0, min(time, OrderRecord.maximumTime))
    wheel.advance(to: UInt64(limit), records: records, expired: &slots)
    for slot in slots { records[slot].flags.remove(.waiting) }
    for slot in outOfRange where expiry(slot) <= time { slots.append(slot) }
    slots.sort { expires($0, before: $1) }
    return slots
  }

  /// - Returns: the ids of the orders.
  mutating func removeExpired(_ slots: [Int32]) -> [OrderID] {
    let expired = slots.map { orders[$0] }
    for slot in slots { remove(slot) }
    return expired
  }

  /// Moves the time back. A wheel turns only forward, so it is filled again.
  mutating func rewind(to time: Timestamp) {
    self.time = time
    wheel = ExpiryWheel()
    for slot in 0..<records.count {
      wheel.addSlot()
      let record = records[slot]
      if record.flags.isSuperset(of: [.present, .waiting]) { wheel.insert(slot, expiry: record.expiry) }
    }
  }

  /// Whether an order expires before another, or at the same time and has the better priority.
  private func expires(_ left: Int32, before right: Int32) -> Bool {
    let (one, other) = (records[left], records[right])
    if one.flags.union(other.flags).contains(.outOfRange) {
      return (expiry(left), priority(left)) < (expiry(right), priority(right))
    }
    return one.expiry != other.expiry ? one.expiry < other.expiry : precedes(left, right)
  }

  // MARK: Parts

  /// Puts an order whose record is `record` into `slot`, wherever it is looked for but on the ladders.
  ///
  /// - Parameter old: what stays true of the slot.
  @inline(__always)
  private mutating func enter(_ slot: Int32, _ record: inout OrderRecord, old: OrderRecord.Flags) {
    var flags = record.flags.union(old)
    if !flags.contains(.listed), !digestState.willLook(at: slot) { append(slot) }
    flags.insert(.listed)
    if flags.contains(.outOfRange) {
      outOfRange.append(slot)
    } else {
      wheel.insert(slot, expiry: record.expiry)
      flags.insert(.waiting)
    }
    if record.isOpenWhole { flags.insert(.open) }
    record.flags = flags
    records[slot] = record
  }

  /// The inverse of `enter`, and takes the order off the ladders. Leaves the record's flags as they are.
  @inline(__always)
  private mutating func leave(_ slot: Int32) {
    let record = records[slot]
    if record.leaf >= 0 { leaveLadders(slot, record) }
    if record.flags.contains(.waiting) {
      wheel.remove(slot)
    } else if record.flags.contains(.outOfRange) {
      outOfRange.removeAll { $0 == slot }
    }
    ownerCounts[record.owner].present -= 1
    if let own, owners[record.owner] == own { unlistOwn(slot) }
  }

  /// Brings the order in `slot` on its ladders, or off, as what is left of it demands.
  @inline(__always)
  private mutating func refreshOpen(_ slot: Int32) {
    let isOpen = hasSomethingLeft(slot)
    let flags = isOpen ? records[slot].flags.union(.open) : records[slot].flags.subtracting(.open)
    records[slot].flags = flags
    let isResting = records[slot].leaf >= 0
    let rests = isOpen && flags.isDisjoint(with: [.immediateOrCancel, .fillOrKill])
    if rests, !isResting { enterLadders(slot, records[slot]) }
    if !rests, isResting { leaveLadders(slot, records[slot]) }
  }

  /// Whether something is left to trade: of a bid at least one GPU, of an offer its smallest piece.
  @inline(__always)
  func hasSomethingLeft(_ slot: Int32) -> Bool {
    let record = records[slot]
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
    guard let slot = orders.slot(of: id) else { return false }
    let record = records[slot]
    return record.isBid && record.flags.contains(.open) && remaining(record) < record.minimumGPUs
  }

  private mutating func addSlot() {
    _ = records.append(OrderRecord())
    wheel.addSlot()
  }

  /// The slot of an owner, who has one order more.
  private mutating func acquireOwner(_ owner: NodeID) -> Int32 {
    let (slot, isNew) = owners.insert(owner)
    if ownerCounts.count == slot { _ = ownerCounts.append(OwnerCount()) }
    let count = isNew ? OwnerCount() : ownerCounts[slot]
    ownerCounts[slot] = OwnerCount(held: count.held + 1, present: count.present + 1)
    return slot
  }

  /// Forgets an order that has left the book, and its owner when it was the last.
  private mutating func releaseOwner(_ slot: Int32) {
    ownerCounts[slot].held -= 1
    guard ownerCounts[slot].held == 0 else { return }
    owners.remove(slot)
    owners.vacate(slot)
  }
}
