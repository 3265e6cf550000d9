import Market
import NodeAPI

/// The prices of a day-ahead market.
package struct PriceCurve: Equatable, Sendable {
  package struct Step: Equatable, Sendable {
    package var times: Range<Timestamp>
    /// The price of a kWh, which may be negative.
    package let micros: Int64

    package init(times: Range<Timestamp>, micros: Int64) {
      self.times = times
      self.micros = micros
    }
  }

  /// Ascending, with gaps where a price is missing.
  package var steps: [Step]
  /// How the file with these prices was read.
  package var file: PriceFileDocument?

  package init(steps: [Step] = []) { self.steps = steps }

  /// The first step that ends after `time`.
  package func step(from time: Timestamp) -> Step? {
    var low = 0
    var high = steps.count
    while low < high {
      let middle = (low + high) / 2
      if steps[middle].times.upperBound <= time { low = middle + 1 } else { high = middle }
    }
    return low < steps.count ? steps[low] : nil
  }
}
