import Market
import ProviderTerms
import Records
import Settlement

/// Ending a lease early: which time counts, who caused it, and what that costs.
extension Lease {
  /// How often a provider tries to reach a machine that the renter has reported. The renter can restart its container.
  private static let reviewAttempts = 3

  /// When the lease was ended early; nil if it was not.
  var endTime: Timestamp? { notes.stop?.time ?? record.ends.map(\.end.time).min() }

  /// When the machine stops.
  var stopTime: Timestamp { max(sale.terms.start, endTime ?? sale.terms.end) }

  /// Until when the renter can fetch `/workspace`.
  func fetchEnd(_ rules: LeaseRules) -> Timestamp { (endTime ?? sale.terms.end) + fetchMilliseconds(rules) }

  /// Until when the last reading and its signature are waited for: for as long as the files, but at most a day.
  func settlingEnd(_ rules: LeaseRules) -> Timestamp {
    min(fetchEnd(rules), (endTime ?? sale.terms.end) + LeaseRules.longestSettlingMilliseconds)
  }

  /// Whether the provider is checking a machine that the renter has reported.
  var isUnderReview: Bool { notes.stop?.cause == .underReview }

  /// Whether the renter ended the lease although the machine worked.
  var hasRenterLeft: Bool {
    let hasAgreedToLeave = record.agreedEnd?.end.isGivenUpForRenter == true
    guard let stop = notes.stop else { return hasAgreedToLeave }
    return stop.cause == .renterLeft || (own == .renter && hasAgreedToLeave)
  }

  var commitment: Commitment { Commitment(of: self) }

  /// The moment before which a renter that has left owes all hours.
  var committedUntil: Timestamp { hasRenterLeft ? commitment.end(leavingAt: endTime ?? sale.terms.end) : .zero }

  /// The GPU-seconds after the stop that the renter still owes.
  var owedRest: Int64 {
    sale.gpuSeconds(from: max(stopTime, record.agreedReading?.reading.time ?? .zero), to: committedUntil)
  }

  // MARK: This node's ends

  /// Claims that the lease has ended, unless it has.
  mutating func end(
    _ reason: EndReason, fault: Party, note: String = "", on ground: Ground = .record, _ signer: LeaseSigner,
    now: Timestamp
  ) {
    guard !record.hasEnd, now < sale.terms.end, maySign(on: ground) else { return }
    let end = End(trade: sale.trade, time: now, reason: reason, fault: fault, note: note)
    add(SignedEnd(end, by: signer.identity, as: own, network: signer.network), on: ground)
    let rentersCause: EarlyStop.Cause = fault == .renter ? .renterLeft : .failure
    notes.stop = EarlyStop(seen: now, time: now, cause: own == .provider ? .provider : rentersCause)
  }

  /// Ends the lease of a renter that is absent or has not signed. It is not blamed if it could not get through.
  mutating func endForSilence(_ reason: EndReason, note: String = "", _ signer: LeaseSigner, now: Timestamp) {
    let isExcused = path.isFailing(now: now)
    end(isExcused ? .givenUp : reason, fault: .renter, note: isExcused ? End.pathFailureNote : note, signer, now: now)
  }

  /// Ends the lease for its owner. A renter that has reported a problem blames the provider.
  mutating func giveUp(_ note: String, _ signer: LeaseSigner, now: Timestamp) {
    if own == .renter, !record.hasEnd, let coverDeadline {
      notes.uncovered = Period(since: min(now, coverDeadline), until: coverDeadline)
    }
    if own == .renter, let problem = record.setup?.setup.problem, !problem.isEmpty {
      end(.notAsSold, fault: .provider, note: note.isEmpty ? problem : note, on: .request, signer, now: now)
    } else {
      end(.givenUp, fault: own, note: note, on: .request, signer, now: now)
    }
  }

  mutating func void(_ reason: VoidReason, _ signer: LeaseSigner, now: Timestamp) {
    switch reason {
    case .providerReplacedKey:
      end(.notPrepared, fault: .provider, note: "it replaced its key", on: .abandonment, signer, now: now)
    case .lateAnswer:
      let note = "the buyer's node answered after the provider had offered these hours again"
      end(.unpaid, fault: .renter, note: note, signer, now: now)
    }
  }

  // MARK: The other node's ends

