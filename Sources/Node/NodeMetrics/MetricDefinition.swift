/// A metric's name, type, labels and description. Only defined metrics are exported.
public struct MetricDefinition: Hashable, Sendable {
  /// The types of Prometheus that are used here.
  public enum Kind: Hashable, Sendable {
    /// Only grows while the process runs.
    case counter
    /// Goes up and down.
    case gauge
    /// Observations, counted by upper bounds.
    case histogram(MetricBuckets)

    /// The type's name in Prometheus' text format.
    public var name: String {
      switch self {
      case .counter: "counter"
      case .gauge: "gauge"
      case .histogram: "histogram"
      }
    }
  }

  /// A label with all its values. They are fixed, so that peers cannot increase the number of series.
  public struct Label: Hashable, Sendable {
    /// The label's name.
    public let name: String
    /// The values in the order of the output; empty when the samples name them, as for a version.
    public let values: [String]

    public init(_ name: String, _ values: [String] = []) {
      self.name = name
      self.values = values
    }
  }

  /// The value that stands for all unlisted ones, if the label has it.
  public static let other = "other"

  /// The name, by Prometheus' conventions: base units, counters end in `_total`.
  public let name: String
  /// The type.
  public let kind: Kind
  /// The labels, in the order of the output.
  public let labels: [Label]
  /// The description, in one line.
  public let help: String

  public init(_ name: String, _ kind: Kind, labels: [Label] = [], _ help: String) {
    self.name = name
    self.kind = kind
    self.labels = labels
    self.help = help
  }

  /// All combinations of the labels' values, one for each series; the last label changes fastest. Empty when a label
  /// lists no values.
  var combinations: [[String]] {
    labels.reduce([[]]) { combinations, label in
      combinations.flatMap { combination in label.values.map { combination + [$0] } }
    }
  }
}

/// The upper bounds of a histogram, fixed when it is defined.
public struct MetricBuckets: Hashable, Sendable {
  /// The unit of the observations.
  public enum Unit: Hashable, Sendable {
    /// Durations, observed in nanoseconds and shown in seconds.
    case seconds
    /// Numbers, shown as they are.
    case number
  }

  /// The unit of the observations.
  public let unit: Unit
  /// The bounds, ascending; of durations in nanoseconds. The last bucket has none.
  public let bounds: [Int64]

  /// Durations from 50 microseconds, the time for one signature, to 10 seconds, the longest wait.
  public static let seconds = MetricBuckets(
    unit: .seconds,
    bounds: [
      50_000, 100_000, 250_000, 500_000, 1_000_000, 2_500_000, 5_000_000, 10_000_000, 25_000_000, 50_000_000,
      100_000_000, 250_000_000, 500_000_000, 1_000_000_000, 2_500_000_000, 5_000_000_000, 10_000_000_000,
    ])

  /// Numbers by powers of two up to 4,096, the most entries in a commit.
  public static let number = MetricBuckets(unit: .number, bounds: (0...12).map { 1 << $0 })

  /// The bucket of an observation: the first whose bound is not below it. O(log buckets).
  func index(of observation: Int64) -> Int {
    var low = 0
    var high = bounds.count
    while low < high {
      let middle = (low + high) / 2
      if bounds[middle] < observation { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
