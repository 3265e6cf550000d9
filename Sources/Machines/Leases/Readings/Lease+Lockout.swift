import Market

/// Time in which the renter tried to get in and could not.
///
/// The renter does not sign for it and tells the provider, which takes it off the meter if it can believe it. Otherwise
/// the two disagree, and the reading stays a claim.
extension Lease {
  /// How long after a provider's outage a renter may need to reconnect, in milliseconds.
  private static let reconnectMilliseconds: TimeSpan = 300_000
  /// The most time that a provider takes off a lease on the renter's word alone, in milliseconds.
  private static let maximumGoodwillMilliseconds: TimeSpan = 600_000
  /// What it adds for the time until it pauses a lease whose path is blocked.
  private static let pathGoodwillMilliseconds: TimeSpan = 120_000
  /// An outage that lasts is written to disk in steps of this length.
  private static let downtimeStepMilliseconds: TimeSpan = 30_000

  /// The GPU-seconds of the lockouts between two moments.
  func lockedOutGPUSeconds(from start: Timestamp, to end: Timestamp) -> Int64 {
    let parts = notes.lockouts.parts(within: Period(since: start, until: end))
    return parts.reduce(0) { $0 + sale.gpuSeconds(from: $1.since, to: $1.until) }
  }

  private var signedUntil: Timestamp { (record.agreedReading?.reading ?? zeroReading).time }

  // MARK: The renter

  var reportedLockout: Period? { own == .renter ? notes.lockouts.report(signedUntil: signedUntil) : nil }

  /// Notes an attempt to get into the machine.
  mutating func triedToEnter(_ outcome: EntryOutcome, _ rules: LeaseRules, now: Timestamp) {
    guard own == .renter else { return }
    watch.isProbing = false
    areFilesGone = outcome == .filesGone && LeaseState(of: sale, record: record, now: now).isOver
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
    watch.isSilent = notes.lockouts.isOngoing
  }

  private func isLockout(_ outcome: EntryOutcome, _ rules: LeaseRules, now: Timestamp) -> Bool {
    switch outcome {
    case .succeeded: return false
    case .noPath: return true
    // A renter that has said that it may go offline pays for its own outages.
    case .unreachable: return !record.isUnattended
    case .refused, .filesGone:
      // A container that restarts with the renter's new image is not the provider's fault, and its time counts.
      let hasNewSetup = watch.setupChanged.map { now < $0 + rules.unseenMilliseconds } ?? false
      let mayBeRestarting = hasNewSetup || (isDownloading && !isDownloadOverdue(at: now))
      return !mayBeRestarting && !record.isPaused
    }
  }

  private mutating func extendLockout(_ rules: LeaseRules, now: Timestamp) {
    watch.nextProbe = now + rules.retryMilliseconds
    if record.isUnattended, notes.lockouts.hasStoppedTrying(at: now) { endLockout(at: now) }
    let state = LeaseState(of: sale, record: record, now: now)
    if notes.lockouts.isOngoing, state == .ready || state == .paused {
      notes.lockouts.extend(to: now)
    } else if state == .ready {
      let signedUntil = signedUntil
      notes.lockouts.start(now: now, signedUntil: signedUntil)
    }
  }

  /// Keeps trying to get in while the renter is locked out, so that the lockout ends when the machine is back.
  mutating func probe(now: Timestamp, into effects: inout [LeaseEffect]) {
    guard notes.lockouts.isOngoing else { return }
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
    notes.lockouts.end(at: time)
    watch.isSilent = false
  }

  // MARK: The provider

  /// Notes that this node could not serve the lease from its last reading until now.
  mutating func noteDowntime(now: Timestamp) {
    guard own == .provider, !notes.isClosed else { return }
    let since = max((record.reading ?? zeroReading).time, notes.downtime?.until ?? .zero)
    let until = min(now, stopTime)
    guard since < until else { return }
    // A pause makes no readings, and keeps its hours off the market whether or not this node runs.
    if record.reading?.pause == nil { notes.excusedGPUSeconds += sale.gpuSeconds(from: since, to: until) }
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
    guard own == .provider, lockout.duration > 0, lockout.until <= now + rules.skewMilliseconds else { return }
    let wasDown = notes.downtime.map {
      lockout.since >= $0.since - rules.skewMilliseconds && lockout.until <= $0.until + Self.reconnectMilliseconds
    }
    if wasDown != true {
      let known = lockout.intersection(notes.lockouts.latest)
      let added = unpausedMilliseconds(in: lockout) - unpausedMilliseconds(in: known)
      let goodwill = meter.goodwillMilliseconds + added
      let limit = max(2 * rules.retryMilliseconds, min(Self.maximumGoodwillMilliseconds, sale.duration / 20))
      guard goodwill <= limit + (path.hasEverFailed ? Self.pathGoodwillMilliseconds : 0) else { return }
      meter.goodwillMilliseconds = goodwill
    }
    notes.lockouts = Lockouts(accepted: lockout)
  }

  private func unpausedMilliseconds(in period: Period) -> TimeSpan {
    // A restart forgets a pause, but the last reading shows one that still lasts.
    let lasting = record.reading.flatMap { $0.isPaused ? Period(since: $0.time, until: .maximum) : nil }
    return period.duration - period.intersection(meter.pause ?? lasting).duration
  }
}
