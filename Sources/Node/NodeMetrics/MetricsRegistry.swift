import CoreMetrics

/// The process's metrics: a factory for swift-metrics with a fixed set of series.
///
/// Every series with listed labels exists from the start with the value zero. So a rate is right from the first event
/// on, the number of series never grows, and finding one needs no lock. Undefined metrics are ignored. Gauges are not
/// stored; they are passed in when the metrics are rendered.
public final class MetricsRegistry: MetricsFactory {
  struct Series: Hashable {
    let name: String
    let values: [String]
  }

  /// The definitions, ascending by name.
  public let definitions: [MetricDefinition]
  private let counters: [Series: CounterCell]
  private let histograms: [Series: HistogramCell]
  private let byName: [String: MetricDefinition]

  /// A registry of metrics with different names.
  public init(_ definitions: [MetricDefinition]) {
    self.definitions = definitions.sorted { $0.name < $1.name }
    byName = Dictionary(uniqueKeysWithValues: definitions.map { ($0.name, $0) })
    var counters: [Series: CounterCell] = [:]
    var histograms: [Series: HistogramCell] = [:]
    for definition in definitions {
      for values in definition.combinations {
        let series = Series(name: definition.name, values: values)
        switch definition.kind {
        case .counter: counters[series] = CounterCell()
        case .histogram(let buckets): histograms[series] = HistogramCell(buckets)
        case .gauge: break
        }
      }
    }
    self.counters = counters
    self.histograms = histograms
  }

  /// The sum of all series of a counter; 0 for an unknown one.
  public func total(of name: String) -> Int64 {
    byName[name]?.combinations.reduce(0) { $0 + (counters[Series(name: name, values: $1)]?.value ?? 0) } ?? 0
  }

  /// The value of one series of a counter; 0 for an unknown one.
  public func value(of name: String, _ labels: [String]) -> Int64 {
    counters[Series(name: name, values: labels)]?.value ?? 0
  }

  /// The metrics in Prometheus' text format 0.0.4, in the order of their names.
  ///
  /// - Parameter samples: gauges, and counters that are stored elsewhere. Samples without a definition and definitions
  ///   without a series are left out.
  public func text(adding samples: [MetricSample] = []) -> String {
    let sampled = Dictionary(grouping: samples, by: \.name)
    var text = ""
    for definition in definitions {
      let labels = definition.labels.map(\.name)
      var lines = ""
      for values in definition.combinations {
        let series = Series(name: definition.name, values: values)
        if let histogram = histograms[series] {
          lines += PrometheusText.lines(of: histogram, definition, values)
        } else if let counter = counters[series], sampled[definition.name] == nil {
          lines += PrometheusText.line(definition.name, labels, values, .integer(counter.value))
        }
      }
      for sample in sampled[definition.name] ?? [] {
        lines += PrometheusText.line(definition.name, labels, sample.labels, sample.value)
      }
      if !lines.isEmpty { text += PrometheusText.header(of: definition) + lines }
    }
    return text
  }

  private func series(_ label: String, _ dimensions: [(String, String)]) -> Series? {
    guard let definition = byName[label] else { return nil }
    var values: [String] = []
    for label in definition.labels {
      guard let value = dimensions.first(where: { $0.0 == label.name })?.1 else { return nil }
      values.append(label.values.contains(value) ? value : MetricDefinition.other)
    }
    return Series(name: definition.name, values: values)
  }

  private func histogram(_ label: String, _ dimensions: [(String, String)]) -> HistogramCell? {
    series(label, dimensions).flatMap { histograms[$0] }
  }

  // MARK: swift-metrics

  /// A counter's series.
  public func makeCounter(label: String, dimensions: [(String, String)]) -> any CounterHandler {
    series(label, dimensions).flatMap { counters[$0] } ?? IgnoredMetric()
  }

  /// A histogram's series.
  public func makeRecorder(
    label: String, dimensions: [(String, String)], aggregate: Bool
  ) -> any RecorderHandler {
    histogram(label, dimensions) ?? IgnoredMetric()
  }

  /// A histogram's series.
  public func makeTimer(label: String, dimensions: [(String, String)]) -> any TimerHandler {
    histogram(label, dimensions) ?? IgnoredMetric()
  }

  /// Does nothing: a series exists as long as the process.
  public func destroyCounter(_ handler: any CounterHandler) {}
  /// Does nothing: a series exists as long as the process.
  public func destroyRecorder(_ handler: any RecorderHandler) {}
  /// Does nothing: a series exists as long as the process.
  public func destroyTimer(_ handler: any TimerHandler) {}
}
