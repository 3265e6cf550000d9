import Market

/// Spaces out bytes so that they keep to a rate, by the generic cell rate algorithm.
struct Pacer: Sendable {
  /// When the bytes so far will have been paid for, in microseconds since the Unix epoch.
  private var paidUntil: Int64 = 0
  private var lastCharge = Timestamp.zero

  /// Counts bytes, and returns for how many milliseconds the sender has to pause.
  mutating func charge(_ byteCount: Int, bytesPerSecond: Int64, burstMilliseconds: TimeSpan, now: Timestamp) -> TimeSpan
  {
    // If the clock is set back, the debt moves with it.
    if now < lastCharge { paidUntil -= (lastCharge - now).milliseconds * 1000 }
    lastCharge = now
    let cost = (Int64(byteCount) * 1_000_000 + bytesPerSecond - 1) / bytesPerSecond
    paidUntil = max(paidUntil, (now - burstMilliseconds).milliseconds * 1000) + cost
    return max(0, Timestamp(milliseconds: paidUntil / 1000) - now)
  }
}

/// A relay's bandwidth.
struct TrafficMeter: Sendable {
  private static let burstMilliseconds: TimeSpan = 100
  /// The most that a quiet circuit may send without waiting for the busy ones.
  private static let quietBytesPerSecond: Int64 = 4096
  private static let quietBurstMilliseconds: TimeSpan = 4000

  private var pacer = Pacer()

  /// Counts bytes, and returns for how many milliseconds a busy circuit has to pause.
  mutating func charge(_ byteCount: Int, _ limits: RelayLimits, now: Timestamp) -> TimeSpan {
    pacer.charge(byteCount, bytesPerSecond: limits.bytesPerSecond, burstMilliseconds: Self.burstMilliseconds, now: now)
  }

  /// Counts bytes against a circuit's share of the bandwidth; false if they exceed it.
  ///
  /// A quiet circuit does not wait behind the others. Otherwise a large copy would delay keystrokes, and on a slow relay
  /// make links time out.
  static func staysQuiet(_ circuit: inout Pacer, with byteCount: Int, _ limits: RelayLimits, now: Timestamp) -> Bool {
    let share = min(quietBytesPerSecond, max(1, limits.bytesPerSecond / Int64(limits.circuits)))
    var charged = circuit
    let excess = charged.charge(byteCount, bytesPerSecond: share, burstMilliseconds: quietBurstMilliseconds, now: now)
    if excess == 0 { circuit = charged }
    return excess == 0
  }
}
