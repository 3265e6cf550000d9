import Market
import WorkerProtocol

/// What the node and the owner are told about a cluster.
extension ClusterCore {
  private static let maximumWarnings = 8

  /// The machines that are for sale or still have leases, by name.
  var listedMembers: [(name: MachineName, member: ClusterMember)] {
    members.filter(\.value.isOfInterest).sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }

  /// - Parameter outage: why the cluster cannot be reached; nil when it can.
  func machineReport(outage: CheckFinding?, now: Timestamp) -> MachineReport {
    let listed = listedMembers
    var running: [WorkerLeaseID: [String]] = [:]
    for entry in listed.flatMap(\.member.core.leases.values) where entry.phase == .running {
      running[entry.lease] = entry.held.gpus.map(\.id)
    }
    let machines = listed.map { ClusterMachineReport(name: $0.name.description, status: $0.member.status) }

    var status = MachineStatus(condition(of: machines, outage: outage))
    status.maintenance = wishes.maintenance.filter { $0.endMs > now }
    status.warnings = Array(Set(machines.flatMap(\.status.warnings)).sorted().prefix(Self.maximumWarnings))

    var report = MachineReport(gpus: listed.flatMap { $0.member.report?.gpus ?? [] }, running: running, status: status)
    report.cluster = machines.map { machine in
      var brief = machine
      brief.status.warnings = []
      return brief
    }
    return report
  }

  /// The cluster sells as long as one of its machines does.
  private func condition(of machines: [ClusterMachineReport], outage: CheckFinding?) -> MachineStatus.Condition {
    if let reason = wishes.drainReason { return .drained(reason: reason) }
    if let failure = outage ?? (machines.isEmpty ? Self.noMachineFinding : nil) {
      return .broken(cause: failure.detail, fix: failure.fix ?? "")
    }
    let conditions = machines.map(\.status.condition)
    if conditions.contains(.ready) { return .ready }
    if conditions.contains(.testing) { return .testing }
    for machine in machines {
      guard case .broken(let cause, let fix) = machine.status.condition else { continue }
      return .broken(cause: "no machine can sell; on \(machine.name), \(cause)", fix: fix)
    }
    return .drained(reason: "every machine is drained or cordoned")
  }

  /// The meters of all leases that are remembered.
  var allMeters: [WorkerLeaseID: LeaseMeter] {
    members.values.reduce(into: [:]) { all, member in
      // A lease that was moved before it could start has a meter only on its last machine.
      all.merge(member.meters.meters) { $0.untilMs > $1.untilMs ? $0 : $1 }
    }
  }

  /// Whether the owner has idle work for a machine.
  func hasIdleWork(for name: MachineName) -> Bool {
    settings.idleImage != nil && (settings.idleMachines.isEmpty || settings.idleMachines.contains(name.description))
  }

  /// The GPUs on which idle work is to run, with their machines.
  func idleGPUs(now: Timestamp) -> [String: MachineFacts] {
    guard settings.idleImage != nil else { return [:] }
    var gpus: [String: MachineFacts] = [:]
    for (name, member) in members where hasIdleWork(for: name) && !trials.running.contains(name) {
      guard let facts = member.facts, facts.takesLeases else { continue }
      for id in member.core.idleGPUs(now: now) { gpus[id] = facts }
    }
    return gpus
  }

  /// What each GPU does.
  ///
  /// - Parameter idle: the GPUs that have a pod with idle work, each with its problem.
  func uses(idle: [String: String?]) -> [GPUUseDocument] {
    listedMembers.flatMap { name, member in
      let taken = member.core.taken
      return (member.report?.gpus ?? []).map { gpu in
        let user: GPUUseDocument.Use = taken.contains(gpu.id) ? .lease : idle[gpu.id] == nil ? .off : .idle
        var use = GPUUseDocument(id: gpu.id, use: user, hasIdleWork: hasIdleWork(for: name))
        let sample = user == .lease ? member.samples[gpu.id] : nil
        use.watts = sample?.watts
        use.loadPercent = sample?.loadPercent
        use.source = sample?.source
        use.problem = idle[gpu.id] ?? nil
        return use
      }
    }
  }
}
