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
  func point(from slot: Int64) -> Int32 {
    guard slot > first.index else { return 0 }
    // Slots of the book fit 32 bits, in which a division is several times as fast.
    let steps = UInt32(clamping: slot - second.index + stepSlots - 1) / UInt32(clamping: stepSlots)
    return Int32(min(count, 1 + Int(steps)))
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
      let leftOut = core.indices(of: owners)
      // The last element stands for all higher indices.
      var isLeftOut = Slab<Bool>()
      _ = isLeftOut.appendRun((leftOut.map(\.rawValue).max() ?? -1) + 2, repeating: false)
      for owner in leftOut { isLeftOut[owner.rawValue] = true }
      var sums = CurveSums(count: Int32(grid.count), size: gpus)
      core.forEachLeaf(gpuClass, isBid: side == .bid) { leaf in
        for position in core.firmOrders(in: leaf, expiringAfter: time, isLeftOut: isLeftOut) {
          let record = core.records[core.blocks.order(in: leaf, at: position)]
          core.forEachRun(of: record) { start, end, gpus in
            sums.add(
              Int64(gpus), at: Price(micros: record.price), from: grid.point(from: start), to: grid.point(from: end))
          }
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
private struct CurveSums: ~Copyable {
  private let size: Int64
  private var points: [CurvePoint]
  private var gpuChanges: Slab<Int64> = Slab()
  /// A disjoint-set forest, whose roots are the points that still need GPUs, and the index after the last point.
  private var nextUnpriced: Slab<Int32> = Slab()

  init(count: Int32, size: Int64) {
    self.size = size
    points = Array(repeating: CurvePoint(), count: Int(count))
    _ = gpuChanges.appendRun(count + 1, repeating: 0)
    for index in 0...count { _ = nextUnpriced.append(index) }
  }

  @inline(__always)
  mutating func add(_ gpus: Int64, at price: Price, from start: Int32, to end: Int32) {
    guard gpus > 0, start < end else { return }
    gpuChanges[start] += gpus
    gpuChanges[end] -= gpus
    if nextUnpriced[start] < end { addToPrices(gpus, at: price, from: start, to: end) }
  }

  private mutating func addToPrices(_ gpus: Int64, at price: Price, from start: Int32, to end: Int32) {
    var index = firstUnpriced(from: start)
    while index < end {
      var point = points[Int(index)]
      let taken = min(gpus, size - point.pricedGPUs)
      point.best = point.best ?? price
      point.pricedGPUs += taken
      point.hourlyMicros = Int64(clamping: Int128(point.hourlyMicros) + Int128(taken) * Int128(price.micros))
      if point.pricedGPUs == size {
        point.limit = price
        nextUnpriced[index] = index + 1
      }
      points[Int(index)] = point
      index = firstUnpriced(from: index + 1)
    }
  }

  private mutating func firstUnpriced(from start: Int32) -> Int32 {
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
      gpus += gpuChanges[Int32(index)]
      points[index].gpus = gpus
    }
    return points
  }
}
