/// Decides when a rented machine has been forgotten. Time that it has not seen counts as busy.
package struct IdleWatch: Sendable {
  package static let limitsMs: ClosedRange<Int64> = 60_000...30 * 86_400_000
  package static let intervalMs: Int64 = 15_000
  private static let longestGapMs: Int64 = 4 * intervalMs
  private static let longestWarningMs: Int64 = 300_000

  private let limitMs: Int64
  private var busyMs: Int64
  private var observedMs: Int64

  package init(limitMs: Int64, now: Int64) {
    self.limitMs = limitMs
    busyMs = now
    observedMs = now
  }

  /// - Parameter loadPercents: one for each GPU; nil where it is not measured, and none if the machine has not answered.
  package mutating func observe(isConnected: Bool, loadPercents: [Int64?], now: Int64) {
    let isIdle = !isConnected && !loadPercents.isEmpty && loadPercents.allSatisfy { $0 == 0 }
    let hasGap = !(0...Self.longestGapMs).contains(now - observedMs)
    if !isIdle || hasGap { busyMs = now }
    observedMs = now
  }

  package var isDue: Bool { observedMs >= busyMs + limitMs }

  /// When the lease ends, once that is near enough for a warning.
  package var warnedEndMs: Int64? {
    let endMs = busyMs + limitMs
    return endMs - observedMs <= min(Self.longestWarningMs, limitMs / 2 + Self.intervalMs / 2) ? endMs : nil
  }
}
