import Market
import WorkerCore
import WorkerProtocol

/// Carrying out what the core wants of a lease's pod.
extension ClusterWorker {
  func carryOut(_ effect: WorkerEffect, on name: MachineName) {
    switch effect {
    case .keep(let held): write("the record of lease \(held.id.short())") { try $0.save(held, on: name) }
    case .start(let held):
      runners.replaceWork(for: PodPlan.name(of: held.id, on: name)) { await self.run(held, on: name) }
    case .announce(let file, let id): Task { await announce(file, to: id, on: name) }
    case .close(let id), .reduce(let id, _): wipe(id, on: name, keepsWorkspace: true)
    case .wipe(let id): wipe(id, on: name, keepsWorkspace: false)
    case .report, .check, .answerOwner: preconditionFailure("the cluster's core carries these out itself")
    }
  }

  /// The plan for a lease's pod; nil while the cluster does not have its machine.
  func plan(for held: HeldLease, on name: MachineName) -> PodPlan? {
    guard let facts = state.withLock({ $0.core.members[name]?.facts }) else { return nil }
    var plan = PodPlan(held.id, on: facts, for: .lease, setup: held.lease.setup, settings)
    plan.gpus = held.gpus
    plan.isMapped = hasUserNamespaces(name)
    plan.minimumDiskBytes = held.lease.minimumDiskBytes
    return plan
  }

  func hasUserNamespaces(_ name: MachineName) -> Bool {
    state.withLock { $0.core.members[name]?.hasUserNamespaces } ?? false
  }

  func isLost(_ name: MachineName) -> Bool { state.withLock { $0.core.members[name]?.isLost } ?? true }

  private func announce(_ file: NoticeFile, to id: WorkerLeaseID, on name: MachineName) async {
    let command = ["/bin/sh", "-c", ": > \(file.path)"]
    do { try await api.run(command, in: PodPlan.name(of: id, on: name)) } catch {
      log("lease \(id.short()) cannot be told that it ends: \(error)")
    }
  }

  /// Starts a lease's pod, and waits for its end.
  private func run(_ held: HeldLease, on name: MachineName) async {
    let pod = PodPlan.name(of: held.id, on: name)
    do {
      guard !held.lease.isPaused else {
        // Nothing freezes a pod. The lease keeps its GPUs and its volume.
        try await launcher.removePod(pod)
        return post(.lease(name, .started(held)))
      }
      let launched = try await start(held, on: name)
      post(.lease(name, .started(held)))
      if launched.hasAnswered { post(.signOfLife(name)) }

      try await launcher.pods.waitForEnd(of: pod, uid: launched.pod.uid)
      let wasOutOfMemory = launcher.pods[pod]?.wasOutOfMemory == true
      runners.change(pod) { container in
        container.live = nil
        container.formerKills += max(exchange(&container.kills, with: 0), wasOutOfMemory ? 1 : 0)
      }
      post(.lease(name, .exited(held.id)))
    } catch {
      guard !Task.isCancelled else { return }
      let failure = Self.startFailure(for: error)
      log("lease \(held.id.short()) failed to start: \(failure)")
      post(.lease(name, .startFailed(held, failure)))
    }
  }

  private func start(_ held: HeldLease, on name: MachineName) async throws -> PodLauncher.Launched {
    guard let plan = plan(for: held, on: name) else { throw StartFailure.engineUnavailable("its machine is gone") }
    runners.change(plan.name) { $0.start = (plan.image, .now) }
    defer { runners.change(plan.name) { $0.start = nil } }
    // Somebody may have deleted the policy, and a pod must never run without it.
    if launcher.pods[plan.name]?.isRunning != true { try await applyNetworkPolicy() }
    let launched = try await launcher.launch(plan)
    runners.change(plan.name) { if !Task.isCancelled { $0.live = launched.pod } }
    return launched
  }

  /// A renter cannot make the cluster refuse a request or fall silent, so that is never the renter's failure.
  private static func startFailure(for error: any Error) -> StartFailure {
    switch error {
    case let failure as StartFailure: failure
    case is KubernetesError, is Timeout: .engineUnavailable("\(error)")
    default: .other("\(error)")
    }
  }

