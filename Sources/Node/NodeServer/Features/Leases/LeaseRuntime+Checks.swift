import Leases
import Market
import NIOCore
import NIOPosix
import NodeAPI
import NodeCrypto
import Records
import WorkerProtocol

/// Looking at a leased machine: whether it is what was bought, and how busy it is.
extension LeaseRuntime {
  /// What the report of a failed check begins with. A later pass withdraws such a report, but none that a person wrote.
  private static let failedCheckNote: String = "a check failed: "

  /// Checks the machine that a ready describes.
  func check(_ ready: Ready) {
    guard let lease = core.lease(ready.trade) else { return }
    // In an extension the renter's own programs may have all the memory of GPUs that were tried before.
    let former = lease.record.setup?.setup.continues.flatMap(core.lease)?.record
    let isTried = former?.isAccepted == true && former?.ready?.ready.gpus == ready.gpus
    // So may those of a renter that reports a machine which it has used.
    let computes = lease.isUnderReview ? !lease.record.isAccepted : !isTried
    Task {
      // First, since the result of the check ends the review.
      if lease.isUnderReview,
        let allocation = try? await ask(.progress, of: lease.sale, for: LeaseProgress.self).allocation
      {
        handle(.allocated(ready.trade, LeaseResources(allocation)))
      }
      let inspection = Task { await outcomeOfInspecting(lease.sale, ready, computes: computes) }
      let speedTest = lease.speedToTest.map { promised in
        let test = speedInspection(promised, of: lease.sale, onlyIfIdle: lease.record.isAccepted)
        return Task { await test.run { if case .found = await inspection.value { true } else { false } } }
      }
      var result = await inspection.value
      if case .found = result, let report = await speedTest?.value {
        handle(.speedTested(ready.trade, report))
        if lease.isUnderReview {
          let finding = report.text(promised: lease.promisedSpeed)
          logger.notice(
            "repeated a renter's speed test", metadata: ["lease": "\(ready.trade.short())", "machine": "\(finding)"])
          if report.isFailure { result = .broken(finding) }
        }
      }
      handle(.checked(ready, result))
    }
  }

  private func outcomeOfInspecting(_ sale: Sale, _ ready: Ready, computes: Bool) async -> CheckResult {
    do { return try await inspect(sale, ready, computes: computes) } catch {
      logger.info(
        "could not check a rented machine; retrying", metadata: ["lease": "\(ready.trade.short())", "why": "\(error)"])
      return .unreachable
    }
  }

  func check(_ trade: TradeID) async throws(LeaseRefusal) -> LeaseCheckDocument {
    let (lease, ready) = try usable(trade)
    guard lease.own == .renter else { throw .rentersOnly(trade) }
    var document: LeaseCheckDocument
    let areInUse = await areGPUsInUse(of: lease.sale)
    switch try? await inspect(lease.sale, ready, computes: !areInUse) {
    case .found(let gpus, let milliseconds, let resources):
      if let shortfall = lease.promise.shortfall(of: resources) {
        document = LeaseCheckDocument(problem: shortfall)
      } else if areInUse {
        document = LeaseCheckDocument(devices: gpus.map(LeasedGPUDocument.init))
        document.speedNote = "Computing and speed were not tested, because a program is using the GPUs."
      } else {
        document = LeaseCheckDocument(devices: gpus.map(LeasedGPUDocument.init), checkMs: TimeSpan(milliseconds))
        await repeatSpeedTest(of: lease, into: &document)
      }
    case .broken(let what): document = LeaseCheckDocument(problem: what)
    case .unreachable, nil: throw .notNow("the machine of lease \(trade.short()) is not responding; try again")
    }
    let hasFailedBefore = lease.record.setup?.setup.problem.hasPrefix(Self.failedCheckNote) == true
    // A pass in which a busy GPU was spared says nothing about an earlier failure.
    let isCleared = !areInUse && (lease.record.speedReport?.isFailure != true || document.speed?.verdict == .passed)
    if let problem = document.problem {
      _ = try await report(trade, note: Self.failedCheckNote + problem)
    } else if hasFailedBefore, isCleared {
      _ = try await report(trade, note: "")
    }
    return document
  }

  /// The capacity check would take memory from the renter's program, and fail beside it in exclusive mode.
  private func areGPUsInUse(of sale: Sale) async -> Bool {
    guard let stream = try? await open(.check, of: sale) else { return false }
    defer { stream.close(promise: nil) }
    let request = GPUCheckRequest(seed: nil)
    let found = try? await stream.line(GPUCheckDocument.self, within: MachineInspection.seconds, after: request)
    return found?.isInUse == true
  }

