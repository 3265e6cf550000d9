import Market
import Records

/// Why a renter's node does not sign a reading by itself.
public enum Objection: Hashable, Sendable {
  /// It counts time before the check, in a pause or after the end.
  case tooMuch
  /// It counts more time without a look at the machine than ``LeaseRules/unseenMilliseconds``.
  case unseen
  /// The machine does not answer.
  case noAnswer
  /// It counts time in which the renter tried to get in and could not.
  case lockedOut
  /// It counts time in which the container waited for a download that has stalled or has taken too long.
  case overdueDownload
}

/// The renter's side of readings: it signs what its own clock and its own look at the machine confirm.
extension Lease {
  /// What a renter has seen of the machine.
  struct Watch: Hashable {
    /// The last time in which this node has run without a break before the check.
    var attendance: Period?
    var isLooking = false
    /// Whether the machine has answered since the last signature.
    var hasAnswered = false
    /// When it answered; nil if it failed to at the last look.
    var answerTime: Timestamp?
    /// The GPU-seconds that were signed since it last answered.
    var unseen: Int64 = 0
    /// The numbers of the readings at which it has not answered since then.
    var unansweredReadings: Set<Int64> = []
    var objection: Objection?
    /// The reading that waits for this node's clock, or for the look. A later one does not replace it, or with clocks
    /// that are far apart none would ever be signed.
    var waiting: SignedReading?
    /// Whether a failed look has started the lockout, so that a look has to end it.
    var isSilent = false
    var isProbing = false
    var nextProbe = Timestamp.zero
    /// When the renter last changed what the machine runs.
    var setupChanged: Timestamp?
    /// What the provider's worker last reported.
    var progress: ContainerProgress?
    var downloadClock: DownloadClock?
  }

  mutating func countersign(
    _ signer: LeaseSigner, _ rules: LeaseRules, isOneOfMany: Bool, now: Timestamp, into effects: inout [LeaseEffect]
  ) {
    let waiting = watch.waiting.take()
    guard var unconfirmed = record.unconfirmedReading else {
      watch.objection = nil
      return
    }
    let agreed = record.agreedReading?.reading ?? zeroReading
    if min(unconfirmed.reading.time, stopTime) > now, let waiting, waiting.reading.number > agreed.number {
      unconfirmed = waiting
    }
    let reading = unconfirmed.reading
    let added = max(0, reading.gpuSeconds - agreed.gpuSeconds - owedRest)
    if let objection = objection(to: reading, adding: added, rules) {
      watch.objection = objection
      return
    }
    if added > 0 {
      watch.waiting = unconfirmed
      guard now >= min(reading.time, stopTime) else { return }
      let isAnswerRecent = watch.answerTime.map { ($0..<$0 + LeaseRules.lookMilliseconds).contains(now) } ?? false
      if isOneOfMany, isAnswerRecent { watch.hasAnswered = true }
      // A machine that is paused or wiped cannot answer.
      if LeaseState(of: sale, record: record, now: now) == .ready, !watch.hasAnswered, !predatesLockout(reading, rules)
      {
        look(now: now, into: &effects)
        return
      }
    }
    watch.unseen = watch.hasAnswered ? 0 : watch.unseen + added
    watch.hasAnswered = false
    watch.objection = nil
    watch.waiting = nil
    add(unconfirmed.countersigned(by: signer.identity, as: .renter, network: signer.network))
  }

  /// A machine that does not answer now says nothing about time that was over long before the renter first tried it. Waiting
  /// for an answer would only leave that time unpaid, and so without cover, until the lease ends.
  private func predatesLockout(_ reading: Reading, _ rules: LeaseRules) -> Bool {
    guard notes.lockouts.isOngoing, let lockout = notes.lockouts.latest else { return false }
    return reading.gpuSeconds <= ceiling(at: lockout.since - rules.readingMilliseconds)
  }

  private func objection(to reading: Reading, adding added: Int64, _ rules: LeaseRules) -> Objection? {
    // A commitment that the provider bills may be below the time that has passed, and still include pauses.
    let billsCommitment = reading.time == sale.terms.end && owedRest == 0 && commitment.abandonedGPUSeconds > 0
    if billsCommitment || reading.gpuSeconds > ceiling(at: reading.time, countingLockout: true) { return .tooMuch }
    if reading.gpuSeconds > ceiling(at: reading.time) { return watch.isSilent ? .noAnswer : .lockedOut }
    if added > 0, isDownloadOverdue(at: min(reading.time, stopTime)) { return .overdueDownload }
    if signsUnseenTime { return nil }
    let unseenLimit = sale.gpuSeconds(from: .zero, to: .zero + rules.unseenMilliseconds)
    return added > 0 && watch.unseen + added > unseenLimit ? .unseen : nil
  }

  mutating func look(now: Timestamp, into effects: inout [LeaseEffect]) {
    guard !watch.isLooking, now >= nextTry else { return }
    watch.isLooking = true
    effects.append(.look(sale.trade))
  }

  mutating func looked(_ outcome: EntryOutcome, _ rules: LeaseRules, now: Timestamp) {
    let answers = outcome == .succeeded
    watch.isLooking = false
    watch.hasAnswered = answers
    watch.answerTime = answers ? now : nil
    noteAnswer(answers)
    noteLook(outcome, rules, now: now)
    guard !answers else { return }
    watch.objection = .noAnswer
    nextTry = now + rules.retryMilliseconds
  }

  /// Signs a reading for the owner, whatever this node has seen.
  mutating func accept(_ reading: Reading, _ signer: LeaseSigner) {
    guard own == .renter, let unconfirmed = record.unconfirmedReading, unconfirmed.reading == reading else { return }
    watch.unseen = 0
    add(unconfirmed.countersigned(by: signer.identity, as: .renter, network: signer.network), on: .request)
  }
}