  /// Fixes when and why the lease stopped, once the first end has arrived from the other node.
  mutating func noteReceivedEnd(_ rules: LeaseRules, now: Timestamp) {
    // An end with this node's signature comes back after a restore, and was judged when it was signed.
    guard !record.ends.contains(where: { $0.isSigned(by: own) }), let end = record.ends.first?.end else { return }
    // An end counts no later than its arrival. It counts earlier only if the meter has not run on since.
    let meteredUntil = min(now, record.reading?.time ?? .zero)
    let seen = min(now, sale.terms.end)
    // Before the start no meter runs, but holding the booking costs. An end that has waited for this node is believed.
    let hasWaited = !hasWorker || (end.time < runsSince && now < runsSince + rules.unseenMilliseconds)
    let savesHolding = commitment.end(leavingAt: end.time) < commitment.end(leavingAt: seen - rules.skewMilliseconds)
    let isBackdated =
      own == .provider && (end.time < meteredUntil - rules.skewMilliseconds || savesHolding && !hasWaited)
    let time = isBackdated ? seen : min(seen, end.time)
    notes.stop = EarlyStop(seen: seen, time: time, cause: cause(of: end, rules, now: now))
    nextTry = .zero
  }

  private func cause(of end: End, _ rules: LeaseRules, now: Timestamp) -> EarlyStop.Cause {
    guard own == .provider else { return .provider }
    guard end.fault == .provider else { return .renterLeft }
    // Nothing can be wrong with a machine that is neither due nor delivered.
    if sale.stage(at: now).gpus == 0, now < sale.terms.end { return .renterLeft }
    if record.ready == nil { return now < sale.terms.start ? .renterLeft : .failure }
    if hasFailedSpeedTest { return .failure }
    let wasDown = notes.downtime.map { now < $0.until + rules.unseenMilliseconds } ?? false
    // A paused machine cannot be checked.
    return work.isRunning && !wasDown && !record.isPaused && now < sale.terms.end ? .underReview : .failure
  }

  /// Signs an end for which the other party takes the blame, if its time is believable. What the other party says of
  /// this one stays a claim.
  mutating func agreeToEnd(_ signer: LeaseSigner, _ rules: LeaseRules) {
    guard let statement = record.endStatement(of: own.other), statement.end.fault == own.other else { return }
    if let stop = notes.stop, own == .provider, abs(statement.end.time - stop.time) > rules.skewMilliseconds { return }
    add(statement.countersigned(by: signer.identity, as: own, network: signer.network))
  }

  // MARK: Reviewing a report

  /// Checks a reported machine before it is stopped.
  mutating func review(now: Timestamp, into effects: inout [LeaseEffect]) {
    guard isUnderReview, hasWorker else { return }
    guard work.isRunning, let ready = record.ready?.ready else {
      notes.stop?.cause = .failure
      return
    }
    guard !isChecking, now >= nextTry else { return }
    isChecking = true
    effects.append(.check(ready, at: sale.terms.provider))
  }

  /// Admits the failure if the worker gave a reported machine less than the profile at the trade promised.
  ///
  /// An end that both have signed is public proof against the provider. So this does not rest on the check, which runs in
  /// the container, where the renter is root. And the provider signs its own words, not the renter's; the renter's node
  /// countersigns them, as it does every end for which the provider takes the blame.
  mutating func reviewed(allocation: LeaseResources, against promise: Promise, _ signer: LeaseSigner) {
    guard isUnderReview, let stop = notes.stop, let shortfall = allocation.shortfall(from: promise.resources) else {
      return
    }
    notes.stop?.cause = .failure
    let end = End(trade: sale.trade, time: stop.time, reason: .notAsSold, fault: .provider, note: shortfall)
    add(SignedEnd(end, by: signer.identity, as: .provider, network: signer.network), on: .worker)
  }

  mutating func reviewed(
    _ ready: Ready, _ result: CheckResult, against promise: Promise, _ rules: LeaseRules, now: Timestamp
  ) {
    isChecking = false
    guard isUnderReview else { return }
    switch result {
    case .found(let gpus, _, let resources):
      let fault = sale.fault(of: gpus, against: ready, at: now) ?? promise.shortfall(of: resources)
      notes.stop?.cause = fault == nil ? .renterLeft : .failure
    case .broken:
      notes.stop?.cause = .failure
    case .unreachable:
      failedReviews += 1
      nextTry = now + rules.retryMilliseconds
      if failedReviews >= Self.reviewAttempts { notes.stop?.cause = .failure }
    }
  }
}
