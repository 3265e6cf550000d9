import Market
import NodeCrypto
import OrderBook

/// The same number of GPUs in each slot of a window.
public struct OfferBlock: Equatable, Sendable {
  /// The GPUs in each slot.
  public var gpus: Int64
  public var slots: SlotRange

  public init(gpus: Int64, slots: SlotRange) {
    self.gpus = gpus
    self.slots = slots
  }

  /// GPUs times slots.
  var size: Int64 { gpus * slots.count }

  /// The part from `first` on; nil without any.
  func remainder(from first: Slot) -> OfferBlock? {
    slots.remainder(from: first).map { OfferBlock(gpus: gpus, slots: $0) }
  }

  /// Covers what all calendars have in `slots` with blocks that are as long as possible, because a lease cannot span
  /// two offers. What is smaller than the minimums is left out.
  ///
  /// - Complexity: O(steps²) in the steps of the calendars.
  static func covering(
    _ calendars: [StepCalendar], in slots: SlotRange, minimumGPUs: Int64, minimumSlots: Int64, lotGPUs: Int64
  ) -> [OfferBlock] {
    var steps = minimum(of: calendars, in: slots, lotGPUs: lotGPUs)
    var blocks: [OfferBlock] = []
    while true {
      let stretches = steps.split { $0.gpus < minimumGPUs }
      guard let stretch = stretches.first(where: { Self.block(under: $0).slots.count >= minimumSlots }) else {
        return blocks
      }
      let block = Self.block(under: stretch)
      blocks.append(block)
      for index in stretch.indices { steps[index].gpus -= block.gpus }
    }
  }

  /// The minimum of the calendars in whole lots, as adjacent blocks.
  static func minimum(of calendars: [StepCalendar], in slots: SlotRange, lotGPUs: Int64) -> [OfferBlock] {
    var runs: [SlotRange] = []
    for calendar in calendars { calendar.forEachRun { runs.append($1) } }
    return slots.cut(by: runs).map { step in
      let gpus = calendars.map { $0.mostUsed(in: step) }.min() ?? 0
      return OfferBlock(gpus: gpus - gpus % lotGPUs, slots: step)
    }
  }

  /// The highest block that spans adjacent steps.
  static func block(under steps: ArraySlice<OfferBlock>) -> OfferBlock {
    let slots = SlotRange(start: steps[steps.startIndex].slots.start, end: steps[steps.endIndex - 1].slots.end)
    return OfferBlock(gpus: steps.map(\.gpus).min() ?? 0, slots: slots)
  }
}

extension SlotRange {
  /// These slots, cut wherever one of `ranges` begins or ends.
  package func cut(by ranges: [SlotRange]) -> [SlotRange] {
    let edges = Set(([self] + ranges).compactMap(common).flatMap { [$0.start, $0.end] }).sorted()
    return zip(edges, edges.dropFirst()).map(SlotRange.init)
  }
}

extension Offer {
  var outline: OfferBlock { OfferBlock(gpus: Int64(gpus), slots: window) }
}

extension SoldGPUs {
  /// A block of an offer's GPUs.
  public init(_ block: OfferBlock, of offer: OrderID, gpuClass: GPUClassIndex) {
    self.init(offer: offer, gpuClass: gpuClass, gpus: block.gpus, slots: block.slots)
  }

  var block: OfferBlock { OfferBlock(gpus: gpus, slots: slots) }
}

extension [OfferBlock] {
  /// GPUs times slots of all blocks.
  var totalSize: Int64 { reduce(0) { $0 + $1.size } }
}
