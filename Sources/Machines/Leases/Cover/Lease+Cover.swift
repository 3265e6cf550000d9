import Market
import Settlement

/// What a provider does about a renter's cover: who is let in, which bookings lapse, and what a lease has cost it.
extension Lease {
  private static let checkMilliseconds: TimeSpan = 60_000

  /// When the renter's funds run out; nil when they last for the whole window, or nothing is known yet.
  var fundsEnd: Timestamp? {
    guard case .partial(let runsOut?)? = cover?.extent, runsOut < sale.terms.end else { return nil }
    return runsOut
  }

  /// Whether the renter has nothing left to pay with.
  func isOutOfFunds(_ rules: LeaseRules, now: Timestamp) -> Bool {
    guard let fundsEnd else { return false }
    // The last reading before a pause leaves a little over. That must not restart the machine.
    if record.isPaused { return fundsEnd < now + rules.readingMilliseconds }
    if record.isAccepted { return fundsEnd <= now }
    guard let since = meteredUntil else { return fundsEnd <= max(now, sale.terms.start) }
    // However small its funds are, a renter gets the time to check the machine.
    return max(fundsEnd, since + Self.checkMilliseconds) <= now
  }

  /// Whether the renter may be given a machine that it does not have yet.
  func isAdmitted(_ rules: LeaseRules, now: Timestamp) -> Bool {
    guard let cover else { return false }
    if record.isAccepted || cover.extent == .full { return true }
    return !(cover.isRequiredInFull && notes.mayLapse) && !isOutOfFunds(rules, now: now)
  }

  /// From when on the renter's funds allow it to come in.
  func entryTime(_ rules: LeaseRules) -> Timestamp {
    guard notes.entered == nil, record.ready == nil else { return opening(rules) }
    // A sale could take the machine away again without notice.
    guard !isEncumbered else { return sale.terms.start }
    return sale.terms.start - min(sale.terms.start - opening(rules), cover?.earlyEntryMilliseconds ?? 0)
  }

  // MARK: Lapsing

  /// Starts or clears the deadline of an uncovered booking, and ends a lease that the provider no longer holds.
  ///
  /// - Parameter isExtension: whether the lease continues one that is running, which makes the two one purchase.
  mutating func enforceCover(_ signer: LeaseSigner, _ rules: LeaseRules, isExtension: Bool, now: Timestamp) {
    coverDeadline = nil
    guard let cover, !record.hasEnd, now < sale.terms.end else { return }
    let isJustSold = origin == .new
    origin = .stored
    let isUncovered = notes.mayLapse && !record.isAccepted && cover.extent != .full
    if cover.isRevoked, isUncovered || record.isPaused {
      end(.unpaid, fault: .renter, note: "the provider's credit for strangers is used up", signer, now: now)
      return
    }
    let isAdmitted = isAdmitted(rules, now: now)
    guard isUncovered, !(isExtension && isAdmitted) else {
      if !record.isAccepted { notes.uncovered = nil }
      return
    }
    // A purchase of the next free hours is paid as it goes.
    let waitingSince = notes.uncovered?.since ?? now
    let isImmediate = sale.terms.start - waitingSince <= rules.immediateMilliseconds
    if isAdmitted, isImmediate || now >= sale.terms.start { return }
    let grace = cover.isRequiredInFull && isJustSold ? 0 : rules.coverWithinMilliseconds
    let uncovered = notes.uncovered ?? Period(since: now, until: now + grace)
    notes.uncovered = uncovered
    if now >= uncovered.until {
      end(.unpaid, fault: .renter, note: "the booking was not covered in time", signer, now: now)
    } else if !isAdmitted || uncovered.until < sale.terms.start {
      coverDeadline = uncovered.until
    }
  }

  // MARK: What the lease costs the provider

  /// The time of the last reading while the meter runs. The start command runs before the renter's check, so the
  /// time until then counts against its funds too.
  private var meteredUntil: Timestamp? {
    guard let ready = record.ready?.ready, !record.isPaused else { return nil }
    return record.isAccepted ? (record.reading ?? zeroReading).time : max(sale.terms.start, ready.time)
  }

  /// From when on the accounts have to know the moment at which the renter's funds run out.
  func dueTime(_ rules: LeaseRules) -> Timestamp {
    min(opening(rules), sale.terms.start - rules.pauseAfterMilliseconds)
  }

