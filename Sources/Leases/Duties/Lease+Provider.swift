import Market
import NodeCrypto
import Settlement

extension Lease {
  /// What the worker does for a lease.
  ///
  /// | from | event | to |
  /// |---|---|---|
  /// | nothing | the machine may be used | asked |
  /// | asked | prepared | running |
  /// | asked | busy, failed | nothing |
  /// | asked, running | the lease is over, or runs on other GPUs than the ready names | stopping |
  /// | any | stopped | nothing |
  /// | any | the worker connects | running or nothing, as it says |
  enum Work: Hashable {
    case nothing, asked, stopping
    case running([LeasedGPU])
  }

  /// Whether there are GPUs for a lease.
  enum Room: Equatable {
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
  func isOwed(now: Timestamp) -> Bool {
    if case .running = work { return false }
    return own == .provider && !record.hasEnd && sale.terms.start <= now && now < sale.terms.end
  }

  /// The worker's connection has begun, and it runs the lease on these GPUs; on nil it does not.
  mutating func workerHas(_ gpus: [LeasedGPU]?, now: Timestamp) {
    work = gpus.map(Work.running) ?? .nothing
    (runsSince, nextTry, givenSetup) = (now, .zero, nil)
  }

  mutating func workerSays(_ report: WorkerReport, _ signer: LeaseSigner, _ rules: LeaseRules, now: Timestamp) {
    switch report {
    case .prepared(let gpus): (work, runsSince) = (.running(gpus), now)
    case .busy, .stopped:
      work = .nothing
      nextTry = now + rules.retryMilliseconds
    case .failed(let reason):
      work = .nothing
      end(.notPrepared, fault: .provider, note: reason, signer, now: now)
    }
  }

  /// Until when the renter has to come; nil unless the provider waits for it.
  func patienceEnd(_ rules: LeaseRules) -> Timestamp? {
    guard own == .provider, hasWorker, !record.isCountersigned, !record.hasEnd else { return nil }
    if record.setup != nil {
      guard case .running = work, record.ready != nil else { return nil }
    }
    return max(sale.terms.start, runsSince) + min(rules.patienceMilliseconds, sale.milliseconds / 2)
  }

  mutating func decideAsProvider(_ signer: LeaseSigner, _ rules: LeaseRules, now: Timestamp) {
    if let end = patienceEnd(rules), end <= now { return self.end(.renterAbsent, fault: .renter, signer, now: now) }
    guard record.ready == nil, case .running(let gpus) = work else { return }
    let ready = Ready(trade: sale.trade, time: now, gpus: gpus)
    do throws(DocumentError) { try ready.check() } catch {
      return end(.notPrepared, fault: .provider, note: "\(error)", signer, now: now)
    }
    if let shortfall = sale.shortfall(of: gpus) {
      return end(.notPrepared, fault: .provider, note: shortfall, signer, now: now)
    }
    add(SignedReady(ready, by: signer.identity, network: signer.network))
  }

  /// Signs what the renter has found, unless that is less than the ready says.
  mutating func acknowledge(_ signer: LeaseSigner) {
    guard let ready = record.ready, let found = ready.countersignature, found.providerSignature == nil,
      found.check.gpus == ready.ready.gpus.count, sale.isEnough(memoryMiB: found.check.memoryMiB)
    else { return }
    add(ready.acknowledged(by: signer.identity, network: signer.network))
  }

  /// Stops what runs past the lease's end, or on other GPUs than the ready names: a lease keeps its GPUs.
  mutating func stopIfOver(now: Timestamp, into effects: inout [LeaseEffect]) {
    guard work != .nothing, work != .stopping else { return }
    var isWrong = record.hasEnd
    if case .running(let gpus) = work, let ready = record.ready?.ready { isWrong = isWrong || !ready.isOn(gpus) }
    guard now >= sale.terms.end || isKept && isWrong else { return }
    work = .stopping
    effects.append(.stop(sale.trade))
  }

  mutating func prepare(_ rules: LeaseRules, room: Room, now: Timestamp, into effects: inout [LeaseEffect]) {
    guard let setup = record.setup?.setup, room != .unknown, !record.hasEnd, now >= nextTry else { return }
    if case .running(let gpus) = work, givenSetup != setup || givenPause != record.isPaused {
      (givenSetup, givenPause) = (setup, record.isPaused)
      effects.append(.prepare(sale, on: gpus.map(\.id), setup, after: nil, isPaused: givenPause))
    }
    guard work == .nothing || work == .asked && givenSetup != setup, now < sale.terms.end else { return }
    // The worker hears of an extension at once, so that it needs no node at the moment of the change.
    let former: TradeID? = if case .held(let lease) = room { lease } else { nil }
    guard former != nil || opening(rules) <= now else { return }
    guard room != .taken else {
      nextTry = now + rules.retryMilliseconds
      return
    }
    work = .asked
    (givenSetup, givenPause) = (setup, record.isPaused)
    effects.append(
      .prepare(sale, on: record.ready?.ready.gpus.map(\.id) ?? [], setup, after: former, isPaused: givenPause))
  }
}

extension Ready {
  /// Whether these are its GPUs, in any order.
  func isOn(_ others: [LeasedGPU]) -> Bool { Set(gpus.map(\.id)) == Set(others.map(\.id)) }
}
