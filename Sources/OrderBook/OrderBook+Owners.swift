import Market
import NodeCrypto

/// The book with a view to the owners of its orders: what there is without those from whom nobody takes now, and what one
/// owner has on offer.
extension OrderBook {
  /// The resting orders of a class and side that expire after `time`, taken together. Those of `owners` are only counted.
  ///
  /// Offers add up only where their windows overlap, because a machine that is on sale every night has an offer for each.
  ///
  /// - Parameter slot: the first slot that counts: an offer has as many GPUs as in the slot from there on that has most.
  /// - Complexity: O(resting orders x (steps + log resting orders)).
  public func total(
    gpuClass: GPUClassIndex, side: Side, expiringAfter time: Timestamp, from slot: Slot, without owners: Set<NodeID>
  ) -> LadderTotal {
    read { core in
      let leftOut = core.indices(of: owners)
      var total = LadderTotal()
      var offered = OverlappingWindows()
      core.forEachResting(gpuClass, isBid: side == .bid) { order in
        guard core.expires(order, after: time) else { return true }
        let record = core.records[order]
        guard !leftOut.contains(record.owner) else {
          total.leftOut += 1
          return true
        }
        guard !record.flags.contains(.interruptible) else {
          total.bestInterruptible = total.bestInterruptible ?? Price(micros: record.price)
          return true
        }
        if total.orders == 0 { total.best = Price(micros: record.price) }
        total.orders += 1
        if record.isBid {
          total.gpus += Int64(core.remaining(record))
        } else {
          let gpus = core.mostFree(record, from: slot.index)
          offered.add(gpus: Int64(gpus), from: Int64(record.start), to: Int64(record.end))
        }
        return true
      }
      total.gpus += offered.peak
      return total
    }
  }

  /// The best price of a class and side among firm orders that expire after `time` and whose owners `isHeard` accepts; nil
  /// when there is none.
  ///
  /// - Complexity: O(orders before it).
  public func bestPrice(
    gpuClass: GPUClassIndex, side: Side, expiringAfter time: Timestamp, where isHeard: (NodeID) -> Bool
  ) -> Price? {
    read { core in
      var best: Price?
      core.forEachResting(gpuClass, isBid: side == .bid) { order in
        let record = core.records[order]
        guard !record.flags.contains(.interruptible) else { return true }
        if core.expires(order, after: time), isHeard(core.owners[record.owner]) { best = Price(micros: record.price) }
        return best == nil
      }
      return best
    }
  }

  /// The ids of the first `limit` resting orders of a class and side that expire after `time`, in price-time priority,
  /// without those of `owners`.
  ///
  /// - Parameter slots: leaves out the orders whose windows share no slot with these.
  /// - Complexity: O(orders before the last of them).
  public func restingOrders(
    gpuClass: GPUClassIndex, side: Side, expiringAfter time: Timestamp, limit: Int, without owners: Set<NodeID>,
    during slots: SlotRange? = nil
  ) -> [OrderID] {
    read { core in
      let skipped = core.indices(of: owners)
      var found: [OrderID] = []
      guard limit > 0 else { return found }
      core.forEachResting(gpuClass, isBid: side == .bid) { order in
        let record = core.records[order]
        guard core.expires(order, after: time), !skipped.contains(record.owner) else { return true }
        guard record.overlaps(slots) else { return true }
        found.append(core.orders[order])
        return found.count < limit
      }
      return found
    }
  }

  /// What is offered and wanted in each of `hours` consecutive hours of delivery, without the orders of `owners`; see
  /// ``depth(gpuClass:from:hours:slotsPerHour:levels:)``.
  ///
  /// - Complexity: O(resting orders x hours x log steps).
  public func depth(
    gpuClass: GPUClassIndex, from first: Slot, hours: Int, slotsPerHour: Int64, levels limit: Int,
    without owners: Set<NodeID>
  ) -> [DepthHour] {
    guard hours > 0, slotsPerHour > 0 else { return [] }
    return read { core in
      let leftOut = core.indices(of: owners)
      return (0..<Int64(hours)).map { hour in
        let slots = SlotRange(start: first + hour * slotsPerHour, end: first + (hour + 1) * slotsPerHour)
        var offers = PriceLevels(limit: limit)
        core.forEachResting(gpuClass, isBid: false) { order in
          let record = core.records[order]
          guard !leftOut.contains(record.owner), !record.flags.contains(.interruptible) else { return true }
          let gpus = core.free(record, from: slots.start.index, to: slots.end.index)
          return gpus == 0 || offers.add(Price(micros: record.price), gpus: gpus)
        }
        var bids = PriceLevels(limit: limit)
        core.forEachResting(gpuClass, isBid: true) { order in
          let record = core.records[order]
          guard !leftOut.contains(record.owner), !record.flags.contains(.interruptible) else { return true }
          let (start, end) = (max(Int64(record.start), slots.start.index), min(Int64(record.end), slots.end.index))
          guard start < end else { return true }
          return bids.add(Price(micros: record.price), gpus: core.remaining(record))
        }
        return DepthHour(slots: slots, offers: offers.levels, bids: bids.levels)
      }
    }
  }

  /// The open orders that rest on a ladder, expire after `time` and belong to one of `owners`; without an owner that has
  /// none. For look-up only.
  ///
  /// - Complexity: O(orders in the book).
  public func openOrders(of owners: Set<NodeID>, expiringAfter time: Timestamp) -> [NodeID: OpenOrders] {
    read { core in
      let wanted = core.indices(of: owners)
      var found: [NodeID: OpenOrders] = [:]
      guard !wanted.isEmpty else { return found }
      for order in core.records.indices {
        let record = core.records[order]
        guard record.flags.isSuperset(of: [.present, .open]), !record.isImmediate, wanted.contains(record.owner),
          core.expires(order, after: time)
        else { continue }
        found[core.owners[record.owner], default: OpenOrders()].add(core.classes(record))
      }
      return found
    }
  }

  /// The most GPUs of a class that the firm offers of the book's own owner have in one of `slots`, sold or not. Those
  /// that only take are left out.
  public func ownOfferedGPUs(of gpuClass: GPUClassIndex, during slots: SlotRange) -> Int64 {
    read { core in core.ownFirmOffers[gpuClass]?.mostUsed(in: slots) ?? 0 }
  }
}

/// The open orders of one owner.
public struct OpenOrders: Hashable, Sendable {
  /// How many they are.
  public private(set) var count = 0
  /// The classes that they name, ascending.
  public private(set) var gpuClasses: [GPUClassIndex] = []

  /// None.
  public init() {}

  fileprivate mutating func add(_ classes: GPUClassList) {
    count += 1
    for gpuClass in classes where !gpuClasses.contains(gpuClass) {
      let index = gpuClasses.firstIndex { $0.position > gpuClass.position } ?? gpuClasses.count
      gpuClasses.insert(gpuClass, at: index)
    }
  }
}

extension BookCore {
  /// The indices of those of `owners` that the book knows.
  func indices(of owners: Set<NodeID>) -> Set<OwnerIndex> { Set(owners.compactMap { self.owners.index(of: $0) }) }
}
