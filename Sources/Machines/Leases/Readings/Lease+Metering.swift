import Market
import Records
import Settlement

/// The provider's side of readings: when it signs one, and when it pauses or ends a lease for money.
extension Lease {
  /// What a provider knows besides the record. A restart forgets it.
  struct Meter: Hashable {
    /// What the worker last reported.
    var usage: Usage?
    /// The time that was taken off the meter on the renter's word alone.
    var goodwillMilliseconds: TimeSpan = 0
    /// The reading at which the worker was last asked whether the renter's work is done.
    var lastAskedReading: Int64?
    /// Since when the machine has been usable without a break, as of the renter's check; nil if it was not usable.
    var waitingSince: Timestamp?
    /// The latest pause. It has no end while it lasts.
    var pause: Period?
    /// Whether a blocked path has caused it.
    var isPausedForPath = false
  }

  /// So many readings without an answer bring the notice of a pause.
  private static let maximumUnsigned: Int64 = 2

  /// Whether the renter has stopped signing readings.
  var isRenterAbsent: Bool {
    (record.reading?.number ?? 0) - (record.agreedReading?.reading.number ?? 0) >= Self.maximumUnsigned
  }

  /// The meter before the first reading. Money runs from the renter's check, less the time by which the renter was late.
  var zeroReading: Reading {
    let checked = startingCheck.map { $0.time - TimeSpan($0.lateMilliseconds) }
    return Reading(trade: sale.trade, number: 0, time: max(sale.terms.start, checked ?? .zero), gpuSeconds: 0)
  }

  /// The highest total that the agreed reading and the clock allow at a moment.
  func ceiling(at time: Timestamp, countingLockout: Bool = false) -> Int64 {
    let agreed = record.agreedReading?.reading ?? zeroReading
    var total = agreed.gpuSeconds
    if record.isAccepted, !agreed.isPaused {
      let until = min(time, billingEnd)
      total += sale.gpuSeconds(from: agreed.time, to: until)
      if !countingLockout { total -= lockedOutGPUSeconds(from: agreed.time, to: until) }
    }
    return time == sale.terms.end ? total + owedRest : total
  }

  /// Takes the worker's report. A meter that has started again no longer shows its earlier run, so that is read now.
  mutating func takeUsage(_ usage: Usage, _ signer: LeaseSigner) {
    let hasRestarted = meter.usage.map { $0.until < usage.since } ?? false
    guard hasRestarted, isKept, !mayLackEndStatements, !record.hasEnd, !record.isInterrupted else {
      meter.usage = usage
      return
    }
    let last = record.reading ?? zeroReading
    let earlierRun = metered(after: last)
    meter.usage = usage
    guard earlierRun.gpuSeconds > last.gpuSeconds else { return }
    let next = metered(after: earlierRun)
    add(SignedReading(next, by: signer.identity, as: .provider, network: signer.network), on: .worker)
  }

  /// Signs the reading that is due.
  mutating func read(_ signer: LeaseSigner, _ rules: LeaseRules, now: Timestamp) {
    guard hasWorker, cover != nil else { return }
    let last = record.reading ?? zeroReading
    let isOver = record.hasEnd || now >= sale.terms.end
    guard let next = isOver ? finalReading(after: last) : nextReading(after: last, signer, rules, now: now) else {
      return
    }
    notePause(from: last, to: next, now: now)
    add(SignedReading(next, by: signer.identity, as: .provider, network: signer.network), on: .worker)
  }

  private mutating func notePause(from last: Reading, to next: Reading, now: Timestamp) {
    guard last.isPaused || next.isPaused else { return }
    let since = last.isPaused ? meter.pause?.since ?? last.time : next.time
    meter.pause = Period(since: since, until: next.isPaused ? .maximum : next.time)
    meter.isPausedForPath = next.isPaused && path.isBlocked(now: now)
  }

