import Testing

@testable import NodeAPI

/// Issued files contain these forms, so the expected values must never change.
@Suite("Numbers and times in issued files")
struct IssuedTextTests {
  @Test("amounts have two to six decimals, no grouping and a plain minus")
  func amounts() {
    let micros: [Int64] = [0, 1, -462_500, 2_100_000, .min]
    let expected = ["0.00", "0.000001", "-0.4625", "2.10", "-9223372036854.775808"]
    #expect(micros.map { IssuedText.amount(micros: $0) } == expected)
  }

  @Test("percentages have only the decimals that they need")
  func percentages() {
    #expect([0, 5, 250, 10_000].map(IssuedText.percent) == ["0%", "0.05%", "2.5%", "100%"])
  }

  @Test("durations leave out empty units")
  func durations() {
    #expect([0, 59, 3601, 2_595_661].map(IssuedText.duration) == ["0s", "59s", "1h1s", "30d1h1m1s"])
  }

  @Test("moments are in UTC, rounded down to the minute and limited to the years 1970 to 9999")
  func moments() {
    let expected = ["1970-01-01 00:00 UTC", "2001-09-09 01:46 UTC", "9999-12-31 23:59 UTC"]
    #expect([-1, 1_000_000_000_000, .never].map(EvidenceFormat.moment) == expected)
  }
}
