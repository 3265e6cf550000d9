import WorkerProtocol

/// Runs trial leases to find the best isolation in which the machine works. New leases then get that.
///
/// Only a trial decides this. If a lease fell back by itself, a renter could become root by making its start fail.
struct IsolationTrial {
  /// One killed process or one restart of the engine is no reason to stop selling, or to give up user namespaces.
  private static let attempts = 2
  private static let risk: String = "a renter who breaks out of its container is root on this machine"

  let shared: WorkerContext
  let gpus: [String]

  private var namespaces: UserNamespaces { shared.namespaces }

  func run() -> [CheckFinding] {
    // Leases wait for their GPUs until the result is known.
    defer { shared.trialClaim.set([]) }
    let untried = findingWithoutTrial
    var isolation = untried
    var unmapped: [CheckFinding] = []
    for attempt in 1...Self.attempts {
      if untried == nil {
        let mapped = TrialLease(shared, isMapped: true).run(on: gpus)
        guard let failure = mapped.firstFailure else { return mapped + [record(Self.mapped, isProven: true)] }
        // A line that is down for a moment must not cost the machine its user namespaces.
        if failure.name == TrialLease.Step.internet.name {
          if attempt == Self.attempts { return mapped }
          continue
        }
        isolation = Self.unmapped(
          because: "the trial fails in a user namespace (\(failure.detail))",
          fix: "update podman and its runtime, or try --runtime \(otherRuntime)")
      }
      let hasPassed = !unmapped.isEmpty && unmapped.firstFailure == nil
      if !hasPassed { unmapped = TrialLease(shared, isMapped: false).run(on: gpus) }
    }
    guard unmapped.firstFailure == nil, let isolation else { return unmapped }
    return unmapped + [record(isolation, isProven: false)]
  }

  private var otherRuntime: String { shared.settings.runtimeInUse.hasSuffix("crun") ? "runc" : "crun" }

  /// The isolation of a machine on which there is no point in trying a user namespace.
  private var findingWithoutTrial: CheckFinding? {
    let settings = shared.settings
    if settings.isSandbox {
      return CheckFinding(CheckFinding.isolation, .ok, "leases rely on the sandbox of the runtime that you have chosen")
    }
    guard settings.supportsUserNamespaces else {
      return Self.unmapped(because: "docker cannot give each container a user namespace", fix: "use --engine podman")
    }
    guard gpus.isEmpty, !namespaces.areProven else { return nil }
    let detail = "user namespaces were not tested, because no GPU is free. Until they have passed, \(Self.risk)"
    return CheckFinding(CheckFinding.isolation, .warning, detail, fix: "check again when a GPU is free")
  }

  private func record(_ finding: CheckFinding, isProven: Bool) -> CheckFinding {
    do { try namespaces.setProven(isProven) } catch {
      return CheckFinding(finding.name, .failed, "\(error)", fix: "check the disk of \(shared.settings.storage)")
    }
    return finding
  }

  private static let mapped = CheckFinding(
    CheckFinding.isolation, .ok, "root in a new lease is a user without any rights on this machine")

  private static func unmapped(because reason: String, fix: String) -> CheckFinding {
    CheckFinding(CheckFinding.isolation, .warning, "\(risk), because \(reason)", fix: fix)
  }
}
