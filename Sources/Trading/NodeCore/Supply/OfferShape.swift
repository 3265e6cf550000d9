import Market
import OrderBook

/// What one offer sells: a block, less the cutouts that other offers or their leases hold.
public struct OfferShape: Equatable, Sendable {
  /// The offer's GPUs and window.
  public let outline: OfferBlock
  /// The parts of the outline that are not for sale.
  public let cutouts: [OfferBlock]

  /// The shape that has exactly the GPUs of adjacent steps; nil if that is more than one offer can state.
  public init?(exactly steps: [OfferBlock], limits: GenesisLimits) {
    guard let gpus = steps.map(\.gpus).max(), gpus <= limits.gpusPerOrder else { return nil }
    outline = OfferBlock(gpus: gpus, slots: OfferBlock.block(under: steps[...]).slots)
    let missing = StepCalendar(steps.map { OfferBlock(gpus: gpus - $0.gpus, slots: $0.slots) })
    cutouts = OfferBlock.covering([missing], in: outline.slots, minimumGPUs: 1, minimumSlots: 1, lotGPUs: 1)
    guard cutouts.count <= limits.cutoutsPerOffer else { return nil }
  }

  /// The exact shape of adjacent steps, or else the highest block that spans them. There must be at least one.
  public init(under steps: [OfferBlock], limits: GenesisLimits) {
    if let exact = OfferShape(exactly: steps, limits: limits) {
      self = exact
    } else {
      let block = OfferBlock.block(under: steps[...])
      let largestOrder = Int64(limits.gpusPerOrder - limits.gpusPerOrder % limits.lotGPUs)
      outline = OfferBlock(gpus: min(block.gpus, largestOrder), slots: block.slots)
      cutouts = []
    }
  }

  /// The GPUs for sale in each slot.
  var calendar: StepCalendar { StepCalendar(outline, less: cutouts) }

  /// GPUs times slots.
  var size: Int64 { outline.size - cutouts.totalSize }

  /// Covers what all calendars have in `slots`, with one shape for each stretch that has at least `minimumGPUs`.
  static func covering(
    _ calendars: [StepCalendar], in slots: SlotRange, minimumGPUs: Int64, limits: GenesisLimits
  ) -> [OfferShape] {
    var steps = OfferBlock.minimum(of: calendars, in: slots, lotGPUs: Int64(limits.lotGPUs))
    var shapes: [OfferShape] = []
    while let stretch = steps.split(whereSeparator: { $0.gpus < minimumGPUs }).first {
      let shape = OfferShape(under: Array(stretch), limits: limits)
      shapes.append(shape)
      for index in stretch.indices { steps[index].gpus -= min(steps[index].gpus, shape.outline.gpus) }
    }
    return shapes
  }
}

extension StepCalendar {
  /// A block, less the parts of others that lie in its slots.
  init(_ outline: OfferBlock, less parts: [OfferBlock]) {
    self.init([outline])
    for part in parts {
      if let inside = part.slots.common(with: outline.slots) { add(-part.gpus, inside) }
    }
  }

  mutating func add(_ other: StepCalendar, times factor: Int64 = 1) {
    other.forEachRun { gpus, slots in add(factor * gpus, slots) }
  }
}
