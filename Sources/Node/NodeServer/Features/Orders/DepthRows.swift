import Market

/// The rows of a depth: clock hours, of which the first begins now. A short span has shorter rows if the network's
/// slots are short enough, and a network with slots longer than an hour has one row for each slot.
struct DepthRows: Sendable {
  /// The span when the request does not state one.
  static let defaultHours = 24
  /// The fewest rows of a span, if the slots are short enough.
  static let fewestRows: Int64 = 6
  /// The possible lengths of a row in milliseconds, the longest first.
  static let lengths: [TimeSpan] = [3600, 1800, 900, 600, 300, 60, 30, 10].map { $0 * 1000 }

  let gpuClass: GPUClassIndex
  /// GPUs to price.
  let gpus: Int64
  /// Slots in a whole row.
  let slotsPerRow: Int64
  /// The first slot of the first row.
  let start: Slot
  /// Slots in the first row, which is the rest of its hour.
  let firstSlots: Int64
  /// Whole rows after the first.
  let rows: Int

  /// The rows for `spanMs` milliseconds from `now`, rounded up to whole rows.
  init(gpuClass: GPUClassIndex, spanMs: TimeSpan, gpus: Int64, genesis: Genesis, now: Timestamp) {
    self.gpuClass = gpuClass
    self.gpus = gpus
    let length = Self.lengths.first { $0 * Self.fewestRows <= spanMs } ?? 0
    slotsPerRow = max(1, (length + genesis.slotMilliseconds / 2) / genesis.slotMilliseconds)
    start = genesis.slot(startingFrom: now)
    firstSlots = slotsPerRow - start.index % slotsPerRow
    let end = genesis.slot(startingFrom: now + spanMs)
    let left = max(0, end.index - start.index - firstSlots)
    rows = Int((left + slotsPerRow - 1) / slotsPerRow)
  }
}
