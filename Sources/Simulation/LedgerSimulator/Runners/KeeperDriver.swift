import Keeping
import NodeAPI
import NodeCrypto

/// Carries out the effects of a workspace's keeper.
struct KeeperDriver {
  let rental: TradeID
  unowned let host: RunnerHost

  private var world: World { host.world }

  func start(_ status: WorkspaceStatus) -> RunnerProcess<KeeperCore> {
    RunnerProcess(KeeperCore(status), in: world, isConsequential: isConsequential) { $1(perform($0)) }
  }

  private func isConsequential(_ effect: KeeperEffect) -> Bool {
    switch effect {
    case .readFolder, .readLease: false
    case .store, .transfer, .endLease, .forget: true
    }
  }

  private func perform(_ effect: KeeperEffect) -> KeeperEvent? {
    switch effect {
    case .readFolder:
      let folder = host.files.workspace
      return .folder(latestRental: folder.rental, status: folder.status, requests: folder.requests)
    case .readLease(let id):
      guard let desk = host.owner.node?.purchases else { return .nodeStopped }
      return .lease(desk.leaseWithMachine(of: id))
    case .store(let status):
      guard !host.isDiskFull else { return .failed(effect, reason: RunnerHost.noSpace) }
      host.files.workspace.status = status
      host.workspaceAudit.readWarnings()
    case .transfer(let transfer, let lease):
      let outcome = run(transfer, with: lease)
      world.log("  the keeper of \(host.owner): \(transfer) with lease \(lease.name): \(outcome)")
      return .transferred(transfer, lease, outcome, durationMs: 0)
    case .endLease(let id):
      guard let deal = world.deal(id) else { return nil }
      host.owner.end(deal)
      if host.owner.openLease(deal) != nil { return .endRefused("its hours are pledged") }
    case .forget(let request): host.files.workspace.requests.remove(request)
    }
    return nil
  }

  private func run(_ transfer: WorkspaceTransfer, with lease: LeaseDocument) -> WorkspaceTransfer.Outcome {
    guard let container = host.owner.node?.leases.container(of: lease.id) else { return .failed("no connection") }
    let saved = host.files.workspace.files
    let isMarked = container.restoredRental == rental
    switch transfer {
    case .restore, .refill:
      guard container.isRunning else { return .failed("the machine is read-only") }
      if transfer == .restore, !isMarked, container.isKept {
        guard restoring(on: container) != .rescueFirst else {
          world.count(.keptDiskRescued)
          return .unsavedWork
        }
        world.require(saved.isSuperset(of: container.files), .workKept, "\(host.owner) restores over unsaved work")
      }
      if transfer == .refill || !isMarked { container.files.formUnion(saved) }
      container.restoredRental = rental
      if !saved.isEmpty { world.count(.workspaceResumed) }
    case .save, .rescue:
      guard isMarked || transfer == .rescue else { return .unmarked }
      guard !host.isDiskFull else { return .failed(RunnerHost.noSpace) }
      host.files.workspace.files = transfer == .save ? container.files : saved.union(container.files)
      if lease.isOver { host.files.workspace.endedMachines.insert(RestoreMarker(rental: rental).name) }
    }
    return .done
  }

  private func restoring(on container: ModelContainer) -> WorkspaceSurvey.Restoring {
    var survey = WorkspaceSurvey()
    survey.isKeptDisk = container.isKept
    if let earlier = container.restoredRental { survey.markers = [RestoreMarker(rental: earlier).name] }
    return survey.restoring(for: RestoreMarker(rental: rental), isSaved: host.files.workspace.endedMachines.contains)
  }
}
