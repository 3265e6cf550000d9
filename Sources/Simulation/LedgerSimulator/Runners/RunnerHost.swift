import Jobs
import Keeping
import Market
import NodeAPI
import Serving

/// An owner's computer as its runners see it. It starts those that have work to do, while the node is running.
final class RunnerHost {
  enum Name: Hashable {
    case job(JobID)
    case service, keeper
  }

  static let noSpace = "no space left on device"
  private static let supervisionMs: TimeSpan = 10_000

  unowned let owner: Owner
  private(set) lazy var jobAudit = JobAudit(host: self)
  private(set) lazy var workspaceAudit = WorkspaceAudit(host: self)
  private var processes: [Name: any KillableProcess] = [:]

  init(of owner: Owner) {
    self.owner = owner
    supervise()
  }

  var world: World { owner.world }
  var isDiskFull: Bool { world.time < owner.diskFullUntil }

  var files: RunnerFiles {
    get { owner.disk.runners }
    set { owner.disk.runners = newValue }
  }

  /// The service's state, unless commands show it as unknown.
  var currentServiceState: ServiceState? {
    guard let folder = files.service, !folder.isDamaged, let runner = processes[.service], runner.isAlive,
      folder.state.isCurrent(runnerStart: runner.startTime, now: world.computerTime)
    else { return nil }
    return folder.state
  }

  func kill(_ name: Name) { processes.removeValue(forKey: name)?.kill() }

  func killAll() { processes.keys.forEach(kill) }

  /// Runners exit when their folders are replaced.
  func noteRestore() {
    killAll()
    jobAudit.noteRestore()
    workspaceAudit.noteRestore()
  }

  func resumeJobs() {
    let waiting = files.openJobs.filter { processes[.job($0.job.id)]?.isAlive != true }
    guard !waiting.isEmpty else { return }
    let queue = files.queue
    for folder in waiting where queue.needsRunner(folder.job, isStopRequested: folder.isStopRequested) {
      processes[.job(folder.job.id)] = JobDriver(id: folder.job.id, host: self).start(folder.job)
    }
  }

  /// What the node does for jobs whose runners have exited.
  func updateBills() {
    guard let desk = owner.node?.purchases else { return }
    for folder in files.allJobs where folder.isDone {
      let leases = folder.job.machines.flatMap(\.leases).compactMap { desk.lease($0.id) }
      files.jobs[folder.job.id]?.job.updateBills(from: leases, wasTakenOver: folder.wasMachineTakenOver)
    }
  }

  private func supervise() {
    world.after(Self.supervisionMs) { [self] in
      guard world.time < world.horizon + 2 * .slot else { return killAll() }
      if world.time >= world.horizon - 6 * .slot { RunnerMoves(world: world).stopEverything(on: self) }
      if owner.node != nil { resumeAll() }
      jobAudit.watch()
      workspaceAudit.watch()
      supervise()
    }
  }

  private func resumeAll() {
    resumeJobs()
    if let folder = files.service, !folder.isDone, !folder.isDamaged, processes[.service]?.isAlive != true {
      processes[.service] = ServiceDriver(host: self).start(folder)
    }
    let workspace = files.workspace
    if let status = workspace.latestStatus?.unfinished(after: workspace.status), processes[.keeper]?.isAlive != true {
      processes[.keeper] = KeeperDriver(rental: status.rental, host: self).start(status)
    }
  }
}
