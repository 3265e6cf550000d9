import Market
import NodeCrypto

/// The slots at which a forward curve is read: one to begin with, and then others at equal distances.
public struct CurveGrid: Hashable, Sendable {
  private let first: Slot
  private let second: Slot
  private let stepSlots: Int64
  /// The number of points.
  public let count: Int

  /// A grid from `first` until before `end`, whose later points lie a multiple of `stepSlots` from `origin`.
  public init(from first: Slot, until end: Slot, stepSlots: Int64, alignedTo origin: Slot) {
    self.first = first
    self.stepSlots = stepSlots
    second = first + (stepSlots - ((first.index - origin.index) % stepSlots + stepSlots) % stepSlots)
    count = end <= first ? 0 : 1 + Int(max(0, end.index - second.index + stepSlots - 1) / stepSlots)
  }

  /// The slots from a point until the next one.
  public func slots(ofPoint point: Int) -> SlotRange {
    let end = second + Int64(point) * stepSlots
    return SlotRange(start: point == 0 ? first : end - stepSlots, end: end)
  }

  /// The first point that is not before a slot, or else ``count``.
  @inline(__always)
  func point(from slot: Int64) -> Int {
    guard slot > first.index else { return 0 }
    // Slots of the book fit 32 bits, in which a division is several times as fast.
    let steps = UInt32(clamping: slot - second.index + stepSlots - 1) / UInt32(clamping: stepSlots)
    return min(count, 1 + Int(steps))
  }
}

/// One side of the book at one delivery time.
public struct CurvePoint: Hashable, Sendable {
  /// The GPUs that are offered, or wanted.
  public internal(set) var gpus: Int64 = 0
  /// The price of the best order.
  public internal(set) var best: Price?
  /// The last price that the requested number of GPUs reaches; nil if there are fewer.
  public internal(set) var limit: Price?
  /// The sum of the best prices of that many GPUs, in micro-units an hour.
  public internal(set) var hourlyMicros: Int64 = 0
  fileprivate var pricedGPUs: Int64 = 0
}

extension OrderBook {
  /// The firm orders of a class and side at each point of a grid, without those of `owners`.
  ///
  /// - Parameter gpus: how many GPUs to price.
  /// - Complexity: O(resting orders + steps of their calendars + points x min(gpus, resting orders)).
  public func curve(
    gpuClass: GPUClassIndex, side: Side, on grid: CurveGrid, pricing gpus: Int64, expiringAfter time: Timestamp,
    without owners: Set<NodeID>
  ) -> [CurvePoint] {
    read { core in
      let leftOut = core.slots(of: owners)
      var isLeftOut = [Bool](repeating: false, count: Int(leftOut.max() ?? -1) + 1)
      for owner in leftOut { isLeftOut[Int(owner)] = true }
      var sums = CurveSums(count: grid.count, size: gpus)
      core.forEachResting(gpuClass, isBid: side == .bid) { order in
        let record = core.records[order]
        let isSkipped = record.owner < isLeftOut.count && isLeftOut[Int(record.owner)]
        guard !isSkipped, !record.flags.contains(.interruptible), core.expires(order, after: time) else { return true }
        core.forEachRun(of: record) { start, end, gpus in
          sums.add(
            Int64(gpus), at: Price(micros: record.price), from: grid.point(from: start), to: grid.point(from: end))
        }
        return true
      }
      return sums.finish()
    }
  }
}

extension BookCore {
  /// Visits each run of slots in which the same number of an order's GPUs is left.
  @inline(__always)
  fileprivate func forEachRun(of record: OrderRecord, _ body: (_ start: Int64, _ end: Int64, _ gpus: Int32) -> Void) {
    let end = Int64(record.end)
    var start = Int64(record.start)
    guard !record.isBid else { return body(start, end, remaining(record)) }
    guard record.extra >= 0, extras[record.extra].calendar.count > 0 else { return body(start, end, record.gpus) }
    calendars.withSteps(of: extras[record.extra].calendar) { steps in
      var next = steps.firstStep(after: start)
      while start < end {
        let runEnd = next < steps.count ? min(end, steps[next].start) : end
        body(start, runEnd, record.gpus.left(whenUsed: steps.used(beforeStep: next)))
        start = runEnd
        next += 1
      }
    }
  }
}

/// Adds up orders that arrive in the order of their prices. Totals are kept as differences, and points that have their
/// price are skipped, so an order costs the same however long its window is.
private struct CurveSums {
  private let size: Int64
  private var points: [CurvePoint]
  private var gpuChanges: [Int64]
  /// A disjoint-set forest, whose roots are the points that still need GPUs, and the index after the last point.
  private var nextUnpriced: [Int]

  init(count: Int, size: Int64) {
    self.size = size
    points = Array(repeating: CurvePoint(), count: count)
    gpuChanges = Array(repeating: 0, count: count + 1)
    nextUnpriced = Array(0...count)
  }

  @inline(__always)
  mutating func add(_ gpus: Int64, at price: Price, from start: Int, to end: Int) {
    guard gpus > 0, start < end else { return }
    gpuChanges[start] += gpus
    gpuChanges[end] -= gpus
    var index = firstUnpriced(from: start)
    while index < end {
      let taken = min(gpus, size - points[index].pricedGPUs)
      points[index].best = points[index].best ?? price
      points[index].pricedGPUs += taken
      points[index].hourlyMicros = Int64(
        clamping: Int128(points[index].hourlyMicros) + Int128(taken) * Int128(price.micros))
      if points[index].pricedGPUs == size {
        points[index].limit = price
        nextUnpriced[index] = index + 1
      }
      index = firstUnpriced(from: index + 1)
    }
  }

  @inline(__always)
  private mutating func firstUnpriced(from start: Int) -> Int {
    var index = start
    while nextUnpriced[index] != index {
      nextUnpriced[index] = nextUnpriced[nextUnpriced[index]]
      index = nextUnpriced[index]
    }
    nextUnpriced[start] = index
    return index
  }

  mutating func finish() -> [CurvePoint] {
    var gpus: Int64 = 0
    for index in points.indices {
      gpus += gpuChanges[index]
      points[index].gpus = gpus
    }
    return points
  }
}
