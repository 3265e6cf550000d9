import Market

/// The bytes that a relay has forwarded in a month. It is stored, so that a restart does not renew the budget.
public struct RelayUsage: Hashable, Sendable {
  /// The calendar month in UTC.
  public var month: Month
  /// The bytes forwarded in it.
  public var bytes: Int64

  /// The usage of a month.
  public init(month: Month, bytes: Int64 = 0) {
    self.month = month
    self.bytes = bytes
  }
}

/// Spaces out bytes so that they keep to a rate, by the generic cell rate algorithm.
struct Pacer: Sendable {
  /// When the bytes so far will have been paid for, in microseconds since the Unix epoch.
  private var paidUntil: Int64 = 0
  private var lastCharge = Timestamp.zero

  /// Counts bytes, and returns for how many milliseconds the sender has to pause.
  mutating func charge(_ byteCount: Int, bytesPerSecond: Int64, burstMilliseconds: Int64, now: Timestamp) -> Int64 {
    // If the clock is set back, the debt moves with it.
    if now < lastCharge { paidUntil -= (lastCharge - now) * 1000 }
    lastCharge = now
    let cost = (Int64(byteCount) * 1_000_000 + bytesPerSecond - 1) / bytesPerSecond
    paidUntil = max(paidUntil, (now.milliseconds - burstMilliseconds) * 1000) + cost
    return max(0, paidUntil / 1000 - now.milliseconds)
  }
}

/// A relay's monthly budget and bandwidth.
struct TrafficMeter: Sendable {
  /// Streams stop at this share of the budget, so that readings and payments continue for the rest of the month.
  private static let streamPercent: Int64 = 95
  private static let burstMilliseconds: Int64 = 100
  /// The most that a quiet circuit may send without waiting for the busy ones.
  private static let quietBytesPerSecond: Int64 = 4096
  private static let quietBurstMilliseconds: Int64 = 4000

  private(set) var usage: RelayUsage
  private var pacer = Pacer()

  init(usage: RelayUsage) { self.usage = usage }

  /// Starts a new month when it is due. A clock that is set back does not renew the budget.
  mutating func advance(to now: Timestamp) {
    let month = Month(of: now)
    if month > usage.month { usage = RelayUsage(month: month) }
  }

  func hasBudget(for purpose: CircuitPurpose, _ limits: RelayLimits) -> Bool {
    let percent = purpose == .stream ? Self.streamPercent : 100
    return usage.bytes < limits.bytesPerMonth / 100 * percent
  }

  /// Counts the bytes of a circuit, and returns for how many milliseconds it has to pause.
  ///
  /// A circuit that stays below its share of the bandwidth does not wait behind the others. Otherwise a large copy
  /// would delay keystrokes, and on a slow relay make links time out.
  mutating func charge(_ byteCount: Int, circuit: inout Pacer, _ limits: RelayLimits, now: Timestamp) -> Int64 {
    usage.bytes += Int64(byteCount)
    let pause = pacer.charge(
      byteCount, bytesPerSecond: limits.bytesPerSecond, burstMilliseconds: Self.burstMilliseconds, now: now)
    let share = min(Self.quietBytesPerSecond, max(1, limits.bytesPerSecond / Int64(limits.circuits)))
    var charged = circuit
    let excess = charged.charge(
      byteCount, bytesPerSecond: share, burstMilliseconds: Self.quietBurstMilliseconds, now: now)
    guard excess == 0 else { return pause }
    circuit = charged
    return 0
  }
}
