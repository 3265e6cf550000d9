import Leases
import Market
import NodeAPI
import NodeCrypto
import Settlement
import WorkerProtocol

// Conversions between what a worker says and what the parties of a lease sign.

extension LeasedGPU {
  /// A GPU as the worker names it.
  package init(_ document: LeasedGPUDocument) {
    self.init(id: document.id, name: document.name, memoryMiB: UInt32(clamping: document.memoryMib))
  }
}

extension LeasedGPUDocument {
  /// A GPU as a ready names it.
  package init(_ gpu: LeasedGPU) { self.init(id: gpu.id, name: gpu.name, memoryMib: Int64(gpu.memoryMiB)) }
}

extension LeaseSetupDocument {
  /// A setup without its signature.
  package init(_ setup: Setup) {
    self.init(
      image: setup.image.isEmpty ? nil : setup.image, command: setup.command.isEmpty ? nil : setup.command,
      environment: setup.environment.isEmpty
        ? nil : Dictionary(setup.environment.map { ($0.name, $0.value) }) { $1 },
      keys: setup.keys)
    group = setup.group.isEmpty ? nil : setup.group
    unattended = setup.isUnattended ? true : nil
  }

  /// The setup for the worker. A renter chooses the names of its groups, and must not get into another renter's by
  /// guessing one.
  func scoped(to renter: NodeID) -> LeaseSetupDocument {
    var scoped = self
    // The worker would restart the container for any change.
    scoped.unattended = nil
    scoped.group = group.map { name in
      let digest: Digest = Blake2b.hash(renter.bytes + name.utf8)
      return digest.short(32)
    }
    return scoped
  }
}

extension Setup {
  /// What a person wants, and says to be wrong. The core counts the revisions.
  package init(_ trade: TradeID, _ document: LeaseSetupDocument, problem: String) {
    self.init(
      trade: trade, revision: 1, image: document.image ?? "", command: document.command ?? "",
      environment: (document.environment ?? [:]).map { Variable(name: $0.key, value: $0.value) }, keys: document.keys,
      problem: problem, group: document.group ?? "", isUnattended: document.unattended == true)
  }
}

extension LeaseResources {
  /// What a worker reports.
  package init(_ document: ResourcesDocument) {
    self.init(
      milliCores: document.milliCpus, memoryBytes: document.memoryBytes, diskBytes: document.diskBytes,
      driver: document.driver, cuda: document.cuda)
  }
}

extension Usage {
  /// What the worker's meter says.
  package init(_ meter: LeaseMeter) {
    let evidence = meter.source.map {
      Evidence(
        source: $0, joules: meter.millijoules / 1000, loadPercent: meter.loadSum / max(1, meter.samples),
        memoryMiB: meter.memoryMib)
    }
    self.init(since: meter.sinceMs, until: meter.untilMs, evidence: evidence)
    filesLostAt = meter.filesLostMs
  }
}

extension GPUBlockDocument {
  package init(_ block: GPUBlock) {
    self.init(gpus: block.gpus, startMs: block.start, endMs: block.end)
  }

  package init(_ terms: Terms) { self.init(GPUBlock(gpus: Int64(terms.gpus), start: terms.start, end: terms.end)) }
}

extension WorkerReport {
  package init(_ outcome: LeaseOutcome) {
    switch outcome {
    case .prepared(let gpus): self = .prepared(gpus.map(LeasedGPU.init))
    case .busy: self = .busy
    case .failed(let reason): self = .failed(reason)
    case .unrunnable(let reason): self = .unrunnable(reason)
    case .stopped: self = .stopped
    }
  }
}

extension LeaseCore {
  /// The stage of a lease that the worker has to run now.
  package func workerLease(
    for sale: Sale, on ids: [String], _ setup: Setup, after former: TradeID?, isPaused: Bool, now: Timestamp
  ) -> WorkerLease {
    let view = lease(sale.trade)
    let stage = stageToRun(of: sale, now: now)
    var lease = WorkerLease(
      lease: WorkerLeaseID(sale.trade), gpus: stage.gpus, among: ids, endMs: stage.end,
      setup: LeaseSetupDocument(setup).scoped(to: sale.terms.buyer), after: former.map { WorkerLeaseID($0) })
    // The files wait for the lease's next stage.
    lease.fetchMs = sale.terms.end - stage.end + (view?.fetchMilliseconds ?? rules.fetchMilliseconds)
    lease.isPaused = isPaused
    if let notice = view?.record.noticePeriod { lease.interrupt(atMs: notice.until) }
    let hasRun = [view, former.flatMap(self.lease)].contains { $0?.record.isAccepted == true }
    lease.hasFiles = hasRun
    lease.minimumDiskBytes = view?.promise.diskBytes
    lease.renter = sale.terms.buyer.hex
    if let key = lease.setup.diskKey, !hasRun, setup.continues == nil {
      let formers = formerLeases(withDisksFor: sale, now: now)
      let matching = formers.filter { $0.record.setup.flatMap { LeaseSetupDocument($0.setup).diskKey } == key }
      lease.resumes = matching.isEmpty ? nil : matching.map { WorkerLeaseID($0.sale.trade) }
    }
    return lease
  }
}

extension WorkerLeaseID {
  package init(_ trade: TradeID) { self.init(trade.hex) }

  /// Nil for a lease that no node has asked for.
  package var trade: TradeID? { TradeID(hex: text) }
}
