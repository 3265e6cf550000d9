import Market
import Settlement

/// How much of a lease its renter owes if it leaves a machine that works. Leaving later never owes less.
struct Commitment {
  private let sale: Sale
  private let record: LeaseRecord
  private let notes: LeaseNotes
  private let isUncovered: Bool
  private let immediateMilliseconds: TimeSpan
  /// A renter that is there checks its machine within this time.
  private static let checkMilliseconds: TimeSpan = 60_000

  init(of lease: Lease) {
    sale = lease.sale
    record = lease.record
    notes = lease.notes
    isUncovered = notes.uncovered != nil || lease.coverDeadline != nil
    immediateMilliseconds = lease.immediateMilliseconds
  }

  /// The moment before which all hours are owed; zero if only the time used is.
  func end(leavingAt time: Timestamp) -> Timestamp {
    let terms = sale.terms
    guard terms.tier == .firm, notes.filesLostAt == nil else { return .zero }
    guard let freeUntil = notes.freeUntil else { return owesAllByEarlierTerms(leavingAt: time) ? terms.end : .zero }

    // An uncovered booking could be left to lapse for nothing.
    if !record.isAccepted, time < terms.start, time <= freeUntil || isUncovered { return .zero }
    guard notes.earlyEnd == .timeUsed else { return terms.end }

    let rentalStart = notes.rentalStart ?? terms.start
    let heldMilliseconds = min(time, rentalStart) - freeUntil
    guard heldMilliseconds > 0 else { return .zero }
    // A claim on resold hours knows only whether their holder owes all of them or none.
    return sale.withheld.isEmpty ? min(terms.end, rentalStart + heldMilliseconds) : terms.end
  }

  /// A lease keeps the terms of its sale, by which a booking costs its whole price until it is about to start.
  private func owesAllByEarlierTerms(leavingAt time: Timestamp) -> Bool {
    let isNewMachine = !record.isAccepted && notes.rentalStart == nil
    return notes.earlyEnd != .timeUsed || (isNewMachine && sale.terms.start - time > immediateMilliseconds)
  }

  /// What is owed if the renter stayed away, did not pay, or named an image that does not start, whoever ended the lease
  /// then. That is as much as leaving would have cost, and the renter's node does not sign for it by itself.
  var abandonedGPUSeconds: Int64 {
    if let statement = record.providerEndStatement?.end, statement.fault == .renter, !statement.isPathFailure,
      !record.hasLapsed
    {
      return committedGPUSeconds(at: statement.time)
    }
    guard let stop = notes.stop, stop.cause == .renterLeft else { return 0 }
    return abandonedGPUSeconds(leavingAt: stop.time)
  }

  /// No meter runs while a machine waits for its renter's check or payment, but leaving then must not save that time.
  func abandonedGPUSeconds(leavingAt time: Timestamp) -> Int64 {
    let pause = record.reading?.pause
    let isUnpaid = pause?.hasBegun == true && pause?.reason == .credit
    let checkDeadline = sale.terms.start + Self.checkMilliseconds
    let wasReadyInTime = record.ready.map { $0.ready.time <= checkDeadline } ?? false
    let isUnchecked = !record.isAccepted && wasReadyInTime && time > checkDeadline
    return isUnpaid || isUnchecked ? committedGPUSeconds(at: time) : 0
  }

  private func committedGPUSeconds(at time: Timestamp) -> Int64 {
    guard notes.freeUntil != nil else { return 0 }
    return max(0, sale.gpuSeconds(from: sale.terms.start, to: end(leavingAt: time)) - notes.excusedGPUSeconds)
  }

  /// The free minutes of a booking that its renter has cancelled, in which nobody else could buy the hours.
  func freelyHeldGPUSeconds(_ rules: LeaseRules) -> Int64 {
    guard let stop = notes.stop, let freeUntil = notes.freeUntil, stop.cause == .renterLeft, notes.uncovered == nil,
      max(stop.seen, freeUntil) < notes.rentalStart ?? sale.terms.start
    else { return 0 }
    let soldAt = freeUntil - rules.freeHoldMilliseconds
    return sale.gpuSeconds(from: soldAt, to: min(stop.seen, freeUntil, soldAt + sale.duration))
  }
}