  /// The reading of a running lease; nil when none is due.
  private mutating func nextReading(after last: Reading, _ signer: LeaseSigner, _ rules: LeaseRules, now: Timestamp)
    -> Reading?
  {
    // No pause may take the notice away from the renter.
    guard record.isAccepted, now >= sale.terms.start, !record.isInterrupted else { return nil }
    var next = metered(after: last)
    next.pause = pause(after: last, rules, now: now)
    // A node that was away gives the renter a moment to reach it.
    if let pause = next.pause, pause.hasBegun, maySign(on: .record),
      now >= max(pause.deadline, runsSince + rules.readingMilliseconds)
    {
      switch pause.reason {
      case .credit: end(.unpaid, fault: .renter, note: "the credit was used up", signer, now: now)
      case .unsigned: endForSilence(.unpaid, note: "the readings were not signed", signer, now: now)
      }
      return nil
    }
    // The meter starts again with the next stage, so the last one is read before that.
    let hasStageEnded = work == .nothing && next.gpuSeconds > last.gpuSeconds && !sale.withheld.isEmpty
    let isDue = hasStageEnded || (!last.isPaused && next.time - last.time >= rules.readingMilliseconds)
    let isCorrected = notes.lockouts.latest != nil && next.gpuSeconds < last.gpuSeconds
    guard isDue || isCorrected || next.pause != last.pause else { return nil }
    if last.isPaused { next.time = max(next.time, now) }
    return next
  }

  /// The reading of a lease that is over, with what the way in which it ended costs; nil when it adds nothing.
  private mutating func finalReading(after last: Reading) -> Reading? {
    // The worker's last report comes before it says that the lease has stopped.
    guard work == .nothing, !isUnderReview, maySign(on: .record) else { return nil }
    // Whether hours that were on sale are billed here or by their claim is about to be decided.
    guard !record.hasEnd || consigned.isEmpty else { return nil }
    notes.isClosed = true
    // After a restore the documents are back, but not what this node knew when it made the final reading.
    if record.hasEnd, notes.stop == nil, last.time == sale.terms.end { return nil }
    var next = metered(after: last)
    if owedRest > 0, last.time < sale.terms.end {
      next.time = sale.terms.end
      next.gpuSeconds = min(next.gpuSeconds + owedRest, ceiling(at: next.time))
    } else if record.providerEndStatement?.end.reason == .renterAbsent, !record.isAccepted, sale.terms.tier == .firm {
      next.time = stopTime
      next.gpuSeconds = sale.gpuSeconds(from: max(sale.terms.start, record.ready?.ready.time ?? .zero), to: stopTime)
    }
    if case let owed = commitment.abandonedGPUSeconds, owed > next.gpuSeconds {
      next.time = sale.terms.end
      next.gpuSeconds = owed
    }
    return next.gpuSeconds == last.gpuSeconds ? nil : next
  }

  /// The last reading with what the worker has seen since.
  private func metered(after last: Reading) -> Reading {
    var next = last
    next.number = (record.readings.map(\.reading.number).max() ?? 0) + 1
    guard record.isAccepted, let usage = meter.usage else { return next }
    next.time = max(last.time, min(usage.until, billingEnd))
    if !last.isPaused {
      next.gpuSeconds += sale.gpuSeconds(from: max(last.time, usage.since, billingStart), to: next.time)
    }
    next.gpuSeconds = min(next.gpuSeconds, ceiling(at: next.time))
    next.evidence = usage.evidence ?? last.evidence
    return next
  }

  /// The pause or notice that applies now.
  ///
  /// Unsigned readings get a full notice. The credit limit is never exceeded, so its notice is shorter when the funds
  /// last for less than that.
  private func pause(after last: Reading, _ rules: LeaseRules, now: Timestamp) -> Pause? {
    let current = last.pause
    func begun(_ reason: Pause.Reason) -> Pause {
      let deadline = current.flatMap { $0.hasBegun ? $0.deadline : nil } ?? now + rules.endAfterMilliseconds
      return Pause(reason: reason, hasBegun: true, deadline: deadline)
    }
    if isOutOfFunds(rules, now: now) { return begun(.credit) }
    if path.isBlocked(now: now) { return begun(.unsigned) }
    let isUnsigned = isRenterAbsent && !record.isUnattended
    // A renter signs again only once it has got in, so a pause for the path ends with a new notice.
    if isUnsigned, !meter.isPausedForPath, let current, current.hasBegun || current.reason == .unsigned {
      return current.hasBegun || now >= current.deadline ? begun(.unsigned) : current
    }
    if let fundsEnd, fundsEnd <= now + rules.pauseAfterMilliseconds {
      // Each reading moves the estimate a little, which is no reason for another one.
      if let current, !current.hasBegun, abs(current.deadline - fundsEnd) < rules.readingMilliseconds {
        return Pause(reason: .credit, hasBegun: false, deadline: current.deadline)
      }
      return Pause(reason: .credit, hasBegun: false, deadline: fundsEnd)
    }
    return isUnsigned ? Pause(reason: .unsigned, hasBegun: false, deadline: now + rules.pauseAfterMilliseconds) : nil
  }
}
