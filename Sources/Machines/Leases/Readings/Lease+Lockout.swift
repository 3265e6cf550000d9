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
  /// What it adds for the time until it pauses a lease whose path is blocked.
  private static let pathGoodwillMilliseconds: Int64 = 120_000
  /// An outage that lasts is written to disk in steps of this length.
  private static let downtimeStepMilliseconds: Int64 = 30_000
  private static let maximumEarlierLockouts = 16

  /// The GPU-seconds of the lockouts between two moments.
  func lockedOutGPUSeconds(from start: Timestamp, to end: Timestamp) -> Int64 {
    guard let lockout = notes.lockout else { return 0 }
    let latest = Period(since: lockout.since, until: notes.isLockedOut ? end : lockout.until)
    return (notes.earlierLockouts + [latest]).reduce(0) { total, period in
      total + sale.gpuSeconds(from: max(start, period.since), to: min(end, period.until))
    }
  }

  private var signedUntil: Timestamp { (record.agreedReading?.reading ?? zeroReading).time }

  // MARK: The renter

  /// The lockout of which the provider has to know: one that is over and that no signed reading has passed.
  var reportedLockout: Period? {
    guard own == .renter, !notes.isLockedOut, let lockout = notes.lockout else { return nil }
    guard lockout.until > signedUntil else { return nil }
    // A message has one period, so it is lengthened by the earlier ones, each with a second for its rounding.
    let unsigned = Period(since: signedUntil, until: .maximum)
    let lengths = notes.earlierLockouts.map { $0.intersection(unsigned).milliseconds }.filter { $0 > 0 }
    return Period(since: lockout.since - lengths.reduce(0) { $0 + $1 + 1000 }, until: lockout.until)
  }

  /// Notes an attempt to get into the machine.
  mutating func triedToEnter(_ outcome: EntryOutcome, _ rules: LeaseRules, now: Timestamp) {
    guard own == .renter else { return }
    watch.isProbing = false
    let isFailure = isLockout(outcome, rules, now: now)
    if outcome == .succeeded { watch.downloadClock = nil }
    if isFailure { extendLockout(rules, now: now) } else { endLockout(at: now) }
  }

  /// A machine that does not answer a look cannot be reached either.
  mutating func noteLook(_ outcome: EntryOutcome, _ rules: LeaseRules, now: Timestamp) {
    guard outcome != .unreachable, isLockout(outcome, rules, now: now) else {
      if watch.isSilent { endLockout(at: now) }
      return
    }
    extendLockout(rules, now: now)
    watch.isSilent = notes.isLockedOut
  }

  private func isLockout(_ outcome: EntryOutcome, _ rules: LeaseRules, now: Timestamp) -> Bool {
    switch outcome {
    case .succeeded: return false
    case .noPath: return true
    // A renter that has said that it may go offline pays for its own outages.
    case .unreachable: return !record.isUnattended
    case .refused:
      // A container that restarts with the renter's new image is not the provider's fault, and its time counts.
      let hasNewSetup = watch.setupChanged.map { now < $0 + rules.unseenMilliseconds } ?? false
      let mayBeRestarting = hasNewSetup || (isDownloading && !isDownloadOverdue(at: now))
      return !mayBeRestarting && !record.isPaused
    }
  }

  private mutating func extendLockout(_ rules: LeaseRules, now: Timestamp) {
    watch.nextProbe = now + rules.retryMilliseconds
    let hasSlept = notes.lockout.map { now - $0.until > Self.longestGapMilliseconds } ?? false
    if hasSlept, record.isUnattended { endLockout(at: now) }
    let state = LeaseState(of: sale, record: record, now: now)
    if notes.isLockedOut, state == .ready || state == .paused {
      notes.lockout?.until = now
    } else if state == .ready {
      startLockout(now: now)
    }
  }

  private mutating func startLockout(now: Timestamp) {
    let signedUntil = signedUntil
    var earlier = (notes.earlierLockouts + [notes.lockout].compactMap { $0 }).filter { $0.until > signedUntil }
    if earlier.count > Self.maximumEarlierLockouts {
      let oldest = earlier.removeFirst()
      earlier[0].since = oldest.since
    }
    notes.earlierLockouts = earlier
    notes.lockout = Period(since: now, until: now)
    notes.isLockedOut = true
  }

  /// Keeps trying to get in while the renter is locked out, so that the lockout ends when the machine is back.
  mutating func probe(now: Timestamp, into effects: inout [LeaseEffect]) {
    guard notes.isLockedOut else { return }
    let state = LeaseState(of: sale, record: record, now: now)
    if state.isOver { endLockout(at: stopTime) }
    // Nobody tries to get in while the GPUs are resold, and a lockout that is left open would lose its last part.
    if state == .withheld { endLockout(at: now) }
    if state == .ready, watch.isSilent { return look(now: now, into: &effects) }
    // The attempts during a pause tell the provider whether the path is still blocked.
    guard state == .ready || state == .paused, !watch.isProbing, now >= watch.nextProbe else { return }
    watch.isProbing = true
    effects.append(.probe(sale.trade))
  }

  private mutating func endLockout(at time: Timestamp) {
    guard notes.isLockedOut, let lastAttempt = notes.lockout?.until else { return }
    notes.isLockedOut = false
    watch.isSilent = false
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
    addDowntime(since: since, until: until)
  }

  /// - Returns: whether anything has changed.
  mutating func note(_ news: PathNews, now: Timestamp) -> Bool {
    guard own == .provider, !record.hasEnd, now < sale.terms.end else { return false }
    let before = path
    path.note(news, now: now)
    let isNoted = notes.downtime.map { now < $0.until } ?? false
    if news == .cutOff, !isNoted { addDowntime(since: now, until: now + Self.downtimeStepMilliseconds) }
    return path != before
  }

  private mutating func addDowntime(since: Timestamp, until: Timestamp) {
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
      let added = unpausedMilliseconds(in: lockout) - unpausedMilliseconds(in: lockout.intersection(notes.lockout))
      let goodwill = meter.goodwillMilliseconds + added
      let limit = max(2 * rules.retryMilliseconds, min(Self.maximumGoodwillMilliseconds, sale.milliseconds / 20))
      guard goodwill <= limit + (path.hasEverFailed ? Self.pathGoodwillMilliseconds : 0) else { return }
      meter.goodwillMilliseconds = goodwill
    }
    notes.lockout = lockout
  }

  private func unpausedMilliseconds(in period: Period) -> Int64 {
    // A restart forgets a pause, but the last reading shows one that still lasts.
    let lasting = record.reading.flatMap { $0.isPaused ? Period(since: $0.time, until: .maximum) : nil }
    return period.milliseconds - period.intersection(meter.pause ?? lasting).milliseconds
  }
}
