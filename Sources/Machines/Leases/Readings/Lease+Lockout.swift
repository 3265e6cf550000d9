import Market

/// Time in which the renter tried to get in and could not.
///
/// The renter does not sign for it and tells the provider, which takes it off the meter if it can believe it. Otherwise
/// the two disagree, and the reading stays a claim.
extension Lease {
  /// How long after a provider's outage a renter may need to reconnect, in milliseconds.
  private static let reconnectMilliseconds: Int64 = 300_000
  /// The longest time between two failed attempts that still counts as trying, in milliseconds.
  private static let longestGapMilliseconds: Int64 = 120_000
  /// The most time that a provider takes off a lease on the renter's word alone, in milliseconds.
  private static let maximumGoodwillMilliseconds: Int64 = 600_000

  /// The GPU-seconds of the lockout between two moments.
  func lockedOutGPUSeconds(from start: Timestamp, to end: Timestamp) -> Int64 {
    guard let lockout = notes.lockout else { return 0 }
    return sale.gpuSeconds(from: max(start, lockout.since), to: notes.isLockedOut ? end : min(end, lockout.until))
  }

  private var signedUntil: Timestamp { (record.agreedReading?.reading ?? zeroReading).time }

  // MARK: The renter

  /// The lockout of which the provider has to know: one that is over and that no signed reading has passed.
  var reportedLockout: Period? {
    guard own == .renter, !notes.isLockedOut, let lockout = notes.lockout else { return nil }
    return lockout.until > signedUntil ? lockout : nil
  }

  /// Notes an attempt to get into the machine.
  mutating func triedToEnter(_ outcome: EntryOutcome, _ rules: LeaseRules, now: Timestamp) {
    guard own == .renter else { return }
    watch.isProbing = false
    // A container that restarts with the renter's new image is not the provider's fault, and its time counts.
    let hasNewSetup = watch.setupChanged.map { now < $0 + rules.unseenMilliseconds } ?? false
    let mayBeRestarting = hasNewSetup || (isDownloading && !isDownloadOverdue(at: now))
    if outcome == .succeeded { watch.downloadClock = nil }
    // A renter that has said that it may go offline cannot tell the provider's outage from its own.
    let isProviderDown = outcome == .unreachable && !record.isUnattended
    guard isProviderDown || (outcome == .refused && !mayBeRestarting) else {
      endLockout(at: now)
      return
    }
    watch.nextProbe = now + rules.retryMilliseconds
    guard LeaseState(of: sale, record: record, now: now) == .ready else { return }
    // Only one lockout is kept, so an unsigned one is extended, unless it was brief and long ago.
    let earlier = notes.lockout.flatMap { $0.until > signedUntil || notes.isLockedOut ? $0 : nil }
    let isNegligible =
      earlier.map { $0.milliseconds < Self.longestGapMilliseconds && now - $0.until > Self.longestGapMilliseconds }
      ?? true
    notes.lockout = Period(since: isNegligible ? now : earlier?.since ?? now, until: now)
    notes.isLockedOut = true
  }

  /// Keeps trying to get in while the renter is locked out, so that the lockout ends when the machine is back.
  mutating func probe(now: Timestamp, into effects: inout [LeaseEffect]) {
    guard notes.isLockedOut else { return }
    let state = LeaseState(of: sale, record: record, now: now)
    if state.isOver { endLockout(at: stopTime) }
    // Nobody tries to get in while the GPUs are resold, and a lockout that is left open would lose its last part.
    if state == .withheld { endLockout(at: now) }
    guard state == .ready, !watch.isProbing, now >= watch.nextProbe else { return }
    watch.isProbing = true
    effects.append(.probe(sale.trade))
  }

  private mutating func endLockout(at time: Timestamp) {
    guard notes.isLockedOut, let lastAttempt = notes.lockout?.until else { return }
    notes.isLockedOut = false
    // A node that was asleep has not tried to get in meanwhile.
    if time - lastAttempt <= Self.longestGapMilliseconds { notes.lockout?.until = time }
  }

  // MARK: The provider

  /// Notes that this node could not serve the lease from its last reading until now.
  mutating func noteDowntime(now: Timestamp) {
    guard own == .provider, !notes.isClosed else { return }
    let since = max((record.reading ?? zeroReading).time, notes.downtime?.until ?? .zero)
    let until = min(now, stopTime)
    guard since < until else { return }
    notes.excusedGPUSeconds += sale.gpuSeconds(from: since, to: until)
    // The renter may not have reported an earlier outage yet.
    let unsigned = notes.downtime.flatMap { $0.until > signedUntil ? $0 : nil }
    notes.downtime = Period(since: unsigned?.since ?? since, until: until)
  }

  /// Takes a reported lockout off the meter if this node was down at the time, or if it is short.
  mutating func consider(_ reported: Period, _ rules: LeaseRules, now: Timestamp) {
    let lockout = Period(since: max(reported.since, signedUntil), until: min(reported.until, stopTime))
    guard own == .provider, lockout.milliseconds > 0, lockout.until <= now + rules.skewMilliseconds else { return }
    let wasDown = notes.downtime.map {
      lockout.since >= $0.since - rules.skewMilliseconds && lockout.until <= $0.until + Self.reconnectMilliseconds
    }
    if wasDown != true {
      let known = notes.lockout.map { Period(since: max($0.since, lockout.since), until: min($0.until, lockout.until)) }
      let goodwill = meter.goodwillMilliseconds + lockout.milliseconds - (known?.milliseconds ?? 0)
      let limit = max(2 * rules.retryMilliseconds, min(Self.maximumGoodwillMilliseconds, sale.milliseconds / 20))
      guard goodwill <= limit else { return }
      meter.goodwillMilliseconds = goodwill
    }
    notes.lockout = lockout
  }
}
