import Market
import Settlement

/// Why a renter's node does not sign a reading by itself.
public enum Objection: Hashable, Sendable {
  /// It counts time before the check, in a pause or after the end.
  case tooMuch
  /// It counts more time without a look at the machine than ``LeaseRules/unseenMilliseconds``.
  case unseen
  /// The machine does not answer.
  case noAnswer
}

/// The renter's side of readings: it signs what its own clock and its own look at the machine bear out.
extension Lease {
  /// What a renter has seen of the machine.
  struct Watch: Hashable {
    var isLooking = false
    /// Whether the machine has answered since the last signature.
    var hasAnswered = false
    /// The GPU-seconds that were signed since it last answered.
    var unseen: Int64 = 0
    var objection: Objection?
    /// The reading that waits for this node's clock, or for the look. A later one does not push it aside, or with clocks
    /// that are far apart none would ever be signed.
    var waiting: SignedReading?
  }

  mutating func countersign(
    _ signer: LeaseSigner, _ rules: LeaseRules, now: Timestamp, into effects: inout [LeaseEffect]
  ) {
    let waiting = watch.waiting.take()
    guard let latest = record.claimedReading else { return watch.objection = nil }
    let agreed = record.agreedReading?.reading ?? zeroReading
    var claim = latest
    if min(latest.reading.time, stopTime) > now, let waiting, waiting.reading.number > agreed.number { claim = waiting }
    let reading = claim.reading
    guard reading.gpuSeconds <= ceiling(at: reading.time) else { return watch.objection = .tooMuch }
    let added = max(0, reading.gpuSeconds - agreed.gpuSeconds - givenBack)
    if added > 0 {
      guard watch.unseen + added <= sale.gpuSeconds(from: .zero, to: .zero + rules.unseenMilliseconds) else {
        return watch.objection = .unseen
      }
      watch.waiting = claim
      guard now >= min(reading.time, stopTime) else { return }
      // A machine that is paused or wiped cannot answer.
      if LeaseState(of: sale, record: record, now: now) == .ready, !watch.hasAnswered {
        guard !watch.isLooking, now >= nextTry else { return }
        watch.isLooking = true
        return effects.append(.look(sale.trade))
      }
    }
    watch = Watch(isLooking: watch.isLooking, unseen: watch.hasAnswered ? 0 : watch.unseen + added)
    add(claim.countersigned(by: signer.identity, network: signer.network))
  }

  mutating func looked(answers: Bool, _ rules: LeaseRules, now: Timestamp) {
    (watch.isLooking, watch.hasAnswered) = (false, answers)
    if !answers { (watch.objection, nextTry) = (.noAnswer, now + rules.retryMilliseconds) }
  }

  mutating func accept(_ reading: Reading, _ signer: LeaseSigner) {
    guard own == .renter, let claim = record.claimedReading, claim.reading == reading else { return }
    watch.unseen = 0
    add(claim.countersigned(by: signer.identity, network: signer.network))
  }
}
