import Coordination
import Leases
import Market
import NodeCore
import NodeCrypto
import Settlement
import WorkerProtocol

/// Commands to the worker, and its reports.
extension LeaseRuntime {
  /// Gives the worker a lease.
  ///
  /// - Parameters:
  ///   - ids: the GPUs that it has to get; empty for any of its class on its machine.
  ///   - former: the lease whose container it takes over.
  func prepare(_ sale: Sale, on ids: [String], _ setup: Setup, after former: TradeID?, isPaused: Bool) {
    var lease = core.workerLease(for: sale, on: ids, setup, after: former, isPaused: isPaused, now: clock.now)
    guard machine.cluster != nil else {
      if ids.isEmpty { lease.among = candidateGPUs(for: sale) }
      worker?.send(.prepare(lease))
      return
    }
    // A cluster places a lease wherever there is room.
    lease.resumes = nil
    let formerMachine = former.flatMap(core.lease).flatMap(Self.machine(of:))
    prepareInCluster(lease, of: sale, after: formerMachine)
  }

  private func candidateGPUs(for sale: Sale) -> [String] {
    guard !machine.takenBack.isEmpty else { return machine.ids(of: sale.terms.gpuClass) }
    return schedule(freeing: machine.takenBack).candidates(for: sale.trade, of: sale.terms.gpuClass)
  }

  /// - Parameter ids: the GPUs that the owner wants; nil for all.
  func schedule(freeing ids: Set<String>?) -> GPUSchedule {
    GPUSchedule(ledger.core, own: own, machine: machine, wanted: ids, now: clock.now)
  }

  /// Only the node's core knows which machine has room, so the command goes by way of its queue.
  private func prepareInCluster(_ wanted: WorkerLease, of sale: Sale, after former: MachineName?) {
    reportSupply(.sold(sale.trade, sale.terms))
    WriterActor.post { [self, machine] in
      let now = clock.now
      var lease = wanted
      let given = lease.among.first.map(MachineName.init(ofGPU:))
      if given == nil { node.handle(.supply(.leaseStarting(sale.trade, after: former))) }
      let name = given ?? node.core.machine.machine(running: sale.trade)
      lease.machine = name.description
      if given == nil { lease.among = machine.ids(of: sale.terms.gpuClass, on: name) }

      // Until its window begins, its machine may come back or another one may get room.
      if given == nil, now < sale.terms.start, machine.cluster?[name]?.status.condition != .ready {
        ledger.post(.lease(.worker(sale.trade, .busy)))
      } else {
        worker?.send(.prepare(lease))
      }
    }
  }

  /// Sends a command about a lease, which must not overtake the lease's start.
  func sendAfterStart(_ command: WorkerCommand) {
    guard machine.cluster != nil else { return worker?.send(command) ?? () }
    WriterActor.post { self.worker?.send(command) }
  }

  /// While no peer names an address, the worker keeps the last one closed.
  func reportRouter() {
    let addresses = paths.publicHosts
    guard !addresses.isEmpty, addresses != reportedRouter else { return }
    reportedRouter = addresses
    worker?.send(.router(addresses: addresses))
  }

  /// The ids of the GPUs whose leases could still be interrupted.
  var interruptibleGPUs: Set<String> {
    let readies = core.interruptibleSales.compactMap { core.lease($0.trade)?.record.ready?.ready }
    return Set(readies.flatMap(\.gpus).map(\.id))
  }

  /// The machine that a lease's ready names.
  static func machine(of lease: LeaseView) -> MachineName? {
    lease.record.ready?.ready.gpus.first.map { MachineName(ofGPU: $0.id) }
  }

  // MARK: Reports

  /// Takes what the worker says.
  ///
  /// - Parameter isFirst: whether the connection has not had a report about the machine before.
  func workerSaid(_ message: WorkerMessage, isFirst: Bool) {
    switch message {
    case .meters(let report):
      if isFirst { handle(.workerReturned) }
      changeUses(to: report.uses)
      metered(report.meters, machine: report.machine)
    case .machine(let report):
      changeMachine { $0.update(report, now: clock.now) }
      if isFirst { workerConnected(running: report.running) }
    case .lease(let id, let outcome):
      guard let trade = id.trade else { return }
      if case .prepared(let gpus) = outcome, let gpu = gpus.first { noteStart(of: trade, on: .init(ofGPU: gpu.id)) }
      handle(.worker(trade, WorkerReport(outcome)))
    case .unknown: break
    }
  }

  private func workerConnected(running: [WorkerLeaseID: [String]]) {
    reportedRouter = []
    reportRouter()
    var leases: [TradeID: [LeasedGPU]] = [:]
    for (id, gpus) in running {
      guard let trade = id.trade else { continue }
      leases[trade] = machine.leased(gpus)
      if let gpu = gpus.first { noteStart(of: trade, on: MachineName(ofGPU: gpu)) }
    }
    // A lease that does not run at this moment still has its files on the machine where it has run.
    for lease in machine.cluster == nil ? [] : core.leases where lease.own == .provider {
      if let name = Self.machine(of: lease) { noteStart(of: lease.sale.trade, on: name) }
    }
    handle(.workerConnected(running: leases))
  }

  private func noteStart(of trade: TradeID, on name: MachineName) {
    guard name != .sole, let sale = sales[trade] else { return }
    reportSupply(.sold(trade, sale.terms))
    reportSupply(.leaseStarted(trade, on: name))
  }

  private func metered(_ meters: [WorkerLeaseID: LeaseMeter], machine name: String) {
    let now = clock.now
    for time in ledger.service.note(machine.idsByClass, machine: name, nowMs: now) {
      node.writer.keep(.service(time)) {}
    }
    for (id, meter) in meters.sorted(by: { $0.key < $1.key }) {
      if let trade = id.trade { handle(.metered(trade, Usage(meter))) }
    }
  }
}
