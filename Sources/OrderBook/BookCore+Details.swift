import Market
import NodeCrypto

/// What few orders have, and the orders of the listed owner.
extension BookCore {
  /// The index of the extra of the order at `index`, which gets one if it has none.
  @inline(__always)
  mutating func ensureExtra(_ index: RecordIndex) -> Int32 {
    let extra = records[index].extra
    if extra >= 0 { return extra }
    var made = vacantExtra
    if made >= 0 {
      vacantExtra = extras[made].details
      extras[made].details = -1
    } else {
      made = extras.append(OrderExtra())
    }
    records[index].extra = made
    return made
  }

  /// Gives back the extra of the order at `index`, which has one.
  @inline(__always)
  mutating func releaseExtra(_ index: RecordIndex) {
    let extra = records[index].extra
    if extras[extra].details >= 0 { detachDetails(index) }
    extras[extra].taken = 0
    calendars.release(&extras[extra].calendar)
    extras[extra].details = vacantExtra
    vacantExtra = extra
    records[index].extra = -1
  }

  /// Keeps what of `order` does not fit its record.
  @inline(never)
  mutating func attachDetails(_ index: RecordIndex, _ order: borrowing Order) {
    if order.body.tier == .interruptible { records[index].flags.insert(.interruptible) }
    switch order.body {
    case .offer(let offer):
      attach(index, OrderDetails(attributes: offer.attributes, outOfRange: outOfRangeOrder(index, order)))
    case .bid(let bid):
      var details = OrderDetails(requirements: bid.requirements, outOfRange: outOfRangeOrder(index, order))
      if bid.gpuClasses.count > 1 {
        details.classes = bid.gpuClasses
        details.leaves = [BlockIndex](repeating: .absent, count: bid.gpuClasses.count)
      }
      attach(index, details)
    }
  }

  private func outOfRangeOrder(_ index: RecordIndex, _ order: borrowing Order) -> Order? {
    records[index].flags.contains(.outOfRange) ? copy order : nil
  }

  private mutating func attach(_ index: RecordIndex, _ new: OrderDetails) {
    let extra = ensureExtra(index)
    if let reused = vacantDetails.popLast() {
      details[Int(reused)] = new
      extras[extra].details = reused
    } else {
      extras[extra].details = Int32(details.count)
      details.append(new)
    }
  }

  /// Forgets the details of the order at `index`; what is taken stays.
  mutating func detachDetails(_ index: RecordIndex) {
    let extra = records[index].extra
    guard extra >= 0, extras[extra].details >= 0 else { return }
    details[Int(extras[extra].details)] = OrderDetails()
    vacantDetails.append(extras[extra].details)
    extras[extra].details = -1
  }

  /// The index of an order's details in `details`, or -1.
  @inline(__always)
  func detailsIndex(_ record: OrderRecord) -> Int {
    record.extra < 0 ? -1 : Int(extras[record.extra].details)
  }

  // MARK: Values

  /// When the order at `index` expires.
  func expiry(_ index: RecordIndex) -> Timestamp {
    outOfRangeOrder(index)?.body.expiry ?? Timestamp(milliseconds: Int64(records[index].expiry))
  }

  /// The priority of the order at `index`.
  func priority(_ index: RecordIndex) -> OrderPriority {
    if let outOfRange = outOfRangeOrder(index) { return outOfRange.priority }
    let record = records[index]
    return OrderPriority(
      time: Timestamp(milliseconds: Int64(record.time)), owner: owners[record.owner], sequence: record.position >> 12,
      index: UInt32(record.position & 0xFFF))
  }

