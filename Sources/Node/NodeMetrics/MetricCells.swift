import CoreMetrics
import Synchronization

/// A counter that several threads can increment without a lock.
final class CounterCell: CounterHandler {
  private let count = Atomic<Int64>(0)

  var value: Int64 { count.load(ordering: .relaxed) }

  func increment(by amount: Int64) { count.wrappingAdd(amount, ordering: .relaxed) }

  func reset() { count.store(0, ordering: .relaxed) }
}

/// The observations of one series. Each costs two additions without a lock.
final class HistogramCell: RecorderHandler, TimerHandler {
  let buckets: MetricBuckets
  /// The buckets; the last one has no bound.
  private let counts: [CounterCell]
  private let sum = CounterCell()

  init(_ buckets: MetricBuckets) {
    self.buckets = buckets
    counts = (0...buckets.bounds.count).map { _ in CounterCell() }
  }

  /// The number of observations in each bucket, and the sum of all.
  var snapshot: (counts: [Int64], sum: Int64) { (counts.map(\.value), sum.value) }

  func record(_ value: Int64) {
    counts[buckets.index(of: value)].increment(by: 1)
    sum.increment(by: value)
  }

  func record(_ value: Double) { record(Int64(exactly: value.rounded()) ?? 0) }

  func recordNanoseconds(_ duration: Int64) { record(duration) }
}

/// Stands for metrics without a definition, and ignores their values.
final class IgnoredMetric: CounterHandler, RecorderHandler, TimerHandler {
  func increment(by amount: Int64) {}
  func record(_ value: Int64) {}
  func record(_ value: Double) {}
  func recordNanoseconds(_ duration: Int64) {}
  func reset() {}
}
