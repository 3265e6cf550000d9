import Market
import WorkerProtocol

/// What happens to a lease after the node has asked for it: starts, restarts, and its end.
extension WorkerCore {
  // MARK: Starts

  /// The entry that waits for the result of this start; nil if the lease has changed since.
  private func entry(awaiting held: HeldLease) -> Entry? {
    guard let entry = leases[held.id], entry.isStarting, entry.held.runsLike(held) else { return nil }
    return entry
  }

  package mutating func started(_ held: HeldLease, now: Timestamp, into effects: inout [WorkerEffect]) {
    guard var entry = entry(awaiting: held) else { return }
    if !entry.hasRun { machine.health.leaseStarted() }
    entry.phase = .running
    entry.runsSince = now
    entry.hasRun = true
    entry.failedStarts = 0
    leases[held.id] = entry
    effects.append(.report(.lease(entry.lease, .prepared(entry.held.gpus))))
    if entry.held.lease.isInterrupted { effects.append(.announce(.interrupted, to: held.id)) }
  }

  package mutating func startFailed(
    _ held: HeldLease, _ failure: StartFailure, now: Timestamp, into effects: inout [WorkerEffect]
  ) {
    guard let entry = entry(awaiting: held) else { return }
    switch failure {
    case .gpuInUse(let id, let use):
      machine.noteOtherUse(use, of: id)
      if entry.hasRun { return startLater(held.id, exits: entry.exits, now: now) }
      // The node asks again, and the lease gets other GPUs.
      return end(held.id, as: .busy(reason: failure.description), now: now, into: &effects)
    case .badImage(let reason):
      // It may be the machine's fault after all, which a trial with the provider's own image shows.
      machine.health.requestTrial()
      return end(held.id, as: .unrunnable(reason: reason), now: now, into: &effects)
    case .noRoom:
      if makeRoom(for: nil, into: &effects) { return startLater(held.id, exits: 0, now: now) }
    case .noDiskSpace(let shortage):
      if makeRoom(for: shortage, into: &effects) { return startLater(held.id, exits: 0, now: now) }
    case .engineUnavailable where entry.hasRun:
      // The container may still run, so the lease waits for the engine for as long as it lasts.
      machine.health.requestTrial()
      return startLater(held.id, exits: entry.exits, now: now)
    case .engineUnavailable, .other: break
    }
    // A renter can break its own container, which must not take the machine off the market.
    if entry.hasRun { machine.health.requestTrial() } else { machine.health.suspect() }
    guard entry.failedStarts < (entry.hasRun ? Self.laterTries : Self.firstTries) else {
      return end(held.id, as: outcome(of: entry, after: failure), now: now, into: &effects)
    }
    leases[held.id]?.failedStarts += 1
    startLater(held.id, exits: entry.exits, now: now)
  }

  /// Whose failure it is that a lease does not start. The provider's goes into its public record, so a renter must not be
  /// able to cause one.
  private func outcome(of entry: Entry, after failure: StartFailure) -> LeaseOutcome {
    let setup = entry.held.lease.setup
    // An image that does not run has been replaced with the provider's own by now.
    let hasRenterInterfered = entry.hasRun || setup.command != nil || setup.environment?.isEmpty == false
    guard case .other = failure, hasRenterInterfered else { return .failed(reason: failure.description) }
    if case .broken = machine.health.condition { return .failed(reason: failure.description) }
    return .unrunnable(reason: failure.description)
  }

  /// A new lease's disk takes priority over files kept from ended leases.
  ///
  /// - Returns: whether more room is being made.
  private mutating func makeRoom(for shortage: DiskShortage?, into effects: inout [WorkerEffect]) -> Bool {
    let over = sortedLeases.filter(\.isOver).sorted { ($0.held.fetchEndMs ?? 0) < ($1.held.fetchEndMs ?? 0) }
    guard let oldest = over.first else { return false }
    guard over.allSatisfy({ $0.phase == .closed }) else { return true }
    guard let shortage else {
      discard(oldest.held.id, into: &effects)
      return true
    }
    guard let victim = shortage.victim(amongOldestFirst: over.map(\.held.id)) else { return false }
    if victim.isReduced {
      discard(victim.id, into: &effects)
    } else {
      leases[victim.id]?.phase = .wiping(.stopped(reason: "the largest files in its /workspace are removed"))
      effects.append(.reduce(victim.id, byBytes: shortage.missingBytes))
    }
    return true
  }

  /// A renter can end the container from inside, and the kernel does when its memory is used up. It starts again.
  package mutating func exited(_ id: WorkerLeaseID, now: Timestamp) {
    guard let entry = leases[id], entry.phase == .running else { return }
    let hasRunLong = now - entry.runsSince > Self.longestWait
    startLater(id, exits: hasRunLong ? 0 : entry.exits, now: now)
  }

