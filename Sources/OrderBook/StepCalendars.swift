import Market

/// Where a calendar's steps lie in the pool: there is room for 2^`exponent` from `first` on, and `count` are used.
struct StepRun: BitwiseCopyable, Sendable {
  var first: Int32 = -1
  var count: Int32 = 0
  var exponent: Int32 = -1
}

/// The steps of a ``StepCalendar`` for each offer of which something was taken, packed: most have two steps, and an array
/// of its own for each would take as much memory again.
struct StepCalendars: ~Copyable, Sendable {
  private var pool = RunPool(filler: CalendarStep(start: 0, used: 0))
  /// The calendar that ``add(_:_:to:)`` changes, kept for its memory.
  private var changed = StepCalendar()

  init() {}

  /// The same calendars in memory of their own.
  init(copying other: borrowing StepCalendars) { pool = RunPool(copying: other.pool) }

  /// Lends the steps of a calendar to `body`.
  @inline(__always)
  func withSteps<Result>(of run: StepRun, _ body: (Span<CalendarStep>) -> Result) -> Result {
    pool.withRun(run.first, count: run.count, body)
  }

  func steps(_ run: StepRun) -> [CalendarStep] { (0..<run.count).map { pool[run.first + $0] } }

  /// Starts loading the first steps of a calendar.
  @inline(__always)
  func prefetch(_ run: StepRun) {
    pool.prefetch(run.first)
    pool.prefetch(run.first &+ run.count &- 1)
  }

  /// Adds `gpus` GPUs, or takes them off where negative, to what is used in the slots of `range`.
  mutating func add(_ gpus: Int64, _ range: SlotRange, to run: inout StepRun) {
    changed.replaceSteps(count: run.count) { [run] in pool[run.first + $0] }
    changed.add(gpus, range)
    let count = changed.steps.count
    if run.exponent < 0 || count > 1 << Int(run.exponent) {
      release(&run)
      run.exponent = Int32(RunPool<CalendarStep>.exponent(for: max(count, 4)))
      run.first = pool.take(exponent: Int(run.exponent))
    }
    for (index, step) in changed.steps.enumerated() { pool[run.first + Int32(index)] = step }
    run.count = Int32(count)
  }

  /// Makes a calendar one in which nothing is used.
  mutating func release(_ run: inout StepRun) {
    if run.exponent >= 0 { pool.release(run.first, exponent: Int(run.exponent)) }
    run = StepRun()
  }
}
