import Market
import WorkerProtocol

/// What the worker knows of its machine apart from the leases: the GPUs, their health, and the owner's wishes.
package struct MachineState: Sendable {
  /// Nil until the drivers have been asked.
  package private(set) var gpus: [ObservedGPU]?
  private var driver: String?
  private var internetWarning: String?
  private var specification: MachineSpecification?
  package var health = MachineHealth()
  package var wishes = OwnerWishes()
  package var unreadable: [UnreadableLease] = []
  /// When a lease last held each GPU.
  private var lastHeldMs: [String: Timestamp] = [:]
  /// How other programs use GPUs, by id. The text stays the same while the use lasts, so that reports do not flap.
  private var otherUses: [String: String] = [:]

  /// Notes the GPUs that leases hold now.
  mutating func noteHeld(_ ids: Set<String>, now: Timestamp) {
    for id in ids { lastHeldMs[id] = now }
  }

  mutating func observe(_ observation: GPUObservation) {
    let forRent = observation.gpus.filter(\.isForRent).map(\.id)
    if forRent != gpus?.filter(\.isForRent).map(\.id) { health.requestPrerequisites() }
    gpus = observation.gpus
    driver = observation.driver
    var uses: [String: String] = [:]
    for gpu in observation.gpus {
      guard let use = gpu.use else { continue }
      let mayBeLease = lastHeldMs[gpu.id].map { $0 >= observation.startedMs } ?? false
      uses[gpu.id] = otherUses[gpu.id] ?? (mayBeLease ? nil : use)
    }
    otherUses = uses
  }

  /// A check that could not measure the machine leaves the last specification in place.
  mutating func noteMeasured(_ result: MachineCheckResult) {
    var speeds = specification?.speeds
    if result.triedGPUs?.isEmpty == false, !result.hasSparedGPUs, result.findings.firstFailure == nil {
      // GPUs that are in leases keep their figures, unless measuring has stopped working.
      let latest = result.findings.compactMap(\.speeds).first
      speeds = latest?.merging(speeds ?? [:]) { new, _ in new }
    }
    if let measured = result.specification { specification = measured.steadied(after: specification) }
    specification?.speeds = speeds
  }

  /// A trial decides whether the machine keeps selling.
  mutating func noteInternet(warning: String?) {
    if warning != nil, internetWarning == nil { health.requestTrial() }
    internetWarning = warning
  }

  mutating func noteOtherUse(_ use: String, of id: String) { otherUses[id] = otherUses[id] ?? use }

  /// The drivers cannot be asked. The GPUs that leases hold count as present.
  mutating func assumePresent(_ held: [LeasedGPUDocument]) {
    health.requestPrerequisites()
    let known = gpus ?? []
    let others = held.filter { gpu in !known.contains { $0.id == gpu.id } }
    gpus = known + others.map { ObservedGPU(document: $0) }
  }

  package func has(_ id: String) -> Bool { gpus?.contains { $0.id == id } ?? false }

  /// Why a GPU cannot go to a new lease; nil when it can.
  ///
  /// - Parameter folder: the lease's folder. A lease may take back the GPUs of its own unreadable record.
  func obstacle(to gpu: ObservedGPU, for folder: WorkerLeaseID? = nil) -> String? {
    let holders = unreadable.filter { $0.gpus?.contains(gpu.id) ?? true }
    if holders.contains(where: { $0.id == folder }) { return nil }
    if let holder = holders.first { return "lease \(holder.id.short()), whose record is unreadable, may be using it" }
    guard gpu.isForRent else { return "it is no longer for rent" }
    return otherUses[gpu.id].map {
      "another program is using it (\($0)); it will be offered again when that program exits"
    }
  }

  /// The GPUs that can be leased, whether or not a lease holds them.
  package var usable: [ObservedGPU] { (gpus ?? []).filter { obstacle(to: $0) == nil } }

  /// The GPUs that the node is told of.
  package func listed(held: Set<String>) -> [ObservedGPU] {
    (gpus ?? []).filter { $0.isForRent || held.contains($0.id) }
  }

  package var condition: MachineStatus.Condition {
    if let reason = wishes.drainReason { return .drained(reason: reason) }
    if let problem = wishes.problem { return .broken(cause: problem, fix: "repair or remove that file") }
    return health.condition
  }

  package func status(held: Set<String>, now: Timestamp) -> MachineStatus {
    var status = MachineStatus(condition)
    status.withheld = listed(held: held).compactMap { gpu in
      obstacle(to: gpu).map { WithheldGPU(id: gpu.id, reason: $0) }
    }
    status.maintenance = wishes.maintenance.filter { $0.endMs > now }
    status.driver = driver
    status.specification = specification
    status.warnings = health.warnings + [internetWarning].compactMap(\.self)
    for lease in unreadable {
      status.warnings.append(
        "lease \(lease.id.short()) is left untouched: \(lease.problem). To fix it: restore the file, or wipe the "
          + "lease with sudo p2pnode worker --discard \(lease.id)")
    }
    return status
  }
}

extension MachineSpecification {
  /// This specification, with the former disk size unless that is now too large or more than a fifth too small.
  func steadied(after former: MachineSpecification?) -> MachineSpecification {
    guard let old = former?.perGpu.diskBytes, let new = perGpu.diskBytes, (new / 5 * 4...new).contains(old) else {
      return self
    }
    var steadied = self
    steadied.perGpu.diskBytes = old
    return steadied
  }
}
