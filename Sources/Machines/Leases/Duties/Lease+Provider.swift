import Market
import NodeCrypto
import Records
import Settlement

extension Lease {
  /// What the worker does for a lease.
  ///
  /// | from | event | to |
  /// |---|---|---|
  /// | nothing | the machine may be used | asked |
  /// | asked | prepared | running |
  /// | asked | busy, failed | nothing |
  /// | asked, running | the lease or its stage is over, or runs on other GPUs than the ready names | stopping |
  /// | any | stopped | nothing |
  /// | any | the worker connects | running or nothing, as it says |
  enum Work: Hashable {
    case nothing, asked, stopping
    case running([LeasedGPU])

    var isRunning: Bool {
      if case .running = self { true } else { false }
    }
  }

  /// What a lease has to know of the node's other leases.
  struct Context {
    let availability: GPUAvailability
    /// Whether it continues a lease that is running.
    let isExtension: Bool
    /// Whether it continues a lease whose container it cannot take over, because hours at the change are withheld.
    let isDetached: Bool
    /// Whether it extends a lease that the renter has accepted, even if that has ended since.
    let extendsAcceptedLease: Bool
    let extendsInterruptedLease: Bool
    let extendsEndedLease: Bool
    /// Whether the two nodes have many leases with each other.
    let isOneOfMany: Bool
  }

  /// Whether there are GPUs for a lease.
  enum GPUAvailability: Equatable {
    /// The worker has not said yet what it runs.
    case unknown
    /// Others come first.
    case taken
    /// There may be.
    case free
    /// It goes on with those of this lease.
    case held(TradeID)
  }

  /// Whether the renter has a right to GPUs that do not run yet.
  func isOwed(_ rules: LeaseRules, now: Timestamp) -> Bool {
    guard own == .provider, !work.isRunning, !record.hasEnd, sale.stage(at: now).gpus > 0 else { return false }
    return sale.terms.start <= now && now < sale.terms.end && isAdmitted(rules, now: now)
  }

  /// The worker's connection has begun, and it runs the lease on these GPUs; on nil it does not.
  mutating func workerHas(_ gpus: [LeasedGPU]?, now: Timestamp) {
    work = gpus.map(Work.running) ?? .nothing
    runsSince = now
    nextTry = .zero
    givenSetup = nil
    givenStage = nil
    givenNotice = nil
    imageState = ImageState(isPostponed: imageState.isPostponed)
    noteDowntime(now: now)
  }

  mutating func workerSays(_ report: WorkerReport, _ signer: LeaseSigner, _ rules: LeaseRules, now: Timestamp) {
    switch report {
    case .prepared where imageState.nextReport == .ambiguous:
      imageState.nextReport = .toBeRequested
    case .prepared(let gpus):
      // A renter that keeps restarting its container gains no time to come.
      if !work.isRunning || imageState.isPending || record.isAccepted { runsSince = now }
      work = .running(gpus)
      imageState.isPending = false
    case .busy, .stopped:
      if record.ready == nil { notes.entered = nil }
      givenSetup = nil
      imageState = ImageState(isPostponed: imageState.isPostponed)
      work = .nothing
      let isNextStage = givenStage.map { $0.end <= now && now < sale.terms.end } ?? false
      nextTry = isNextStage ? now : rules.nextAttempt(forHoursFrom: sale.stage(at: now).start, now: now)
      givenStage = nil
    case .failed(let reason):
      work = .nothing
      end(.notPrepared, fault: .provider, note: reason, on: .worker, signer, now: now)
    case .unrunnable(let reason):
      work = .nothing
      // This stays a claim and costs the renter nothing more. Signing its own fault would let renters smear a provider.
      end(
        .givenUp, fault: .renter, note: "the renter's container does not start: \(reason)", on: .worker, signer,
        now: now)
    }
  }

  /// Until when the renter has to come; nil unless the provider waits for it.
  func arrivalDeadline(_ rules: LeaseRules, now: Timestamp) -> Timestamp? {
    guard own == .provider, hasWorker, !record.isAccepted, !record.hasEnd, maySign(on: .record) else { return nil }
    let stage = sale.stage(at: now)
    guard stage.gpus > 0 else { return nil }
    if record.setup != nil {
      // The renter cannot check a container that waits for its image.
      guard work.isRunning, !imageState.isPending, record.ready != nil else { return nil }
    }
    return max(stage.start, runsSince) + unpaidWaitMilliseconds(rules)
  }

  /// How long the provider waits unpaid, for the renter or for its image.
  func unpaidWaitMilliseconds(_ rules: LeaseRules) -> TimeSpan { min(rules.unpaidWaitMilliseconds, sale.duration / 2) }

