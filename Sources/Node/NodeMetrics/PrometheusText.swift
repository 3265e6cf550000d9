/// One value of a metric, read when the metrics are rendered.
public struct MetricSample: Hashable, Sendable {
  /// The metric's name.
  public let name: String
  /// The labels' values, in the definition's order.
  public let labels: [String]
  public let value: MetricValue

  /// A whole number of a metric without labels.
  public init(_ name: String, _ value: some BinaryInteger) { self.init(name, [], value) }

  /// A whole number.
  public init(_ name: String, _ labels: [String], _ value: some BinaryInteger) {
    self.name = name
    self.labels = labels
    self.value = .integer(Int64(clamping: value))
  }

  /// 1 for what is true, else 0.
  public init(_ name: String, _ labels: [String] = [], isTrue: Bool) { self.init(name, labels, isTrue ? 1 : 0) }

  /// Nanoseconds, shown in seconds.
  public init(_ name: String, _ labels: [String] = [], nanoseconds: Int64) {
    self.name = name
    self.labels = labels
    value = .nanoseconds(nanoseconds)
  }
}

/// The value of a sample.
public enum MetricValue: Hashable, Sendable {
  /// A whole number.
  case integer(Int64)
  /// A duration, shown in seconds.
  case nanoseconds(Int64)

  /// The value in the text format, exactly.
  var text: String {
    switch self {
    case .integer(let value): return "\(value)"
    case .nanoseconds(let value):
      let (whole, rest) = value.magnitude.quotientAndRemainder(dividingBy: 1_000_000_000)
      let sign = value < 0 ? "-" : ""
      guard rest != 0 else { return "\(sign)\(whole)" }
      var digits = String(1_000_000_000 + rest).dropFirst()
      while digits.last == "0" { digits.removeLast() }
      return "\(sign)\(whole).\(digits)"
    }
  }
}

/// Prometheus' text format, version 0.0.4
/// (https://prometheus.io/docs/instrumenting/exposition_formats/#text-based-format).
enum PrometheusText {
  /// The lines that introduce a metric.
  static func header(of definition: MetricDefinition) -> String {
    "# HELP \(definition.name) \(escapeHelp(definition.help))\n# TYPE \(definition.name) \(definition.kind.name)\n"
  }

  /// The line of one series.
  static func line(_ name: String, _ labels: [String], _ values: [String], _ value: MetricValue) -> String {
    let pairs = zip(labels, values).map { "\($0)=\"\(escapeLabel($1))\"" }
    let selector = pairs.isEmpty ? "" : "{\(pairs.joined(separator: ","))}"
    return "\(name)\(selector) \(value.text)\n"
  }

  /// The lines of a histogram: the buckets, each with all observations up to its bound, then the sum and the count.
  static func lines(of histogram: HistogramCell, _ definition: MetricDefinition, _ values: [String]) -> String {
    let labels = definition.labels.map(\.name)
    let (counts, sum) = histogram.snapshot
    func value(_ number: Int64) -> MetricValue {
      histogram.buckets.unit == .seconds ? .nanoseconds(number) : .integer(number)
    }
    var total: Int64 = 0
    var lines = ""
    for (index, count) in counts.enumerated() {
      total += count
      let bound = index < histogram.buckets.bounds.count ? value(histogram.buckets.bounds[index]).text : "+Inf"
      lines += line("\(definition.name)_bucket", labels + ["le"], values + [bound], .integer(total))
    }
    lines += line("\(definition.name)_sum", labels, values, value(sum))
    lines += line("\(definition.name)_count", labels, values, .integer(total))
    return lines
  }

  /// A label's value with backslashes, quotes and line breaks escaped.
  private static func escapeLabel(_ text: String) -> String {
    var escaped = ""
    for character in text.unicodeScalars {
      switch character {
      case "\\": escaped += "\\\\"
      case "\"": escaped += "\\\""
      case "\n": escaped += "\\n"
      default: escaped.unicodeScalars.append(character)
      }
    }
    return escaped
  }

  private static func escapeHelp(_ text: String) -> String {
    text.replacing("\\", with: "\\\\").replacing("\n", with: "\\n")
  }
}
