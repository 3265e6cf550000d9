import Market
import NodeCrypto
import OrderBook

/// The hours of a suspended offer that the node can still arrange.
struct UnsoldHours {
  /// The terms of the next replacement.
  let terms: Offer
  /// The part of the original's window that can still be sold.
  let slots: SlotRange
  let limits: GenesisLimits
  /// The GPUs in each slot that are neither sold nor part of a replacement that has to stay.
  var gpus = StepCalendar()
  /// The open replacements on these terms, with what each has left. That is part of ``gpus``, so that pieces can be
  /// joined when the gap between them closes.
  var movable: [(id: OrderID, gpus: StepCalendar)] = []
  /// The offers that are recorded as withdrawn, but not cancelled yet.
  var leaving: [OrderID] = []
  /// The slots that leases have released. They sell even if they are fewer than the shortest lease.
  var released: [SlotRange] = []

  /// The offers for these hours, as far as they are also in `free`.
  func shapes(limitedBy free: StepCalendar? = nil) -> [OfferShape] {
    let calendars = [gpus] + (free.map { [$0] } ?? [])
    let shapes = OfferShape.covering(calendars, in: slots, minimumGPUs: Int64(terms.minimumGPUs), limits: limits)
    return shapes.filter { shape in
      let window = shape.outline.slots
      return window.count >= terms.minimumSlots || released.contains { $0.common(with: window) != nil }
    }
  }

  /// The first of some shapes that no single replacement has on sale, with a replacement that is in its way.
  func firstMissing(of shapes: [OfferShape]) -> (shape: OfferShape, obstacle: OrderID?)? {
    var remaining = movable
    for shape in shapes {
      let window = shape.outline.slots
      let seller = remaining.firstIndex { _, onSale in
        var missing = shape.calendar
        missing.add(onSale, times: -1)
        return missing.mostUsed(in: window) <= 0
      }
      guard let seller else { return (shape, remaining.first { $0.gpus.mostUsed(in: window) > 0 }?.id) }
      remaining[seller].gpus.add(shape.calendar, times: -1)
    }
    return nil
  }

  /// Whether all of them can be bought, each stretch as one lease.
  var areOnSale: Bool { firstMissing(of: shapes()) == nil }

  /// GPUs times slots that the movable replacements have on sale.
  var sizeOnSale: Int64 { movable.flatMap { shapes(limitedBy: $0.gpus) }.totalSize }
}

extension [OfferShape] {
  var totalSize: Int64 { reduce(0) { $0 + $1.size } }
}
