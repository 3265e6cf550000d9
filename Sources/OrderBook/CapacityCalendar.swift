import Market

/// What is free of an offer in each slot of its window: its GPUs less those that its ``StepCalendar`` has as used.
///
/// What is *free* is clamped, to between none and all: an owner may have oversold, or got back what was never carved out.
/// What is used outside the window does not show, and is kept, for an amend may move the window.
public struct CapacityCalendar: Hashable, Sendable {
  /// The GPUs for sale in each slot, those already used included.
  public let gpus: Int32
  /// The slots in which they are for sale.
  public let window: SlotRange

  private var used: StepCalendar

  /// A calendar with `gpus` GPUs in each slot of `window`, of which some may be used.
  public init(gpus: Int32, window: SlotRange, used: StepCalendar = StepCalendar()) {
    self.gpus = gpus
    self.window = window
    self.used = used
  }

  /// Carves `gpus` GPUs out of the slots of `range`.
  public mutating func add(_ gpus: Int32, _ range: SlotRange) { used.add(Int64(gpus), range) }

  /// Puts `gpus` GPUs back into the slots of `range`: the inverse of ``add(_:_:)``.
  public mutating func remove(_ gpus: Int32, _ range: SlotRange) { used.add(-Int64(gpus), range) }

  /// The GPUs free in `slot`, from 0 to ``gpus``; none outside the window. O(log k).
  public func free(at slot: Slot) -> Int32 {
    guard window.start <= slot, slot < window.end else { return 0 }
    return minimumFree(in: SlotRange(start: slot, end: slot + 1))
  }

  /// The GPUs free in every slot of `range`: the most that one rectangle over it can have. None when the range reaches
  /// out of the window, all of them when it is empty.
  public func minimumFree(in range: SlotRange) -> Int32 {
    guard !range.isEmpty else { return max(0, gpus) }
    guard window.contains(range) else { return 0 }
    return gpus.left(whenUsed: used.mostUsed(in: range))
  }

  /// The earliest slot `s` such that at least `gpus` GPUs are free in each of the `slots` slots from `s`, all of them
  /// in `range` and in the window; nil when there is none or an argument is below 1.
  public func earliestStart(gpus: Int32, slots: Int64, within range: SlotRange) -> Slot? {
    guard let range = window.common(with: range), gpus >= 1, gpus <= self.gpus, slots >= 1, range.count >= slots else {
      return nil
    }
    return used.steps.span.earliestStart(
      atMostUsed: Int64(self.gpus - gpus), length: slots, start: range.start.index, end: range.end.index
    ).map { Slot($0) }
  }

  /// The window cut where the number of used GPUs changes, in ascending order; nothing for an empty window.
  public var runs: [CapacityRun] {
    let steps = used.steps
    var runs: [CapacityRun] = []
    runs.reserveCapacity(steps.count + 1)
    var start = window.start
    var next = steps.span.firstStep(after: start.index)
    while start < window.end {
      let end = next == steps.count ? window.end : min(window.end, Slot(steps[next].start))
      let used = steps.span.used(beforeStep: next)
      runs.append(
        CapacityRun(slots: SlotRange(start: start, end: end), used: used, free: gpus.left(whenUsed: used)))
      start = end
      next += 1
    }
    return runs
  }

  /// The GPUs free in the slot that has most of them free.
  public var greatestFree: Int32 { runs.reduce(0) { max($0, $1.free) } }
}

/// Consecutive slots of a calendar in which the same number of GPUs is used.
public struct CapacityRun: Hashable, Sendable {
  /// The slots, at least one.
  public let slots: SlotRange
  /// The GPUs used in each: the exact sum, past the offer's GPUs where its owner oversold.
  public let used: Int64
  /// The GPUs free in each, from 0 to the offer's GPUs.
  public let free: Int32

  public init(slots: SlotRange, used: Int64, free: Int32) {
    self.slots = slots
    self.used = used
    self.free = free
  }
}

extension Int32 {
  /// Of so many GPUs those that are left when `used` of them are: from none to all, also where more was taken than there
  /// is or more came back than was taken.
  @inline(__always)
  func left(whenUsed used: Int64) -> Int32 {
    let (left, overflow) = Int64(self).subtractingReportingOverflow(used)
    return overflow ? Swift.max(0, self) : Int32(clamping: Swift.max(0, Swift.min(Int64(self), left)))
  }
}
