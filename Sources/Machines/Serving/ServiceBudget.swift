import Market
import Purchasing

/// The most that a service may spend in any span of one length.
package struct ServiceBudget: Codable, Hashable, Sendable {
  /// How long before the money runs out the owner is warned.
  static let noticeMs: TimeSpan = 2 * 3_600_000
  private static let yearMs: TimeSpan = 365 * 86_400_000

  package let micros: Int64
  package let periodMs: TimeSpan

  package init(micros: Int64, periodMs: TimeSpan) {
    self.micros = micros
    self.periodMs = periodMs
  }

  /// What a year may cost. Every job has a budget of its own, and this one leaves the decision to the service's.
  package var yearlyMicros: Int64 { Int64(clamping: Int128(micros) * Int128(max(1, Self.yearMs / periodMs))) }

  /// How many machines at this price it pays for around the clock.
  package func affordableCount(hourlyMicros: Int64) -> Int {
    Int(micros / max(1, Billing.micros(hourly: hourlyMicros, for: periodMs)))
  }

  /// Whether it runs out within two hours at this rate of spending.
  package func runsOutSoon(leftMicros: Int64, hourlyMicros: Int64) -> Bool {
    // Otherwise earlier purchases leave the period as fast as new ones enter it.
    guard affordableCount(hourlyMicros: hourlyMicros) == 0 else { return false }
    return Billing.milliseconds(boughtWith: leftMicros, at: hourlyMicros) <= Self.noticeMs
  }
}