  private mutating func startLater(_ id: WorkerLeaseID, exits: Int, now: Timestamp) {
    let wait = Backoff(first: Self.firstWait, longest: Self.longestWait).pause(doubled: exits)
    leases[id]?.exits = exits + 1
    leases[id]?.phase = .starting(notBefore: now + wait)
  }

  mutating func startWaiting(now: Timestamp, into effects: inout [WorkerEffect]) {
    for entry in sortedLeases(where: \.isStarting) {
      guard case .starting(let time?) = entry.phase, time <= now else { continue }
      leases[entry.held.id]?.phase = .starting(notBefore: nil)
      effects.append(.start(entry.held))
    }
  }

  // MARK: The end

  mutating func stopOverdue(now: Timestamp, into effects: inout [WorkerEffect]) {
    for entry in sortedLeases(where: { $0.phase == .closed || $0.held.lease.endMs <= now }) {
      let id = entry.held.id
      let fetchEnd = entry.held.fetchEndMs ?? 0
      if entry.phase == .closed, fetchEnd <= now { discard(id, into: &effects) }
      guard entry.held.lease.endMs <= now, !entry.isOver else { continue }
      if let next = entry.held.next, next.endMs > now {
        handOver(id, into: &effects)
      } else {
        end(id, as: .stopped(reason: "its time is over"), now: now, into: &effects)
      }
    }
  }

  mutating func stopIncomplete(now: Timestamp, into effects: inout [WorkerEffect]) {
    for entry in sortedLeases(where: { $0.incompleteSince != nil }) {
      guard let since = entry.incompleteSince, now - since >= Self.timeout, !entry.isOver else { continue }
      let reason = "the machine has lost \(missingGPUs(of: entry).joined(separator: " and "))"
      end(entry.held.id, as: .failed(reason: reason), now: now, into: &effects)
    }
  }

  /// Ends a lease on a machine that is drained, after a notice if it runs and has asked for one.
  mutating func drain(_ entry: Entry, as outcome: LeaseOutcome, now: Timestamp, into effects: inout [WorkerEffect]) {
    let lease = entry.held.lease
    let wantsNotice = lease.setup.environment?[DrainNotice.variable] != nil
    guard wantsNotice, entry.phase == .running, !lease.isPaused else {
      return end(entry.held.id, as: outcome, now: now, into: &effects)
    }
    guard entry.drain == nil else { return }
    leases[entry.held.id]?.drain = (now + DrainNotice.duration, outcome)
    effects.append(.announce(.draining, to: entry.held.id))
  }

  /// A notice holds even if the owner has resumed since, because the renter has moved on.
  mutating func stopDrained(now: Timestamp, into effects: inout [WorkerEffect]) {
    for entry in sortedLeases(where: { $0.drain != nil && !$0.isOver }) {
      guard let drain = entry.drain, now >= drain.endMs else { continue }
      end(entry.held.id, as: drain.outcome, now: now, into: &effects)
    }
  }

  package mutating func end(
    _ id: WorkerLeaseID, as outcome: LeaseOutcome, now: Timestamp, into effects: inout [WorkerEffect]
  ) {
    leases[id]?.phase = .wiping(outcome)
    guard var held = leases[id]?.held, let span = held.lease.fetchMs else { return effects.append(.wipe(id)) }
    // The record outlives the lease by days, and variables are often secrets. The disk's key is one of them.
    let diskKey = held.lease.setup.diskKey
    held.lease.setup.environment = nil
    held.lease.setup.diskKey = diskKey
    held.fetchEndMs = min(now, held.lease.endMs) + min(span, .max / 2)
    leases[id]?.held = held
    effects += [.keep(held), .close(id)]
  }

  mutating func discard(_ id: WorkerLeaseID, into effects: inout [WorkerEffect]) {
    leases[id]?.held.fetchEndMs = nil
    leases[id]?.phase = .wiping(.stopped(reason: "its /workspace is wiped"))
    effects.append(.wipe(id))
  }

  /// The next lease must not wait while this one's files are deleted, which can take minutes.
  mutating func releaseGPUs(of id: WorkerLeaseID) {
    guard let entry = leases[id], case .wiping = entry.phase else { return }
    // Only this field records that the lease is over. Without it, a restarted worker would run the lease again.
    guard entry.held.fetchEndMs != nil else { return }
    leases[id]?.held.gpus = []
  }

  package mutating func wiped(_ id: WorkerLeaseID, into effects: inout [WorkerEffect]) {
    guard var entry = leases[id], case .wiping(let outcome) = entry.phase else { return }
    effects.append(.report(.lease(entry.lease, outcome)))
    // The node asks for the successor again, which then gets GPUs of its own.
    if let next = entry.held.next { effects.append(.report(.lease(next.lease, .stopped(reason: nil)))) }
    guard entry.held.fetchEndMs != nil else {
      leases[id] = nil
      return
    }
    entry.phase = .closed
    entry.held.gpus = []
    entry.held.next = nil
    leases[id] = entry
    effects.append(.keep(entry.held))
  }
}
