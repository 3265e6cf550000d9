import Foundation
import Market
import Programs
import WorkerProtocol

/// Trials, and the owner's commands that need the cluster.
extension ClusterWorker {
  /// What no cluster enforces as a worker on a single machine does, or what a pod cannot show.
  private static let standingLimits = [
    CheckFinding(
      "processes", .warning,
      "only the kubelet can limit a lease's processes, and the worker cannot check whether it does",
      fix: "set podPidsLimit in the kubelet's configuration"),
    CheckFinding(
      "other files", .warning,
      "a lease that writes more than its share outside /workspace can run for a minute before it is restarted"),
    CheckFinding(
      "pause", .warning, "pods cannot be frozen, so pausing a lease ends its processes; your profile tells renters this"
    ),
  ]

  /// Checks a cluster with the given settings, next to any worker that runs on it.
  public static func check(_ settings: ClusterSettings, log: @escaping @Sendable (String) -> Void) async throws
    -> [CheckFinding]
  {
    var own = settings
    own.role = .check
    own.storage = FileManager.default.temporaryDirectory.path + "/p2pnode-check-\(getpid())"
    defer { try? Program.remove(own.storage) }
    let worker = try ClusterWorker(own, log: log)
    try worker.follow()
    return await withCheckedContinuation { continuation in
      worker.gateway.queue.async { worker.runTrial { continuation.resume(returning: $0) } }
    }
  }

  /// Removes all leases of a storage on which no worker runs, with their volumes.
  ///
  /// - Returns: the number of leases.
  public static func clear(_ settings: ClusterSettings, log: @escaping @Sendable (String) -> Void) async throws -> Int {
    let worker = try ClusterWorker(settings, log: log)
    let deadline = ContinuousClock.now + .seconds(10)
    while access(worker.api.proxy.socket, F_OK) != 0, ContinuousClock.now < deadline {
      try await Task.sleep(for: .milliseconds(50))
    }
    let names = try await worker.objects()
    for name in names.sorted() { try await worker.remove(name) }
    try worker.storage.removeLeases()
    try OwnerFiles(storage: settings.storage).bind(to: nil)
    return names.count { $0.hasPrefix("lease-") }
  }

  func runTrial(answering owner: @escaping @Sendable ([CheckFinding]) -> Void) {
    state.withLock { $0.owners.append(owner) }
    if let outage = state.withLock({ $0.watch.outage }) { return answerOwners([outage]) }
    handle(.trialsRequested)
  }

  func answerOwners(_ findings: [CheckFinding]) {
    let owners = state.withLock { exchange(&$0.owners, with: []) }
    guard !owners.isEmpty else { return }
    Task {
      let isReachable = state.withLock { $0.watch.outage == nil }
      let all = isReachable ? [await podSecurity()] + priorityWarning + findings + Self.standingLimits : findings
      for answer in owners { answer(all) }
    }
  }

  func runTrial(on name: MachineName, _ facts: MachineFacts, gpus: [LeasedGPUDocument]) async {
    do {
      try await applyNetworkPolicy()
      let findings = await findBestIsolation(on: name, facts, gpus: gpus)
      post(.tried(name, findings, gpus: gpus.map(\.id)))
    } catch {
      let fix =
        "apply the project's manifest to create the namespace \(settings.namespace) and the worker's permissions"
      post(.tried(name, [CheckFinding("network policy", .failed, "\(error)", fix: fix)], gpus: []))
    }
  }

  /// Tries a user namespace twice before it does without. Only a trial with GPUs can prove that one works.
  private func findBestIsolation(on name: MachineName, _ facts: MachineFacts, gpus: [LeasedGPUDocument]) async
    -> [CheckFinding]
  {
    func attempt(isMapped: Bool) async -> [CheckFinding] {
      let trial = PodTrial(on: facts, gpus: gpus, isMapped: isMapped, settings, launcher: launcher)
      state.withLock { $0.trialObjects.formUnion(trial.objectNames) }
      defer { state.withLock { $0.trialObjects.subtract(trial.objectNames) } }
      return await trial.run { self.isLost(name) }
    }
    var reason = facts.offersUserNamespaces ? "no GPU was free for a trial" : "its runtime has no user namespaces"
    for _ in 0..<2 where facts.offersUserNamespaces && (!gpus.isEmpty || hasUserNamespaces(name)) {
      let findings = await attempt(isMapped: true)
      guard let failure = findings.firstFailure else { return findings + [PodTrial.mapped] }
      reason = "the trial fails in a user namespace (\(failure.detail))"
    }
    return await attempt(isMapped: false) + [PodTrial.unmapped(because: reason)]
  }

  func noteRouter(at addresses: [String]) {
    do { try router.replace(with: addresses) } catch { log("the router's address cannot be saved: \(error)") }
    // Until the machines are listed, a new policy would open their addresses.
    guard state.withLock({ $0.earlyEvents == nil }) else { return }
    Task {
      do { try await applyNetworkPolicy() } catch {
        log("the router stays open until the next lease or trial: \(error)")
      }
    }
  }

  func applyNetworkPolicy() async throws {
    let addresses = state.withLock { $0.watch.machines.values.flatMap(\.addresses) }
    let policy = NetworkPolicies.base(
      settings, machineAddresses: addresses + (settings.allowsRouter ? [] : router.current))
    try await api.apply(.networkPolicies, named: NetworkPolicies.name(for: settings.role), policy)
  }

  private var priorityWarning: [CheckFinding] {
    guard settings.priorityClass == nil else { return [] }
    let fix = "apply the project's manifest, and start the worker with --priority-class p2pnode"
    return [CheckFinding("priority", .warning, "your own pods can preempt leases", fix: fix)]
  }

  /// Whoever takes over the worker could take over the machines, unless the namespace refuses privileged pods.
  private func podSecurity() async -> CheckFinding {
    let name = "pod security"
    let spec: [String: Any] = ["hostPID": true, "containers": [["name": "check", "image": settings.toolsImage]]]
    let pod = Manifest(["apiVersion": "v1", "kind": "Pod", "metadata": ["name": "privileged"], "spec": spec])
    do {
      try await api.create(.pods, pod, isDryRun: true)
    } catch {
      guard "\(error)".contains("PodSecurity") else {
        return CheckFinding(name, .warning, "could not be checked: \(error)")
      }
      return CheckFinding(name, .ok, "the namespace refuses privileged pods")
    }
    let fix = "kubectl label namespace \(settings.namespace) pod-security.kubernetes.io/enforce=baseline"
    return CheckFinding(name, .warning, "the worker's permissions would let it start a privileged pod", fix: fix)
  }
}
