import Market

/// A renter whose node was off pays for the time in which the machine has waited for its check.
///
/// Only the renter knows why it is late, and only the provider knows whether the machine could have been used meanwhile.
/// So the renter states its absence in the check, and the provider bills the part of it in which the machine was up.
extension Lease {
  /// While a renter's node waits to check a machine, it looks at the lease this often. A longer gap shows that it was asleep.
  private static let attendanceMilliseconds: TimeSpan = 60_000

  // MARK: The renter

  mutating func noteAttendance(now: Timestamp) {
    guard !record.isAccepted else { return }
    let unbroken = watch.attendance.flatMap { now - $0.until <= 2 * Self.attendanceMilliseconds ? $0 : nil }
    watch.attendance = Period(since: unbroken?.since ?? now, until: now)
  }

  func nextAttendance(now: Timestamp) -> Timestamp? {
    let isWaiting = notes.paysForLateness && !record.isAccepted && !record.hasEnd
    return isWaiting && (sale.terms.start..<sale.terms.end).contains(now) ? now + Self.attendanceMilliseconds : nil
  }

  /// For how long a ready machine has waited for this node. Like an absence, this is free with interruptible hours.
  func lateMilliseconds(for ready: Ready, _ rules: LeaseRules) -> UInt32 {
    guard notes.paysForLateness, sale.terms.tier == .firm, let arrival = watch.attendance?.since else { return 0 }
    let late = arrival - max(sale.terms.start, ready.time)
    // A shorter time may be only the difference between two clocks.
    return late > rules.skewMilliseconds ? UInt32(clamping: min(late, unpaidWaitMilliseconds(rules))) : 0
  }

  // MARK: The provider

  mutating func noteWaiting(now: Timestamp) {
    guard !record.isAccepted else { return }
    let isUsable = work.isRunning && !imageState.isPending && !givenPause && !path.isBlocked(now: now)
    meter.waitingSince = isUsable ? max(meter.waitingSince ?? now, runsSince) : nil
  }

  /// The first moment that the provider bills.
  var billingStart: Timestamp {
    guard let check = startingCheck else { return sale.terms.start }
    return max(zeroReading.time, min(meter.waitingSince ?? check.time, check.time))
  }

  /// The check from which money runs. In an extension, the machine has run on.
  var startingCheck: Check? { record.setup?.setup.continues == nil ? record.ready?.check : nil }
}
