import Market
import WorkerProtocol

/// What the worker has seen of the cluster's machines and of the pods that are not its own.
struct ClusterWatch {
  enum Source: CaseIterable {
    case machines, pods, heartbeats
  }

  /// What the storage had at the start, until the cluster has been listed.
  var kept: [MachineName: KeptMachine] = [:]
  var listed: Set<Source> = []
  var failures: [Source: String] = [:]
  var machines: [MachineName: MachineFacts] = [:]
  /// For each machine, what is set aside for each pod that is not the worker's, by the pod's uid.
  var foreignPods: [MachineName: [String: Reservation]] = [:]

  /// Why the cluster cannot be followed; nil when it can.
  var outage: CheckFinding? {
    guard let reason = Source.allCases.lazy.compactMap({ failures[$0] }).first else { return nil }
    let fix =
      reason.contains("forbidden")
      ? "grant the worker the permissions listed in the project's manifest"
      : "check why kubectl get nodes fails for the worker"
    return CheckFinding("cluster", .failed, reason, fix: fix)
  }

  func foreignGPUs(on name: MachineName, _ settings: ClusterSettings) -> Int {
    let reserved = foreignPods[name]?.values.reduce(Reservation(), +) ?? Reservation()
    return machines[name]?.gpus(takenBy: reserved, settings) ?? 0
  }
}

/// Following the cluster. All but ``startWatching()`` runs on the queue.
extension ClusterWorker {
  func startWatching() {
    watch(MachineObject.self, at: "/api/v1/nodes", as: .machines) { $0.take($1) }
    watch(PodObject.self, at: "/api/v1/pods", as: .pods) { $0.take($1) }
    let heartbeats = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
    watch(HeartbeatObject.self, at: heartbeats, as: .heartbeats) { $0.take($1) }
  }

  private func watch<Object>(
    _: Object.Type, at path: String, as source: ClusterWatch.Source,
    take: @escaping @Sendable (ClusterWorker, Reflector<Object>.Update) -> Void
  ) {
    Task {
      await Reflector<Object>(api: api, path: path).run { update in
        self.gateway.queue.async {
          take(self, update)
          if case .listed = update { self.note(source, failure: nil) }
          if case .failed(let reason) = update { self.note(source, failure: reason) }
        }
      }
    }
  }

  private func note(_ source: ClusterWatch.Source, failure: String?) {
    let isComplete = state.withLock { state in
      if state.watch.failures[source] != failure { state.core.hasNewStatus = true }
      state.watch.failures[source] = failure
      if failure == nil { state.watch.listed.insert(source) }
      return state.earlyEvents != nil && state.watch.listed.count == ClusterWatch.Source.allCases.count
    }
    if isComplete { takeUpCluster() }
    if let outage = state.withLock({ $0.watch.outage }) { answerOwners([outage]) }
  }

  /// Begins to decide, now that it is known which of the kept leases still have their pods.
  private func takeUpCluster() {
    let now = gateway.nowMs
    var effects: [ClusterEffect] = []
    let (machines, early) = state.withLock { state in
      let kept = exchange(&state.watch.kept, with: [:])
      for (name, machine) in kept {
        let alive = machine.leases.filter { launcher.pods[PodPlan.name(of: $0.id, on: name)]?.isRunning == true }
        state.core.restore(name, machine, alive: Set(alive.map(\.lease.lease)), now: now, into: &effects)
      }
      return (Set(kept.keys).union(state.watch.machines.keys), state.earlyEvents.take() ?? [])
    }
    handle(.owner(OwnerFiles(storage: settings.storage).wishes, nil))
    for name in machines.sorted() { tellCore(about: name) }
    // After the machines are known, since a start needs their facts.
    carryOut(effects)
    for event in early { handle(event) }
    if state.withLock({ !$0.owners.isEmpty }) { handle(.trialsRequested) }
  }

  private func tellCore(about name: MachineName) {
    let (facts, foreignGPUs, isNew) = state.withLock { state in
      (state.watch.machines[name], state.watch.foreignGPUs(on: name, settings), state.core.members[name]?.facts == nil)
    }
    handle(.machine(name, facts, foreignGPUs: foreignGPUs))
    if isNew, facts?.isLabelled == true { handle(.owner(storage.ownerFiles(of: name).wishes, name)) }
  }

  // MARK: Updates

  private func take(_ update: Reflector<MachineObject>.Update) {
    var changes: [MachineName: MachineFacts?] = [:]
    func name(_ object: MachineObject) -> MachineName { MachineFacts.name(ofNode: object.metadata.name) }
    switch update {
    case .listed(let all):
      changes = state.withLock { $0.watch.machines.mapValues { _ in nil } }
      for object in all { changes[name(object)] = MachineFacts(object) }
    case .changed(let object): changes[name(object)] = MachineFacts(object)
    case .deleted(let object): changes.updateValue(nil, forKey: name(object))
    case .failed: return
    }
    for (name, facts) in changes {
      state.withLock { $0.watch.machines[name] = facts }
      tellCore(about: name)
    }
  }

  private func take(_ update: Reflector<PodObject>.Update) {
    switch update {
    case .listed(let all):
      let former = Set(state.withLock { exchange(&$0.watch.foreignPods, with: [:]).keys })
      let names = Set(all.filter(isOwn).map(\.metadata.name))
      for name in launcher.pods.all.keys where !names.contains(name) { launcher.pods.set(name, to: nil) }
      for name in former.union(all.compactMap { note($0, isDeleted: false) }) { tellCore(about: name) }
    case .changed(let pod): if let name = note(pod, isDeleted: false) { tellCore(about: name) }
    case .deleted(let pod): if let name = note(pod, isDeleted: true) { tellCore(about: name) }
    case .failed: break
    }
  }

  /// A worker and a check next to it leave each other's pods alone.
  private func isOwn(_ pod: PodObject) -> Bool {
    guard pod.metadata.namespace == settings.namespace, let role = pod.metadata.labels?[ClusterLabel.role] else {
      return false
    }
    return isCheckOnly == (role == PodRole.check.rawValue)
  }

  /// - Returns: the machine of which other pods now have more or less.
  private func note(_ pod: PodObject, isDeleted: Bool) -> MachineName? {
    guard !isOwn(pod) else {
      launcher.pods.set(pod.metadata.name, to: isDeleted ? nil : PodState(pod))
      return nil
    }
    guard let name = pod.spec.nodeName.map(MachineFacts.name), let uid = pod.metadata.uid else { return nil }
    let reservation = isDeleted || pod.reservation == Reservation() ? nil : pod.reservation
    return state.withLock { state in
      guard state.watch.foreignPods[name]?[uid] != reservation else { return nil }
      state.watch.foreignPods[name, default: [:]][uid] = reservation
      return name
    }
  }

  /// Only a renewal that is seen as it happens counts. A list does not say how old one is by this worker's clock.
  private func take(_ update: Reflector<HeartbeatObject>.Update) {
    guard case .changed(let heartbeat) = update else { return }
    let name = MachineFacts.name(ofNode: heartbeat.metadata.name)
    let seconds = min(max(heartbeat.spec?.leaseDurationSeconds ?? 0, 40), 600)
    handle(.signOfLife(name, silenceMs: seconds * 1000))
  }
}
