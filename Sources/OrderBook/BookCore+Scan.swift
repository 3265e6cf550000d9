/// What a search reads of up to sixteen offers of a leaf, side by side.
///
/// The offers of a leaf lie anywhere in memory. Looked at one after the other, each would be waited for, and so would its
/// calendar behind it; read in three rounds, record by record, then calendar by calendar, then step by step, the
/// processor waits for many at once.
struct LeafScan: ~Copyable {
  /// How many offers it reads at most.
  private static var width: Int32 { 16 }

  /// The first ``count`` are of the last read, what is behind them of reads before it.
  private(set) var offers = InlineArray<16, Offer>(repeating: Offer())
  /// How many there are.
  private(set) var count = 0

  /// What is read of one offer.
  struct Offer: BitwiseCopyable {
    var slot: Int32 = -1
    var position: Int32 = -1
    var gpus: Int32 = 0
    var start: UInt32 = 0
    var end: UInt32 = 0
    /// First where its extra is, then where its calendar is.
    var first: Int32 = -1
    var stepCount: Int32 = 0
  }

  private let leaf: Int32
  /// The position of the first offer that has not been read.
  private var next: Int32 = 0

  /// A scan that has read nothing of a leaf yet.
  init(_ leaf: Int32) { self.leaf = leaf }

  /// Reads the next offers of the leaf; false when there are none.
  @inline(__always)
  mutating func readNext(of core: borrowing BookCore) -> Bool {
    count = Int(min(Self.width, core.blocks[leaf].count &- next))
    guard count > 0 else { return false }
    for index in 0..<count {
      let position = next &+ Int32(truncatingIfNeeded: index)
      let slot = core.blocks.member(leaf, position)
      offers[index] = Offer(
        slot: slot, position: position, gpus: core.records[slot].gpus, start: core.records[slot].start,
        end: core.records[slot].end, first: core.records[slot].extra)
    }
    for index in 0..<count where offers[index].first >= 0 {
      let calendar = core.extras[offers[index].first].calendar
      offers[index].first = calendar.first
      offers[index].stepCount = calendar.count
    }
    for index in 0..<count where offers[index].stepCount > 0 {
      // No calendar begins there: the count stays what it was, and reading the step is what matters.
      offers[index].stepCount &+= core.calendars.firstStart(at: offers[index].first) == .max ? 1 : 0
    }
    next &+= Int32(truncatingIfNeeded: count)
    return true
  }
}

extension BookCore {
  /// Adds what the offers of a leaf have free to the new row.
  mutating func add(_ gpuRow: Int32, ofLeaf leaf: Int32) {
    let gpus = StartSummary.gpuStep(gpuRow)
    var scan = LeafScan(leaf)
    while scan.readNext(of: self) {
      for index in 0..<scan.count {
        let offer = scan.offers[index]
        if offer.gpus < gpus { continue }
        if offer.stepCount == 0 {
          newRow.add(start: Int64(offer.start), end: Int64(offer.end), scale)
          continue
        }
        calendars.withSteps(of: StepRun(first: offer.first, count: offer.stepCount)) { steps in
          steps.forEachRun(
            atMostUsed: Int64(offer.gpus - gpus), start: Int64(offer.start), end: Int64(offer.end)
          ) { start, end in newRow.add(start: start, end: end, scale) }
        }
      }
    }
  }
}