  func booking(_ rules: LeaseRules, now: Timestamp) -> Booking {
    // Without a worker there is never a final reading.
    let isClosed = notes.isClosed || now >= settlingEnd(rules)
    let earlyEnd = min(endTime ?? sale.terms.start, sale.terms.start)
    let earlyMicros = notes.entered.map { sale.micros(from: $0, to: earlyEnd) } ?? 0
    let unbilled = unbilledGPUSeconds(rules, now: now)
    // A restart of this node excuses the wait for the check, although the container has run on.
    let longestWait = sale.gpuSeconds(from: sale.terms.start, to: sale.terms.start + unpaidWaitMilliseconds(rules))
    let unchecked = min(uncheckedGPUSeconds, unbilled + min(notes.excusedGPUSeconds, longestWait))
    let held = waitedGPUSeconds(now: now) + commitment.freelyHeldGPUSeconds(rules)
    return Booking(
      sale: sale, phase: isClosed ? .closed : now < dueTime(rules) ? .future : .due, stopTime: stopTime,
      meteredUntil: meteredUntil, wantsEarlyEntry: notes.entered == nil && now < sale.terms.start && !record.hasEnd,
      earlyMicros: earlyMicros + sale.micros(gpuSeconds: unchecked),
      heldMicros: sale.micros(gpuSeconds: held + max(0, unbilled - unchecked)),
      awaitsCover: notes.uncovered != nil)
  }

  /// The start command runs until a late check without being billed, as it does before the window.
  private var uncheckedGPUSeconds: Int64 {
    guard let ready = record.ready?.ready else { return 0 }
    return sale.gpuSeconds(from: max(sale.terms.start, ready.time) + Self.checkMilliseconds, to: billingStart)
  }

  /// An uncovered booking keeps others from buying its hours. That counts as if its GPUs were held for as long.
  private func waitedGPUSeconds(now: Timestamp) -> Int64 {
    guard let since = notes.uncovered?.since else { return 0 }
    let until = min(now, notes.stop?.seen ?? now, sale.terms.start, since + sale.duration)
    return sale.gpuSeconds(from: since, to: until)
  }

  /// The GPU time of the window that has passed, or can no longer be sold, without being billed.
  private func unbilledGPUSeconds(_ rules: LeaseRules, now: Timestamp) -> Int64 {
    let start = sale.terms.start
    var billed = record.reading?.gpuSeconds ?? 0
    var until = record.isAccepted && now < sale.terms.end ? meteredUntil ?? now : now
    if let stop = notes.stop {
      // What is owed for the rest of the window does not make up for hours that cannot be resold.
      billed = min(billed, sale.gpuSeconds(from: start, to: stop.seen))
      // The bill of an abandoned lease includes its pause, which no credit has covered, and does not tell it apart.
      if commitment.abandonedGPUSeconds > 0 { billed = 0 }
      let slots = max(0, stop.seen + rules.saleLeadMilliseconds - start + rules.slotMilliseconds - 1)
      until = record.isInterrupted ? stop.seen : start + slots / rules.slotMilliseconds * rules.slotMilliseconds
    } else if record.hasEnd {
      return 0
    }
    return max(0, sale.gpuSeconds(from: start, to: min(until, sale.terms.end)) - billed - notes.excusedGPUSeconds)
  }

  /// When the lease's cover or cost next changes by itself.
  func coverWakes(_ rules: LeaseRules, now: Timestamp) -> [Timestamp?] {
    guard own == .provider, !record.hasEnd, now < sale.terms.end else { return [] }
    let isWaiting = now >= sale.terms.start ? meteredUntil == nil || !record.isAccepted : cover?.extent != .full
    let nextInterval = now.roundedDown(to: rules.readingMilliseconds) + rules.readingMilliseconds
    return [
      dueTime(rules), entryTime(rules), notes.uncovered?.until, fundsEnd,
      fundsEnd.map { $0 - rules.pauseAfterMilliseconds }, isWaiting ? nextInterval : nil,
      record.isAccepted ? nil : meteredUntil.map { $0 + Self.checkMilliseconds },
    ]
  }
}

extension Booking {
  /// The booking of a sold lease that is long over. Without notes, no held time is known of it.
  public init(past sale: Sale, record: LeaseRecord, notes: LeaseNotes?, _ rules: LeaseRules) {
    var known = notes ?? LeaseNotes()
    if notes == nil { known.excusedGPUSeconds = sale.gpuSeconds(from: sale.terms.start, to: sale.terms.end) }
    let lease = Lease(sale, own: .provider, record: record, notes: known, origin: .stored)
    self = lease.booking(rules, now: sale.terms.end + rules.memoryMilliseconds)
  }
}