  private func repeatSpeedTest(of lease: LeaseView, into document: inout LeaseCheckDocument) async {
    guard let promised = lease.promisedSpeed else { return }
    let report = await speedInspection(promised, of: lease.sale, onlyIfIdle: true).run()
    if let report { handle(.speedTested(lease.sale.trade, report)) }
    document.add(report, promised: promised)
  }

  private func speedInspection(_ promised: MachineSpeed, of sale: Sale, onlyIfIdle: Bool) -> SpeedInspection {
    SpeedInspection(promised: promised, gpus: Int(sale.stage(at: clock.now).gpus), onlyIfIdle: onlyIfIdle) {
      try await self.open(.speed, of: sale)
    }
  }

  func load(of trade: TradeID) async throws(LeaseRefusal) -> [GPULoadDocument] {
    let (lease, ready) = try usable(trade)
    // Whoever asks about a machine should also learn of programs that have just been killed.
    if lease.own == .renter { await refreshProgress(of: lease.sale) }
    do {
      let said = try await ask(.load, of: lease.sale, for: [GPULoadDocument].self)
      // A later stage of a lease runs on GPUs that no ready names.
      let reported = said.prefix(Int(lease.sale.terms.gpus)).map { Field.ascii($0.id, maximumBytes: 64) }
      let ids = lease.sale.isDescribed(by: ready, at: clock.now) ? ready.gpus.map(\.id) : reported
      return ids.map { id in
        GPULoadDocument(
          id: id, loadPercent: said.first { $0.id == id }?.loadPercent.map { max(0, min($0, 100)) })
      }
    } catch { throw .notNow("the machine of lease \(lease.sale.trade.short()) is not responding: \(error)") }
  }

  /// Sees whether the container of a rented lease runs or waits for its image: only then is its load served.
  func look(at trade: TradeID) {
    Task {
      do {
        let (lease, _) = try usable(trade)
        _ = try await ask(.load, of: lease.sale, for: [GPULoadDocument].self)
        handle(.looked(trade, .succeeded))
      } catch {
        handle(.looked(trade, EntryOutcome(error)))
      }
    }
  }

  /// Asks this node's worker whether the renter of a sold lease has marked its work as done, or left it idle.
  func askWhetherDone(_ trade: TradeID) {
    guard let sale = sales[trade] else { return }
    Task {
      // The next reading brings the question again.
      let isDone = try? await ask(.done, of: sale, for: Bool.self)
      if isDone == true { return handle(.done(trade)) }
      await idleStopper.observeForAbsentRenter(sale)
    }
  }

  /// Sees whether the renter can get in again. The opener reports the attempt.
  func probe(_ trade: TradeID) {
    Task {
      let stream = try? await opener.open(.ssh, of: trade.hex)
      stream?.close(promise: nil)
    }
  }

  private func usable(_ trade: TradeID) throws(LeaseRefusal) -> (LeaseView, Ready) {
    guard sales[trade] != nil else { throw .unknown(trade) }
    let lease = core.lease(trade)
    let state = lease?.state(now: clock.now)
    guard let lease, state == .ready, let ready = lease.record.ready?.ready else {
      throw .notNow(
        "lease \(trade.short()) is \(state?.name ?? "without a worker"); its machine can only be checked while the "
          + "lease is ready")
    }
    return (lease, ready)
  }

  private func inspect(_ sale: Sale, _ ready: Ready, computes: Bool) async throws -> CheckResult {
    let stream = try await open(.check, of: sale)
    defer { stream.close(promise: nil) }
    let inspection = MachineInspection(sale: sale, ready: ready, time: clock.now, classes: machine.classes)
    return try await inspection.run(on: stream, computes: computes)
  }

  /// Reads a service that answers with one line.
  func ask<Answer: Decodable & Sendable>(
    _ service: WorkerStream.Service, of sale: Sale, for type: Answer.Type
  ) async throws -> Answer {
    let stream = try await open(service, of: sale)
    defer { stream.close(promise: nil) }
    return try await stream.line(type, within: StreamServer.workerSeconds)
  }

  /// A service of a lease: through the provider's node, or from this node's own worker.
  func open(_ service: WorkerStream.Service, of sale: Sale) async throws -> any Channel {
    guard sale.terms.provider == own else {
      return try await questionQuota.open(to: sale.terms.provider) { @Sendable [opener] in
        try await opener.open(service, of: sale.trade.hex)
      }
    }
    return try await server.service(
      service.rawValue, of: sale.trade, for: sale.terms.buyer, on: MultiThreadedEventLoopGroup.singleton.any())
  }
}
