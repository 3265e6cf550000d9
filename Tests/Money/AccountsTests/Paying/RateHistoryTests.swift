import Accounts
import Market
import Payments
import Testing

@testable import LeaseFixtures

@Suite("The history of rates")
struct RateHistoryTests {
  private let day: TimeSpan = 86_400_000
  /// 2026-12-01T00:00Z.
  private let firstDay = Timestamp(milliseconds: 1_796_083_200_000)
  private let old = PaymentMethod.exampleToken(rate: 1_100_000, source: "ECB")
  private let new = PaymentMethod.exampleToken(rate: 1_050_000, source: "ECB")

  @Test("a replaced rate is valid for the grace period from its replacement, and never again")
  func grace() {
    var history = RateHistory()
    _ = history.update(with: .taking(old), now: firstDay)
    let replacement = firstDay + 5 * day
    #expect(history.update(with: .taking(new), now: replacement).accepts(old))
    #expect(history.update(with: .taking(new), now: replacement + 3 * day - 1).accepts(old))
    #expect(!history.update(with: .taking(new), now: replacement + 3 * day).accepts(old))
    var lenient = MoneyPolicy.taking(new)
    lenient.rateGraceMilliseconds = 30 * day
    #expect(!history.update(with: lenient, now: replacement + 4 * day).accepts(old))
  }

  @Test("the source of a rate does not matter, but a made-up rate and a former address are not accepted")
  func accepted() {
    var history = RateHistory()
    _ = history.update(with: .taking(old), now: firstDay)
    var moved = old
    moved.address = "0x" + String(repeating: "a", count: 40)
    let policy = history.update(with: .taking(moved), now: firstDay)
    #expect(!policy.accepts(old))
    moved.rate = Rate(micros: 1_100_000, source: "another day")
    #expect(policy.accepts(moved))
    moved.rate = Rate(micros: 1_100_001, source: "ECB")
    #expect(!policy.accepts(moved))
  }

  @Test("a rate that has not changed for a week says when it was set, until its source changes")
  func age() throws {
    var history = RateHistory()
    _ = history.update(with: .taking(old), now: firstDay)
    #expect(history.update(with: .taking(old), now: firstDay + 7 * day).methods == [old])
    let later = firstDay + 40 * day
    let stale = try #require(history.update(with: .taking(old), now: later).methods[0].rate)
    #expect(stale.source == "ECB, set 2026-12-01")
    #expect(stale.staleDate(now: later)?.description == "2026-12-01")
    let renewed = PaymentMethod.exampleToken(rate: 1_100_000, source: "ECB today")
    #expect(history.update(with: .taking(renewed), now: later).methods == [renewed])
  }

  @Test("the date fits into the longest source")
  func longSource() {
    var history = RateHistory()
    let wordy = MoneyPolicy.taking(.exampleToken(rate: 2_000_000, source: String(repeating: "é", count: 40)))
    _ = history.update(with: wordy, now: firstDay)
    let rate = history.update(with: wordy, now: firstDay + 40 * day).methods[0].rate
    #expect(rate?.source.hasSuffix("é, set 2026-12-01") == true)
  }

  @Test(
    "a rate is stale by the date in its source, unless it is a peg",
    arguments: [
      (1_080_000, "ECB 2026-11-23", "2026-11-23"), (1_080_000, "ECB (2026-10-22T16:00)", "2026-10-22"),
      (1_080_000, "ECB 2026-11-24", nil), (1_080_000, "ECB 2026-02-30", nil), (1_080_000, "ECB 9999-12-31", nil),
      (1_080_000, "mean of 2026-10-01 to 2026-11-30", nil), (1_000_000, "par since 2020-01-01", nil),
    ] as [(Int64, String, String?)])
  func staleness(micros: Int64, source: String, date: String?) throws {
    let rate = try #require(Rate(micros: micros, source: source))
    #expect(rate.staleDate(now: firstDay)?.description == date)
  }
}
