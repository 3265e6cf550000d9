/// One number of the report.
struct Row: Hashable, Sendable {
  /// A target: a bound on the ratio to the floor. A bound on the value itself would hold for one machine only.
  enum Goal: Hashable, Sendable {
    case atMost(Double)
    case atLeast(Double)

    /// The bound itself.
    var ratio: Double {
      switch self {
      case .atMost(let bound), .atLeast(let bound): bound
      }
    }

    /// Whether `ratio` meets the target.
    func isMet(by ratio: Double) -> Bool {
      switch self {
      case .atMost(let bound): ratio <= bound
      case .atLeast(let bound): ratio >= bound
      }
    }
  }

  /// The section, the workload and what is measured: `book/plain/S`.
  var name: String
  /// The number; of a time the minimum over the runs.
  var value: Double
  /// The median over the runs, where a run gives one number.
  var median: Double?
  /// The unit: `ns`, `us`, `bytes`, …
  var unit: String
  /// What a plain reference needs in the same run, in the same unit.
  var floor: Double?
  /// The target.
  var goal: Goal?

  /// A row with the given numbers.
  init(
    _ name: String, _ value: Double, _ unit: String, median: Double? = nil, floor: Double? = nil, goal: Goal? = nil
  ) {
    precondition(goal == nil || floor != nil, "\(name) has a target but no floor")
    self.name = name
    self.value = value
    self.unit = unit
    self.median = median
    self.floor = floor
    self.goal = goal
  }

  /// A row of a time or another number that noise only makes larger.
  init(_ name: String, _ series: Series, _ unit: String, floor: Series? = nil, goal: Goal? = nil) {
    self.init(name, series.minimum, unit, median: series.median, floor: floor?.minimum, goal: goal)
  }

  /// ``value`` divided by ``floor``.
  var ratio: Double? {
    guard let floor, floor > 0 else { return nil }
    return value / floor
  }

  /// The value that just meets the target in this run; nil without one.
  var targetValue: Double? {
    guard let goal, let floor else { return nil }
    return goal.ratio * floor
  }

  /// Whether the target is met; nil without one.
  var isMet: Bool? { ratio.flatMap { goal?.isMet(by: $0) } }
}
