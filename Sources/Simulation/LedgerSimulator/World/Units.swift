import Leases
import Market

extension TimeSpan {
  static let slot: TimeSpan = .minute * 5
}

extension Int64 {
  /// One unit of the market's currency, in micro-units.
  static let dollar: Int64 = 1_000_000
}

func money(_ micros: Int64) -> String { Decimal.format(micros: micros) }

extension Timestamp {
  /// The start of the first slot that does not begin earlier.
  var nextSlot: Timestamp { World.timing.start(of: World.timing.slot(startingFrom: self)) }
}

extension GPUBlock {
  init(gpus: Int64, slots: SlotRange) {
    self.init(gpus: gpus, start: World.timing.start(of: slots.start), end: World.timing.start(of: slots.end))
  }

  var slots: SlotRange {
    SlotRange(start: World.timing.slot(containing: start), end: World.timing.slot(startingFrom: end))
  }

  /// A bid for exactly these hours as one lease.
  func bid(in world: World, atMost micros: Int64) -> Bid {
    Bid(
      gpuClasses: GPUClassList(world.gpuClass), gpus: Int32(gpus), durationSlots: slots.count, window: slots,
      price: Price(micros: micros), minimumGPUs: Int32(gpus), expiry: start)
  }

  func offer(in world: World, at micros: Int64) -> Offer {
    Offer(gpuClass: world.gpuClass, gpus: Int32(gpus), window: slots, price: Price(micros: micros), expiry: end - .slot)
  }
}

extension Timetable {
  func removing(_ periods: [Period]) -> Timetable {
    periods.reduce(self) { $0.subtracting($0.part(from: $1.since, to: $1.until)) }
  }
}

extension Sequence<Timetable> {
  var total: Timetable { reduce(Timetable()) { $0.adding($1) } }
}
