import WorkerCore

/// Taking up what an earlier run of the worker has left in the storage. On the queue only.
extension WorkerHost {
  func takeUpLeases() throws {
    let engine = settings.containers
    let folders = try LeaseFolder.all(in: settings.storage)
    var kept: [HeldLease] = []
    var unreadable: [UnreadableLease] = []
    for folder in folders {
      switch folder.contents {
      case .lease(let held): kept.append(held)
      // The next trial removes earlier ones.
      case .leftover: if !folder.id.isTrial { wipe(folder.id, keepsWorkspace: false) }
      case .unreadable(let problem):
        let isGone = engine.state(of: ContainerPlan.name(of: folder.id)) == .gone
        unreadable.append(UnreadableLease(id: folder.id, gpus: isGone ? [] : folder.containerGPUs, problem: problem))
      }
    }
    // An engine that does not answer is reported by the check of the machine.
    for id in (try? engine.leases(of: settings.storage)) ?? [] where !folders.contains(where: { $0.id == id }) {
      wipe(id, keepsWorkspace: false)
    }

    // Only a container that is known to have outlived the last worker has earned the time in between.
    let alive = kept.filter {
      if case .running = engine.state(of: ContainerPlan.name(of: $0.id)) { true } else { false }
    }
    state.withLock { $0.meters.meters.stop(except: Set(alive.map(\.lease.lease))) }
    // In this order, or the meters would see no leases and stop.
    handle(.kept(kept))
    handle(.unreadable(unreadable))
    readOwnerFiles()
  }

  /// Takes up the leases whose records the owner has restored, and wipes those that the owner has discarded.
  func rereadUnreadableLeases() {
    let former = state.withLock { $0.core.machine.unreadable }
    guard !former.isEmpty else { return }
    var remaining: [UnreadableLease] = []
    for lease in former {
      let folder = LeaseFolder(of: lease.id, in: settings.storage)
      switch folder.contents {
      case .lease(let held): handle(.kept([held]))
      case .unreadable: remaining.append(lease)
      case .leftover:
        // Its GPUs are free only once its folder is gone.
        guard folder.exists else { continue }
        if state.withLock({ $0.runners[lease.id] == nil }) { wipe(lease.id, keepsWorkspace: false) }
        remaining.append(lease)
      }
    }
    handle(.unreadable(remaining))
  }
}
