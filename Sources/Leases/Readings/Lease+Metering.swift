import Market
import Settlement

/// The provider's side of readings: when it signs one, and when it pauses or ends a lease for money.
extension Lease {
  /// What a provider knows besides the record. A restart forgets it, and the worker and the accounts say it again.
  struct Meter: Hashable {
    var usage: Usage?
    var credit = CreditLevel.enough
  }

  /// So many readings without an answer bring the notice of a pause.
  private static let mostUnsigned: Int64 = 2

  /// The meter before the first reading. Money runs from the renter's check; in an extension the machine has run on.
  var zeroReading: Reading {
    let checked = record.setup?.setup.continues == nil ? record.ready?.countersignature?.check.time : nil
    return Reading(trade: sale.trade, number: 0, time: max(sale.terms.start, checked ?? .zero), gpuSeconds: 0)
  }

  /// When the machine stops.
  var stopTime: Timestamp { max(sale.terms.start, record.ends.map(\.end.time).min() ?? sale.terms.end) }

  /// The GPU-seconds that the renter has bought and given back. They are owed, or every lease would be a free option.
  var givenBack: Int64 {
    guard let end = record.agreedEnd?.end, end.reason == .givenUp, end.fault == .renter else { return 0 }
    return sale.gpuSeconds(from: max(stopTime, record.agreedReading?.reading.time ?? .zero), to: sale.terms.end)
  }

  /// The highest total that the agreed reading and the clock allow at a moment.
  func ceiling(at time: Timestamp) -> Int64 {
    let agreed = record.agreedReading?.reading ?? zeroReading
    let hasRun = record.isCountersigned && !agreed.isPaused
    let since = hasRun ? sale.gpuSeconds(from: agreed.time, to: min(time, stopTime)) : 0
    return agreed.gpuSeconds + since + (time == sale.terms.end ? givenBack : 0)
  }

  /// Signs the reading that is due.
  mutating func read(_ signer: LeaseSigner, _ rules: LeaseRules, now: Timestamp) {
    guard hasWorker else { return }
    let last = record.reading ?? zeroReading
    var next = reading(after: last)
    if record.hasEnd || now >= sale.terms.end {
      // The worker's last word comes before it says that the lease has stopped.
      guard work == .nothing else { return }
      close(&next, after: last)
      guard next.gpuSeconds != last.gpuSeconds else { return }
    } else {
      guard record.isCountersigned, now >= sale.terms.start else { return }
      next.pause = pause(after: last, rules, now: now)
      // A node that was away gives the renter a moment to reach it.
      if let pause = next.pause, pause.hasBegun, now >= max(pause.deadline, runsSince + rules.readingMilliseconds) {
        let note = pause.reason == .credit ? "the credit was used up" : "the readings were not signed"
        return end(.unpaid, fault: .renter, note: note, signer, now: now)
      }
      let isDue = !last.isPaused && next.time - last.time >= rules.readingMilliseconds
      guard isDue || next.pause != last.pause else { return }
      if last.isPaused { next.time = max(next.time, now) }
    }
    add(SignedReading(next, by: signer.identity, network: signer.network))
  }

  /// The last reading with what the worker has seen since.
  private func reading(after last: Reading) -> Reading {
    var next = last
    next.number = (record.readings.map(\.reading.number).max() ?? 0) + 1
    guard record.isCountersigned, let usage = meter.usage else { return next }
    next.time = max(last.time, min(usage.until, stopTime))
    if !last.isPaused { next.gpuSeconds += sale.gpuSeconds(from: max(last.time, usage.since), to: next.time) }
    next.gpuSeconds = min(next.gpuSeconds, ceiling(at: next.time))
    next.evidence = usage.evidence ?? last.evidence
    return next
  }

  /// Adds what the way in which the lease has ended costs.
  private func close(_ next: inout Reading, after last: Reading) {
    if givenBack > 0, last.time < sale.terms.end {
      next.time = sale.terms.end
      next.gpuSeconds = min(next.gpuSeconds + givenBack, ceiling(at: next.time))
    } else if record.providerClaim?.end.reason == .renterAbsent, !record.isCountersigned {
      next.time = stopTime
      next.gpuSeconds = sale.gpuSeconds(from: max(sale.terms.start, record.ready?.ready.time ?? .zero), to: stopTime)
    }
  }

  /// First a notice; then, if the cause is still there at its deadline, the pause.
  private func pause(after last: Reading, _ rules: LeaseRules, now: Timestamp) -> Pause? {
    let isUnsigned = last.number - (record.agreedReading?.reading.number ?? 0) >= Self.mostUnsigned
    let mustStop = isUnsigned || meter.credit == .usedUp
    guard mustStop || meter.credit == .low else { return nil }
    let reason: Pause.Reason = meter.credit == .enough ? .unsigned : .credit
    guard var pause = last.pause, mustStop || !pause.hasBegun else {
      return Pause(reason: reason, hasBegun: false, deadline: now + rules.pauseAfterMilliseconds)
    }
    pause.reason = reason
    guard mustStop, !pause.hasBegun, now >= pause.deadline else { return pause }
    return Pause(reason: reason, hasBegun: true, deadline: now + rules.endAfterMilliseconds)
  }
}