  /// The order at `index`, as it was inserted or amended.
  func order(_ index: RecordIndex) -> Order {
    if let outOfRange = outOfRangeOrder(index) { return outOfRange }
    let record = records[index]
    let detail = detailsIndex(record)
    let window = SlotRange(start: Slot(Int64(record.start)), end: Slot(Int64(record.end)))
    let expiry = Timestamp(milliseconds: Int64(record.expiry))
    let isPostOnly = record.flags.contains(.postOnly)
    let body: OrderBody =
      if record.isBid {
        .bid(
          Bid(
            gpuClasses: classes(record), gpus: record.gpus, durationSlots: Int64(record.slots), window: window,
            price: Price(micros: record.price), minimumGPUs: record.minimumGPUs,
            requirements: detail < 0 ? Requirements() : details[detail].requirements, expiry: expiry,
            timeInForce: record.timeInForce, isPostOnly: isPostOnly, isWhole: record.flags.contains(.whole)))
      } else {
        .offer(
          Offer(
            gpuClass: record.gpuClass, gpus: record.gpus, window: window, price: Price(micros: record.price),
            minimumGPUs: record.minimumGPUs, minimumSlots: Int64(record.slots),
            attributes: detail < 0 ? Attributes() : details[detail].attributes, expiry: expiry,
            timeInForce: record.timeInForce, isPostOnly: isPostOnly))
      }
    return Order(id: orders[index], priority: priority(index), body: body)
  }

  /// The order at `index` and what is taken of it.
  func state(_ index: RecordIndex) -> OrderState {
    let record = records[index]
    let order = order(index)
    let extra = record.extra < 0 ? OrderExtra() : extras[record.extra]
    var calendar: CapacityCalendar?
    if !record.isBid {
      calendar = CapacityCalendar(
        gpus: order.body.gpus, window: order.body.window, used: StepCalendar(steps: calendars.steps(extra.calendar)))
    }
    return OrderState(
      order: order, calendar: calendar, taken: record.isBid ? extra.taken : 0,
      isOpen: record.flags.contains(.open))
  }

  /// The classes that an order names.
  func classes(_ record: OrderRecord) -> GPUClassList {
    guard record.flags.contains(.severalClasses) else { return GPUClassList(record.gpuClass) }
    return details[detailsIndex(record)].classes
  }

  private func outOfRangeOrder(_ index: RecordIndex) -> Order? {
    guard records[index].flags.contains(.outOfRange) else { return nil }
    return details[detailsIndex(records[index])].outOfRange
  }

  // MARK: The listed owner

  mutating func listOwn(_ index: RecordIndex) {
    let position = ownPosition(of: index)
    if records[index].isBid { ownBids.insert(index, at: position) } else { ownOffers.insert(index, at: position) }
    countOwn(records[index], times: 1)
  }

  mutating func unlistOwn(_ index: RecordIndex) {
    let position = ownPosition(of: index)
    if records[index].isBid { ownBids.remove(at: position) } else { ownOffers.remove(at: position) }
    countOwn(records[index], times: -1)
  }

  private mutating func countOwn(_ record: OrderRecord, times: Int64) {
    guard !record.isBid, !record.isImmediate, !record.flags.contains(.interruptible) else { return }
    let window = SlotRange(start: Slot(Int64(record.start)), end: Slot(Int64(record.end)))
    ownFirmOffers[record.gpuClass, default: StepCalendar()].add(times * Int64(record.gpus), window)
  }

  /// Where the order at `index` stands, or belongs, among the listed owner's.
  private func ownPosition(of index: RecordIndex) -> Int {
    let list = records[index].isBid ? ownBids : ownOffers
    let priority = priority(index)
    var low = 0
    var high = list.count
    while low < high {
      let middle = (low + high) / 2
      if self.priority(list[middle]) < priority { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// The orders of `owner` in the book, the earliest first. O(its orders) for the listed owner, O(all) for others.
  func indices(ownedBy owner: NodeID) -> [RecordIndex] {
    guard let index = owners.index(of: owner), ownerCounts[index].present > 0 else { return [] }
    var found: [RecordIndex] = []
    if owner == own {
      found = ownOffers + ownBids
    } else {
      for order in records.indices
      where records[order].owner == index && records[order].flags.contains(.present) {
        found.append(order)
      }
    }
    return found.map { (priority($0), $0) }.sorted { $0.0 < $1.0 }.map(\.1)
  }
}
