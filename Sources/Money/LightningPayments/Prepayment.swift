import Leases
import Market
import Payments

/// Rented time that no agreed reading covers yet.
public struct UnbilledTime: Hashable, Sendable {
  let start: Timestamp
  let end: Timestamp
  /// What it costs, in micro-units.
  public let micros: Int64
  /// Whether the node is only about to buy it.
  let isPlanned: Bool

  /// Time that the node is about to buy.
  public init(from start: Timestamp, to end: Timestamp, micros: Int64) {
    self.start = start
    self.end = end
    self.micros = min(micros, Payment.amounts.upperBound)
    isPlanned = true
  }

  /// The rest of an open lease. Time without readings is not assumed to be owed, or a provider could wait to be paid.
  package init(restOf charge: Charge, _ rules: LeaseRules, now: Timestamp) {
    let terms = charge.sale.terms
    let unread = max(terms.start, charge.reading?.time ?? .zero, now - 2 * rules.readingMilliseconds)
    // Time is billed in whole seconds, so a start within one would make the rest look more expensive than it is.
    start = unread.roundedDown(to: .second)
    end = terms.end
    micros = charge.sale.micros(from: start, to: end)
    isPlanned = false
  }

  /// What so much time costs at its price.
  fileprivate func micros(for milliseconds: TimeSpan) -> Int64 {
    Int64(clamping: Int128(micros) * Int128(max(0, milliseconds)) / Int128(max(1, end - start)))
  }
}

/// Decides how much a renter pays a provider that has no deposit to draw on.
///
/// A prepayment rests on trust, and each payment costs a routing fee. So the renter uses its credit, pays for a few
/// minutes beyond it, and pays again when half of those are used.
package struct Prepayment {
  /// How much time is paid ahead.
  package let spanMilliseconds: TimeSpan
  /// The leases that the provider lets the renter pay as it goes.
  private var running: [UnbilledTime] = []
  /// Those that start later, which it holds only if they are covered in full.
  private var bookings: [UnbilledTime] = []

  package init(_ leases: [UnbilledTime], aheadMilliseconds: TimeSpan, _ rules: LeaseRules, now: Timestamp) {
    spanMilliseconds = max(aheadMilliseconds, 4 * rules.readingMilliseconds)
    var ends: Set<Timestamp> = []
    for lease in leases.sorted(by: { $0.start < $1.start }) {
      if lease.start <= now + rules.immediateMilliseconds || ends.contains(lease.start) {
        running.append(lease)
        ends.insert(lease.end)
      } else {
        bookings.append(lease)
      }
    }
  }

  /// The most that is paid ahead for the planned leases, in micro-units.
  package var trustedMicros: Int64 {
    running.filter(\.isPlanned).sum { min($0.micros, $0.micros(for: spanMilliseconds)) } + plannedBookingMicros
  }

  package var hasPlannedBooking: Bool { plannedBookingMicros > 0 }

  private var plannedBookingMicros: Int64 { bookings.filter(\.isPlanned).sum(\.micros) }

  /// What has to be paid now; 0 for nothing.
  ///
  /// - Parameters:
  ///   - debtMicros: what is owed; negative if the renter has paid ahead.
  ///   - creditMicros: the credit and the deposits that cover leases too.
  package func dueMicros(debtMicros: Int64, creditMicros: Int64) -> Int64 {
    let cover = creditMicros - debtMicros
    // A booking is prepaid only on a confirmed plan. Once it is covered, the running leases must not use that up.
    let bookedMicros = bookings.filter { !$0.isPlanned }.sum(\.micros)
    let spare = cover - plannedBookingMicros - (cover >= bookedMicros ? bookedMicros : 0)
    let hasLeases = !running.isEmpty || hasPlannedBooking
    if hasLeases, spare < cost(ofNext: spanMilliseconds / 2) {
      return max(debtMicros, cost(ofNext: spanMilliseconds) - spare)
    }
    let worthwhileMicros = running.sum { $0.micros(for: spanMilliseconds) }
    return debtMicros >= worthwhileMicros ? debtMicros : 0
  }

  private func cost(ofNext milliseconds: TimeSpan) -> Int64 {
    guard let first = running.first else { return 0 }
    return running.sum { $0.micros(for: min($0.end, first.start + milliseconds) - $0.start) }
  }
}
