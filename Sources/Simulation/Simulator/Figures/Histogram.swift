import Market

/// Counts spans by milliseconds. The last bucket holds all longer spans.
public struct Histogram: Sendable, Equatable {
  private var counts: [Int64] = Array(repeating: 0, count: 60_001)
  /// Number of spans.
  public private(set) var count: Int64 = 0

  /// Creates an empty histogram.
  public init() {}

  public mutating func add(_ milliseconds: TimeSpan) {
    counts[Int(max(0, min(milliseconds.milliseconds, Int64(counts.count - 1))))] += 1
    count += 1
  }

  /// Number of spans that are not longer than `milliseconds`.
  public func count(atMost milliseconds: TimeSpan) -> Int64 {
    counts.prefix(Int(max(0, milliseconds)) + 1).reduce(0, +)
  }

  /// The smallest span that at least `perMille` thousandths of all spans do not exceed; nil when the histogram is
  /// empty.
  public func percentile(perMille: Int64) -> Int64? {
    let rank = (count * perMille + 999) / 1000
    var seen: Int64 = 0
    for (span, count) in counts.enumerated() where count > 0 {
      seen += count
      if seen >= rank { return Int64(span) }
    }
    return nil
  }
}
