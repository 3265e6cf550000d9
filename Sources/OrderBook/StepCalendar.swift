import Market

/// One step of a calendar: from `start` up to the next step's start, `used` GPUs are used.
struct CalendarStep: BitwiseCopyable, Hashable, Sendable {
  var start: Int64
  var used: Int64
}

/// How many GPUs of an offer are used in each slot: a step function, the sum of the rectangles (GPUs x slots) that were
/// carved out less those that were put back.
///
/// The sum is exact, also past the offer's GPUs, below zero, and outside the offer's window. Additions therefore commute,
/// with amends too: the same rectangles in any order give equal calendars, on every node.
///
/// With `k` steps, at most two for each rectangle, every operation costs O(k) at most.
public struct StepCalendar: Hashable, Sendable {
  /// Ascending; neighbours differ; nothing is used before the first step, and the last one goes back to 0. So equal
  /// functions have equal steps.
  private(set) var steps: [CalendarStep]

  /// A calendar in which nothing is used.
  public init() { steps = [] }

  init(steps: [CalendarStep]) { self.steps = steps }

  /// Makes it the calendar with the given steps. Allocates nothing where there is room.
  mutating func replaceSteps(count: Int32, _ step: (_ index: Int32) -> CalendarStep) {
    steps.removeAll(keepingCapacity: true)
    for index in 0..<count { steps.append(step(index)) }
  }

  /// Whether nothing is used in any slot.
  public var isEmpty: Bool { steps.isEmpty }

  /// Adds `gpus` GPUs, or takes them off where negative, to what is used in the slots of `range`.
  public mutating func add(_ gpus: Int64, _ range: SlotRange) {
    guard gpus != 0, !range.isEmpty else { return }
    let first = split(at: range.start.index)
    let last = split(at: range.end.index)
    for index in first..<last { steps[index].used &+= gpus }
    // Inside the range the differences between neighbours are as before: only at its ends can two have become equal.
    join(last)
    join(first)
  }

  /// The most GPUs used in a slot of `range`, which is not empty.
  public func mostUsed(in range: SlotRange) -> Int64 {
    steps.span.mostUsed(start: range.start.index, end: range.end.index)
  }

  /// Calls `body` for each run of slots in which the same number of GPUs, not 0, is used, in ascending order.
  public func forEachRun(_ body: (_ gpus: Int64, _ slots: SlotRange) -> Void) {
    for (step, next) in zip(steps, steps.dropFirst()) where step.used != 0 {
      body(step.used, SlotRange(start: Slot(step.start), end: Slot(next.start)))
    }
  }

  /// The index of the step that starts at `slot`, which is put in when there is none.
  private mutating func split(at slot: Int64) -> Int {
    let next = steps.span.firstStep(after: slot)
    if next > 0, steps[next - 1].start == slot { return next - 1 }
    steps.insert(CalendarStep(start: slot, used: steps.span.used(beforeStep: next)), at: next)
    return next
  }

  /// Takes out a step that changes nothing.
  private mutating func join(_ index: Int) {
    if steps[index].used == steps.span.used(beforeStep: index) { steps.remove(at: index) }
  }
}

/// What calendars are asked, wherever their steps lie.
extension Span where Element == CalendarStep {
  /// The index of the first step that starts after `slot`, by binary search.
  @inline(__always)
  func firstStep(after slot: Int64) -> Int {
    var (low, high) = (0, count)
    while low < high {
      let middle = (low + high) / 2
      if self[middle].start <= slot { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// The GPUs used right before a step, or behind the last one.
  @inline(__always)
  func used(beforeStep index: Int) -> Int64 { index == 0 ? 0 : self[index - 1].used }

  /// The most GPUs used in a slot from `start` up to `end`, which is later.
  @inline(__always)
  func mostUsed(start: Int64, end: Int64) -> Int64 { used(start: start, end: end) { Swift.max($0, $1) } }

  /// The fewest GPUs used in a slot from `start` up to `end`, which is later.
  @inline(__always)
  func leastUsed(start: Int64, end: Int64) -> Int64 { used(start: start, end: end) { Swift.min($0, $1) } }

  /// One of the numbers of GPUs that are used in the slots from `start` up to `end`: of each two the one that `choose`
  /// gives.
  @inline(__always)
  private func used(start: Int64, end: Int64, _ choose: (_ one: Int64, _ other: Int64) -> Int64) -> Int64 {
    var next = firstStep(after: start)
    var chosen = used(beforeStep: next)
    while next < count, self[next].start < end {
      chosen = choose(chosen, self[next].used)
      next += 1
    }
    return chosen
  }

  /// The earliest slot `s` in `start ... end - length` such that at most `most` GPUs are used in each of the `length`
  /// slots from `s`; nil when there is none.
  @inline(__always)
  func earliestStart(atMostUsed most: Int64, length: Int64, start: Int64, end: Int64) -> Int64? {
    var candidate = start
    var next = firstStep(after: start)
    while true {
      let isLast = next == count || self[next].start >= end
      let runEnd = isLast ? end : self[next].start
      if used(beforeStep: next) > most {
        candidate = runEnd
      } else if runEnd - candidate >= length {
        return candidate
      }
      if isLast { return nil }
      next += 1
    }
  }

  /// Calls `body` for the starts from `first` through `last`, run by run, with the most GPUs used in a slot of a lease of
  /// `length` slots, at least one, from any start of the run on.
  func forEachLease(
    of length: Int64, from first: Int64, through last: Int64, _ body: (_ starts: Range<Int64>, _ used: Int64) -> Void
  ) {
    var start = first
    while start <= last {
      // It changes where the lease has left a step behind, and where it reaches another one.
      let (behind, ahead) = (firstStep(after: start), firstStep(after: start + length - 1))
      var next = last + 1
      if behind < count { next = Swift.min(next, self[behind].start) }
      if ahead < count { next = Swift.min(next, self[ahead].start - length + 1) }
      body(start..<next, mostUsed(start: start, end: start + length))
      start = next
    }
  }

  /// Calls `body` for each longest run of slots from `start` up to `end` in which at most `most` GPUs are used.
  @inline(__always)
  func forEachRun(
    atMostUsed most: Int64, start: Int64, end: Int64, _ body: (_ start: Int64, _ end: Int64) -> Void
  ) {
    var next = firstStep(after: start)
    // Where the present run began; `end` while there is none.
    var began = used(beforeStep: next) <= most ? start : end
    while next < count, self[next].start < end {
      if self[next].used > most {
        if began < end { body(began, self[next].start) }
        began = end
      } else if began == end {
        began = self[next].start
      }
      next += 1
    }
    if began < end { body(began, end) }
  }
}
