import Market

/// When the core is restored from the store because of a proof of fraud. A proof is cheap to make and restoring is
/// expensive, so one restore serves several proofs, and a pause ten times as long as it took follows each.
struct RebuildSchedule {
  private static let pausePerDuration: Int64 = 10

  /// Whether a proof has voided something that the core has applied.
  var isWanted = false
  private var earliest = Timestamp.zero

  /// The earliest time of the next restore; nil when none is wanted.
  var next: Timestamp? { isWanted ? earliest : nil }

  /// Whether a restore is wanted and may begin.
  func isDue(now: Timestamp) -> Bool { isWanted && now >= earliest }

  /// Notes the end of a restore; one that was not complete is wanted again.
  mutating func done(started: Timestamp, ended: Timestamp, isWhole: Bool) {
    isWanted = !isWhole
    earliest = ended + max(0, ended - started) * Self.pausePerDuration
  }
}
