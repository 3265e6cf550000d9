import Coordination
import Market
import NodeAPI
import NodeCore
import OrderBook

/// Depths.
extension DocumentBuilder {
  /// The most price levels that a depth adds up; an hour has far fewer.
  private static let maximumLevels = 1 << 20

  /// The sums of a class's orders in the given rows, without stale ones.
  func depth(_ rows: DepthRows) -> DepthDocument {
    let stale = core.ownersNotTaken(now: now)
    func hours(from start: Slot, _ count: Int, slots: Int64) -> [DepthHour] {
      core.book.depth(
        gpuClass: rows.gpuClass, from: start, hours: count, slotsPerHour: slots, levels: Self.maximumLevels,
        without: stale)
    }
    let all =
      hours(from: rows.start, 1, slots: rows.firstSlots)
      + hours(from: rows.start + rows.firstSlots, rows.rows, slots: rows.slotsPerRow)
    return DepthDocument(
      gpuClass: genesis.gpuClass(at: rows.gpuClass).id, rowMs: rows.slotsPerRow * genesis.slotMilliseconds,
      gpus: rows.gpus,
      hours: all.map { hour in
        DepthDocument.Hour(
          startMs: start(of: hour.slots.start), endMs: start(of: hour.slots.end),
          offers: hour.offers.map(level), bids: hour.bids.map(level), size: rows.gpus)
      })
  }

  private func level(_ level: PriceLevel) -> DepthDocument.Level {
    DepthDocument.Level(priceMicros: level.price.micros, gpus: level.gpus, orders: level.orders)
  }
}
