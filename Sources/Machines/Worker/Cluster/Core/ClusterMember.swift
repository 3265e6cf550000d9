import Market
import WorkerCore
import WorkerProtocol

/// A trial that a machine has passed. It counts after a restart of the worker, which would otherwise take a large cluster
/// off the market for an hour.
struct PassedTrial: Codable, Equatable, Sendable {
  var timeMs: Timestamp
  /// Of the machine and of the worker's settings.
  var fingerprint: String
  var findings: [CheckFinding]
}

/// One machine of the cluster: a ``WorkerCore`` like that of a single machine, with what Kubernetes says about it.
struct ClusterMember: Sendable {
  var core = WorkerCore()
  /// Nil when the cluster no longer has the machine.
  var facts: MachineFacts?
  /// The GPUs that the owner's own pods have, or have left too little else for.
  var foreignGPUs = 0
  var wishes = OwnerWishes()
  var meters = LeaseMeters()
  var metersSavedMs: Timestamp = 0
  /// When the machine last showed that it runs; nil until it has since the worker started.
  var lastSignOfLifeMs: Timestamp?
  var samples: [String: GPUSample] = [:]
  /// The trial from before the worker's start, until it is used.
  var formerTrial: PassedTrial?
  /// Whether its GPUs have passed a trial in a user namespace.
  var hasUserNamespaces: Bool = false
  /// What its core has reported last.
  var report: MachineReport?

  var isLost: Bool { facts?.isReady != true }

  /// The GPUs as its core has to see them. Those that are unhealthy or that the owner's pods have are taken from the
  /// free ones, the highest numbers first, since nothing says which boards they are.
  func observation(now: Timestamp) -> GPUObservation {
    guard let facts, facts.isReady else { return GPUObservation(gpus: [], driver: facts?.driver, startedMs: now) }
    guard facts.healthyGPUs > 0 else { return observationWithoutDevicePlugIn(facts) }
    let taken = core.taken
    let all = facts.gpus
    let leasedFirst = all.filter { taken.contains($0.id) } + all.filter { !taken.contains($0.id) }
    let healthy = leasedFirst.prefix(facts.healthyGPUs).map(\.id)
    let foreign = healthy.filter { !taken.contains($0) }.suffix(foreignGPUs)
    let gpus = all.filter { healthy.contains($0.id) }.map { gpu in
      var observed = ObservedGPU(document: gpu, isForRent: facts.closure == nil)
      if foreign.contains(gpu.id) { observed.use = "a pod of the cluster's owner" }
      return observed
    }
    // The cluster's count is exact, so no use can be that of a lease which has just ended.
    return GPUObservation(gpus: gpus, driver: facts.driver, startedMs: .never)
  }

  /// While the device plug-in is down, the cluster counts no GPU at all, but running pods keep theirs.
  private func observationWithoutDevicePlugIn(_ facts: MachineFacts) -> GPUObservation {
    let running = core.sortedLeases.filter { $0.phase == .running }.flatMap(\.held.gpus)
    let gpus = running.map { ObservedGPU(document: $0, isForRent: false) }
    return GPUObservation(gpus: gpus, driver: facts.driver, startedMs: .never)
  }

  /// What it can sell.
  var status: MachineStatus {
    var status = core.status
    if case .drained = status.condition { return status }
    if isLost {
      let fix = "find out why with kubectl describe node \(facts?.nodeName ?? "NAME")"
      status.condition = .broken(cause: facts == nil ? "it has left the cluster" : "it is not ready", fix: fix)
    } else if let closure = facts?.closure {
      status.condition = .drained(reason: closure)
    }
    return status
  }

  /// The GPUs that a trial can use now.
  var freeGPUs: [LeasedGPUDocument] {
    let taken = core.taken
    return core.machine.usable.filter { !taken.contains($0.id) }.map(\.document)
  }

  /// Whether the worker has any business with it.
  var isOfInterest: Bool { facts?.isLabelled == true || !core.leases.isEmpty }
}
