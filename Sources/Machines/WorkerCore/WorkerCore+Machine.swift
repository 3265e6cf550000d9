import Market
import WorkerProtocol

/// What the machine can sell, when it is checked, and what the node is told about it.
extension WorkerCore {
  /// The GPUs that leases hold.
  package var taken: Set<String> { Set(leases.values.flatMap { $0.held.gpus.map(\.id) }) }

  /// The GPUs on which idle work is to run.
  package func idleGPUs(now: Timestamp) -> Set<String> {
    guard machine.wishes.drainReason == nil, now < idleUntilMs else { return [] }
    return idleAllowed.intersection(machine.usable.map(\.id)).subtracting(taken)
  }

  /// The images that leases run or wait for.
  package var currentImages: [String] { sortedLeases.filter { !$0.isOver }.compactMap(\.held.lease.setup.image) }

  mutating func observe(_ observation: GPUObservation, now: Timestamp) {
    machine.observe(observation)
    for (id, entry) in leases {
      let isComplete = missingGPUs(of: entry).isEmpty
      leases[id]?.incompleteSince = isComplete ? nil : entry.incompleteSince ?? now
    }
  }

  func missingGPUs(of entry: Entry) -> [String] { entry.held.gpus.map(\.id).filter { !machine.has($0) } }

  mutating func startDueCheck(now: Timestamp, into effects: inout [WorkerEffect]) {
    guard machine.gpus != nil else { return }
    // A lease that is failing to start must not keep the trial from finding out why.
    let inUse = Set(leases.values.filter { !$0.isStarting || $0.hasRun }.flatMap { $0.held.gpus.map(\.id) })
    let available = machine.usable.map(\.id).filter { !inUse.contains($0) }
    if let scope = machine.health.dueCheck(available: available, now: now) { effects.append(.check(scope)) }
  }

  /// Tells the node about the machine, if that has changed since the last report.
  mutating func reportChanges(into effects: inout [WorkerEffect]) {
    guard machine.gpus != nil else { return }
    let report = machineReport()
    guard report.gpus != lastReport?.gpus || report.status != lastReport?.status else { return }
    lastReport = report
    effects.append(.report(.machine(report)))
  }

  private func machineReport() -> MachineReport {
    let runningLeases = leases.values.filter { $0.phase == .running }
    let running = Dictionary(runningLeases.map { ($0.lease, $0.held.gpus.map(\.id)) }) { $1 }
    return MachineReport(gpus: machine.listed(held: taken).map(\.document), running: running, status: status)
  }
}
