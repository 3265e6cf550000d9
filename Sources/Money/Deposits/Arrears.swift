import Market

/// Whether a renter's vouchers keep up with its leases.
///
/// A deposit pays nothing by itself. A renter that signed no vouchers could use up its cover and then withdraw all of
/// it, so the deposit counts only while everything that was due a moment ago has been paid.
package struct Arrears: Sendable {
  /// What the renter has to have paid in all to be up to date, and since when.
  private var due: (totalMicros: Int64, since: Timestamp)?
  private var isFirstNote = true

  package init() {}

  /// Notes what the renter has paid in all and what it owes now.
  package mutating func note(paidMicros: Int64, owedMicros: Int64, isPaused: Bool, now: Timestamp) {
    // A renter that was paused before this node started has had its grace.
    let wasLate = exchange(&isFirstNote, with: false) && isPaused
    let total = paidMicros + owedMicros
    if owedMicros <= 0 {
      due = nil
    } else if let earlier = due, paidMicros < earlier.totalMicros {
      due = (min(earlier.totalMicros, total), earlier.since)
    } else {
      due = (total, wasLate ? .zero : now)
    }
  }

  /// Whether something has been unpaid for longer than `grace` milliseconds.
  package func isLate(grace: TimeSpan, now: Timestamp) -> Bool { due.map { now > $0.since + grace } ?? false }
}