  /// Starts the pod from which the renter fetches the `/workspace` of a closed lease, unless there is one.
  func openForFetching(_ lease: WorkerLeaseID) {
    gateway.queue.async {
      guard let (name, entry) = self.state.withLock({ $0.core.entry(of: lease) }), entry.phase == .closed,
        let facts = self.state.withLock({ $0.core.members[name]?.facts })
      else { return }
      let keys = LeaseSetupDocument(keys: entry.held.lease.setup.keys)
      var plan = PodPlan(entry.held.id, on: facts, for: .fetching, setup: keys, self.settings)
      plan.notice = ContainerFiles.fetchingNotice
      plan.isMapped = self.hasUserNamespaces(name)
      let container = self.runners[plan.name]
      guard container.live == nil, container.start == nil else { return }
      self.runners.replaceWork(for: plan.name) { [plan] in await self.serveFiles(plan) }
      self.runners.change(plan.name) { $0.start = (plan.image, .now) }
    }
  }

  private func serveFiles(_ plan: PodPlan) async {
    do {
      let pod = try await launcher.launch(plan).pod
      runners.change(plan.name) { if !Task.isCancelled { $0.live = pod } }
      try await launcher.pods.waitForEnd(of: plan.name, uid: pod.uid)
    } catch {
      if !Task.isCancelled { log("the files of \(plan.name) cannot be opened: \(error)") }
    }
    runners.change(plan.name) { container in
      container.live = nil
      container.start = nil
    }
  }

  /// Removes what there is of a lease; tries again until that succeeds.
  private func wipe(_ id: WorkerLeaseID, on name: MachineName, keepsWorkspace: Bool) {
    let pod = PodPlan.name(of: id, on: name)
    runners.replaceWork(for: pod) { [self] in
      var lastProblem = ""
      while !Task.isCancelled {
        do {
          // The machine's confirmation lets the meter run up to the lease's end.
          if try await launcher.removePod(pod, isMachineLost: { self.isLost(name) }) { post(.signOfLife(name)) }
          if !keepsWorkspace {
            try await api.delete(.volumeClaims, named: pod)
            write("the end of lease \(id.short())") { try $0.remove(lease: id, on: name) }
            runners.forget(pod)
          }
          return post(.lease(name, .wiped(id)))
        } catch {
          if "\(error)" != lastProblem { log("lease \(id.short()) is not wiped yet: \(error)") }
          lastProblem = "\(error)"
          try? await Task.sleep(for: .seconds(2))
        }
      }
    }
  }

  // MARK: Sweeping

  /// Removes the objects that belong to no lease: those of groups that are over, of trials that were interrupted, and of
  /// leases whose records were lost. One has to be unclaimed twice while a node is connected, which could have asked for it.
  func sweepRegularly() async {
    var suspects: Set<String> = []
    while (try? await Task.sleep(for: .seconds(600))) != nil {
      guard gateway.isConnected, state.withLock({ $0.earlyEvents == nil }) else {
        suspects = []
        continue
      }
      do {
        let unclaimed = try await objects().subtracting(claimedObjects())
        for name in unclaimed.intersection(suspects) where !claimedObjects().contains(name) { try await remove(name) }
        suspects = unclaimed
      } catch {
        log("could not remove leftovers of ended leases from the cluster: \(error)")
      }
    }
  }

  /// The names of the pods, volume claims and group policies in the namespace that a worker has made.
  func objects() async throws -> Set<String> {
    var names: Set<String> = []
    for kind in [KubernetesAPI.Kind.pods, .volumeClaims, .networkPolicies] {
      for object in try await api.list(NamedObject.self, at: api.path(of: kind)).items {
        let labels = object.metadata.labels ?? [:]
        if labels[ClusterLabel.role] != nil || labels[ClusterLabel.group] != nil { names.insert(object.metadata.name) }
      }
    }
    return names
  }

  func remove(_ name: String) async throws {
    for kind in [KubernetesAPI.Kind.pods, .secrets, .volumeClaims, .networkPolicies] {
      try await api.delete(kind, named: name)
    }
    try await api.delete(.secrets, named: PodPlan.loginName(ofPod: name))
  }

  private func claimedObjects() -> Set<String> {
    var names = Set(launcher.pods.all.filter { $0.value.role == .idle }.keys)
    state.withLock { state in
      names.formUnion(state.trialObjects)
      for (name, member) in state.core.members {
        for entry in member.core.leases.values {
          names.insert(PodPlan.name(of: entry.held.id, on: name))
          if let group = entry.held.lease.setup.group { names.insert(NetworkPolicies.name(ofGroup: group)) }
        }
      }
    }
    return names
  }
}