  mutating func decideAsProvider(_ signer: LeaseSigner, _ rules: LeaseRules, now: Timestamp) {
    if let end = arrivalDeadline(rules, now: now), end <= now {
      return endForSilence(.renterAbsent, signer, now: now)
    }
    let isReadyOutdated = record.ready.map { !sale.isDescribed(by: $0.ready, at: now) } ?? true
    guard isReadyOutdated, !record.isAccepted, !hasOutdatedStage(now: now), case .running(let gpus) = work else {
      return
    }
    let ready = Ready(trade: sale.trade, time: now, gpus: gpus)
    do throws(DocumentError) { try ready.check() } catch {
      return end(.notPrepared, fault: .provider, note: "\(error)", signer, now: now)
    }
    if let shortfall = sale.shortfall(of: gpus, at: now) {
      return end(.notPrepared, fault: .provider, note: shortfall, signer, now: now)
    }
    add(SignedReady(ready, by: signer.identity, network: signer.network), on: groundOfReady)
  }

  /// Signs what the renter has found, unless that is less than the ready says.
  mutating func acknowledge(_ signer: LeaseSigner) {
    guard let ready = record.ready, let found = ready.countersignature, !found.isAgreed,
      found.statement.gpus == ready.ready.gpus.count, sale.isEnough(memoryMiB: found.statement.memoryMiB)
    else { return }
    add(ready.acknowledged(by: signer.identity, network: signer.network))
  }

  /// Stops what runs past the end of the lease or its stage, or on other GPUs than the ready names: a stage keeps its GPUs.
  mutating func stopIfOver(context: Context, now: Timestamp, into effects: inout [LeaseEffect]) {
    guard work != .nothing, work != .stopping else { return }
    var isWrong = record.hasEnd && !isUnderReview
    if case .running(let gpus) = work, let ready = presentReady(now: now) { isWrong = isWrong || !ready.isOn(gpus) }
    let wouldStartTooEarly = context.isDetached && work == .asked && givenFormer != nil && now < sale.terms.start
    isWrong = isWrong || wouldStartTooEarly || hasOutdatedStage(now: now)
    guard now >= sale.terms.end || isKept && isWrong else { return }
    work = .stopping
    effects.append(.stop(sale.trade))
  }

  /// The ready, if it describes the stage at this moment.
  private func presentReady(now: Timestamp) -> Ready? {
    record.ready.flatMap { sale.isDescribed(by: $0.ready, at: now) ? $0.ready : nil }
  }

  /// Gives the worker the lease, or what has changed of it.
  mutating func prepare(
    _ rules: LeaseRules, availability: GPUAvailability, now: Timestamp, into effects: inout [LeaseEffect]
  ) {
    guard let setup = setupToRun(rules, now: now), availability != .unknown, cover != nil else { return }
    let stage = sale.stage(at: now)
    guard !record.hasEnd, now >= nextTry, stage.gpus > 0 else { return }
    // Before the renter's check there is no reading that could pause the container.
    let isUnfunded = !record.isAccepted && now >= sale.terms.start && isOutOfFunds(rules, now: now)
    let isPaused = record.isPaused || isUnfunded
    let hasChanged =
      givenSetup != setup || givenPause != isPaused || givenStage != stage || givenNotice != record.noticePeriod
      || imageState.nextReport == .toBeRequested
    var gpus = presentReady(now: now)?.gpus ?? []
    var former: TradeID?
    if case .held(let lease) = availability { former = lease }
    switch work {
    case .stopping: return
    case .running(let running):
      // The setup in a backup may be outdated, and would restart the container.
      guard hasChanged, givenPause != isPaused || maySign(on: .record) else { return }
      gpus = running
      former = nil
    case .asked, .nothing:
      guard work == .nothing || hasChanged, now < sale.terms.end else { return }
      guard record.isAccepted || maySign(on: groundOfReady) else { return }
      // The worker hears of an extension at once, so that it needs no node at the moment of the change.
      guard former != nil || entryTime(rules) <= now else { return }
      guard work == .asked || isAdmitted(rules, now: now) else { return }
      guard availability != .taken else {
        nextTry = rules.nextAttempt(forHoursFrom: stage.start, now: now)
        return
      }
      work = .asked
      if former == nil, now < sale.terms.start, notes.entered == nil { notes.entered = now }
    }
    noteImage(of: setup, now: now)
    givenSetup = setup
    givenPause = isPaused
    givenNotice = record.noticePeriod
    givenStage = stage
    givenFormer = former
    effects.append(.prepare(sale, on: gpus.map(\.id), setup, after: former, isPaused: isPaused))
  }
}

extension Ready {
  /// Whether these are its GPUs, in any order.
  func isOn(_ others: [LeasedGPU]) -> Bool { Set(gpus.map(\.id)) == Set(others.map(\.id)) }
}
