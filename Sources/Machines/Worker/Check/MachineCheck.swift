import Foundation
import Programs
import WorkerCore
import WorkerProtocol

/// Checks whether a machine can run leases: first its prerequisites, then with a trial lease.
public enum MachineCheck {
  /// Checks a machine with the given settings, next to any worker that runs on it.
  ///
  /// - Parameter log: takes a line about a download.
  public static func run(_ settings: WorkerSettings, log: @escaping @Sendable (String) -> Void) throws -> [CheckFinding]
  {
    guard geteuid() == 0 else { return Prerequisites(settings).rightsAndPrograms }
    let own = scratchSettings(settings)
    let shared = try WorkerContext(own, log: log)
    let inventory = shared.machine.look()
    let findings = Prerequisites(settings).all(inventory, router: [])
    if findings.firstFailure != nil {
      try CDICopies(storage: own.storage).removeAll()
      return findings
    }

    let held = try heldGPUs(in: settings.storage, among: inventory.gpus.map(\.id))
    let free = inventory.gpus.filter { $0.observed.isForRent && $0.observed.use == nil && !held.contains($0.id) }
    let trial = IsolationTrial(shared: shared, gpus: free.map(\.id)).run()
    try shared.clear()
    try Program.remove(own.storage)
    return findings + inUse(inventory.gpus.filter { !held.contains($0.id) }) + trial
  }

  /// The GPUs that the leases in a storage may be using. A lease of which nothing can be read may be using any.
  static func heldGPUs(in storage: String, among all: [String]) throws -> Set<String> {
    let ids = try LeaseFolder.all(in: storage).flatMap { folder -> [String] in
      switch folder.contents {
      case .lease(let held): held.gpus.map(\.id)
      case .unreadable: folder.containerGPUs ?? all
      case .leftover: []
      }
    }
    return Set(ids)
  }

  /// The warnings about GPUs that a program uses. A running worker reports these in its status instead.
  private static func inUse(_ gpus: [MachineGPU]) -> [CheckFinding] {
    gpus.filter(\.observed.isForRent).compactMap { gpu in
      gpu.observed.use.map {
        CheckFinding.inUse(gpu: "GPU \(gpu.index)", reason: "another program is using it (\($0))")
      }
    }
  }

  /// A storage of its own inside the worker's, so that a check touches no lease.
  static func scratchSettings(_ settings: WorkerSettings) -> WorkerSettings {
    var own = settings
    own.storage += "/check"
    own.idleCommand = nil
    own.idleImage = nil
    return own
  }

  /// The check of a running worker.
  static func run(_ scope: CheckScope, in shared: WorkerContext) -> MachineCheckResult {
    let prerequisites = Prerequisites(shared.settings)
    let inventory = scope == .prerequisites ? shared.machine.inventory : shared.machine.look()
    var result = MachineCheckResult(
      findings: prerequisites.all(inventory, router: shared.router.current),
      fingerprint: prerequisites.fingerprint(inventory))
    guard result.findings.firstFailure == nil else { return result }
    if case .trial(let gpus) = scope {
      shared.tools.refresh()
      result.findings += IsolationTrial(shared: shared, gpus: gpus).run()
      result.triedGPUs = gpus
    }
    // After the trial, which may have downloaded the default image.
    result.specification = MachineSpecification(inventory, in: shared)
    return result
  }

  /// The Debian packages that this machine lacks for running leases.
  public static func missingPackages(_ settings: WorkerSettings) -> [String] { Prerequisites(settings).missingPackages }

  /// What keeps this machine from running any container; nil when nothing does.
  public static func obstacle(_ settings: WorkerSettings) -> String? {
    let missing = Prerequisites(settings).rightsAndPrograms.filter { $0.verdict == .failed }
    return missing.isEmpty ? nil : missing.map(\.sentence).joined(separator: "; ")
  }
}

extension CheckFinding {
  /// The name of the finding that says how leases are separated from the machine.
  public static let isolation = trialPrefix + "isolation"
  /// The name of the finding that says what leases are kept from doing.
  public static let guards = "guards"

  /// The warning about a GPU that is not offered for now.
  public static func inUse(gpu: String, reason: String) -> CheckFinding {
    CheckFinding(gpu, .warning, reason, fix: "stop that program, or use --gpu to select only the other GPUs")
  }
}
