import Market
import NodeCrypto
import OrderBook

/// The GPUs that this node's machine has, and the sales that hold them, so that nothing is sold twice.
///
/// In the feeds a trade takes its hours out of its offer for good. When its lease ends early, the remaining hours are
/// **released**: the offer still cannot sell them, but the machine can, under another offer.
public struct MachineCapacity: Sendable {
  /// A sale, and whether its lease has ended early.
  private struct Booking {
    let sold: SoldGPUs
    /// The first slot that the lease no longer holds; nil unless it has ended early.
    var releasedFrom: Slot?
  }

  /// Sales that are over are not dropped while there are fewer than this many sales.
  private static let smallestPruningCount = 64

  /// The GPUs of each class that can be sold; nil unless a worker has reported them.
  public internal(set) var gpus: [GPUClassIndex: Int64]?
  /// Whether and when the machine can sell.
  public internal(set) var availability = MachineAvailability()
  /// Whether the machine has changed, so that open offers may promise what it cannot deliver.
  var needsReview = false
  var resales = ResaleBookings()
  /// The sales by trade. Only sums of them leave this type, so their order has no effect.
  private var bookings: [TradeID: Booking] = [:]
  private var nextPruningCount = Self.smallestPruningCount

  /// Records a sale. Recording it again changes nothing.
  ///
  /// - Parameter present: the current slot. Sales that have ended by then may be forgotten.
  /// - Complexity: O(1) amortized.
  public mutating func book(_ sold: SoldGPUs, trade: TradeID, present: Slot) {
    guard bookings[trade] == nil, present < sold.slots.end else { return }
    if bookings.count >= nextPruningCount {
      bookings = bookings.filter { present < $0.value.sold.slots.end }
      nextPruningCount = max(Self.smallestPruningCount, 2 * bookings.count)
    }
    bookings[trade] = Booking(sold: sold)
  }

  /// Releases a recorded sale's hours from `slot` on. Of several calls, the earliest slot counts.
  public mutating func release(_ trade: TradeID, from slot: Slot) {
    guard let booking = bookings[trade] else { return }
    let first = max(slot, booking.sold.slots.start)
    guard first < booking.releasedFrom ?? booking.sold.slots.end else { return }
    bookings[trade]?.releasedFrom = first
  }

  /// The part of a sale that its lease has released; nil unless the lease has ended early. Resold hours go back to
  /// their seller instead, and GPUs that claims hold at any time are not released.
  func released(by trade: TradeID) -> SoldGPUs? {
    guard let booking = bookings[trade], let first = booking.releasedFrom, !resales.contains(booking.sold.offer) else {
      return nil
    }
    var released = booking.sold
    released.gpus -= StepCalendar(resales.committed(of: trade, from: first)).mostUsed(in: released.slots)
    released.slots = SlotRange(start: first, end: released.slots.end)
    return released
  }

  /// The most GPUs that would be promised at once in an offer's window, including the offer's own.
  ///
  /// - Parameters:
  ///   - id: the offer's id, if it is placed.
  ///   - others: the other open offers.
  ///   - first: the first slot that can still be sold. Earlier slots do not count.
  /// - Complexity: O((offers + sales) × their distinct start and end times).
  func promised(with offer: Offer, id: OrderID?, besides others: [OrderID: Offer], from first: Slot) -> Int64 {
    guard let remaining = offer.window.remainder(from: first) else { return Int64(offer.gpus) }
    var offers = others
    if let id { offers[id] = offer }
    let promised = self.promised(offer.gpuClass, by: offers).mostUsed(in: remaining)
    return id == nil ? promised + Int64(offer.gpus) : promised
  }

  /// The GPUs of a class that the sales and some open offers promise in each slot.
  func promised(_ gpuClass: GPUClassIndex, by offers: [OrderID: Offer]) -> StepCalendar {
    let offers = offers.filter { $0.value.gpuClass == gpuClass }
    var promised = StepCalendar()
    for offer in offers.values { promised.add(Int64(offer.gpus), offer.window) }
    for (trade, booking) in bookings where booking.sold.gpuClass == gpuClass && !resales.contains(booking.sold.offer) {
      let sold = booking.sold
      for block in resales.committed(of: trade, from: booking.releasedFrom ?? sold.slots.end) {
        promised.add(block.gpus, block.slots)
      }
      promised.add(sold.gpus, SlotRange(start: sold.slots.start, end: booking.releasedFrom ?? sold.slots.end))
      // An open offer cannot sell again what it has sold. An amend may have moved its window away from the sale.
      if let inside = offers[sold.offer]?.window.common(with: sold.slots) { promised.add(-sold.gpus, inside) }
    }
    return promised
  }
}
