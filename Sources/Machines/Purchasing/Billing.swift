import Market

/// Converts between time and money at an hourly price.
package enum Billing {
  package static func micros(hourly: Int64, for milliseconds: TimeSpan) -> Int64 {
    Price(micros: hourly).total(gpus: 1, seconds: milliseconds.seconds)?.micros ?? .max
  }

  package static func milliseconds(boughtWith micros: Int64, at hourlyMicros: Int64) -> TimeSpan {
    TimeSpan(clamping: Int128(max(0, micros)) * 3_600_000 / Int128(max(1, hourlyMicros)))
  }

  /// Whether a price has risen by more than a quarter. Such an extension is not bought without a person's consent.
  package static func isSteepRise(from formerMicros: Int64, to micros: Int64) -> Bool {
    micros > highestPrice(after: formerMicros)
  }

  /// The highest price that is no steep rise.
  package static func highestPrice(after formerMicros: Int64) -> Int64 { formerMicros + formerMicros / 4 }
}
