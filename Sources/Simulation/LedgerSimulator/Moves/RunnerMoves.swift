import Jobs
import Keeping
import Market
import NodeAPI
import Serving

/// Starting and stopping jobs, services and workspaces, and the faults of their folders.
struct RunnerMoves {
  let world: World

  var all: [Move] {
    [
      move("launch a sweep", weight: 5, launch), move("stop a sweep", stopSweep),
      move("serve", weight: 3, serve), move("stop a service", stopService),
      workspaceRental, move("stop a workspace", stopWorkspace),
      move("resume after a restore", weight: 3, resume), move("damage a runner's file", weight: 2, damage),
      move("reboot a renter's computer", reboot),
    ]
  }

  var workspaceRental: Move { move("rent with a workspace", weight: 6, rentWithWorkspace) }

  private func move(_ name: String, weight: Int = 1, _ play: @escaping (RunnerHost) -> Void) -> Move {
    Move(name, nil, weight: weight) {
      guard let renter = world.pickRunning(world.renters) else { return }
      let host = renter.runners ?? RunnerHost(of: renter)
      renter.runners = host
      play(host)
    }
  }

  private func newTask() -> JobTask {
    var task = JobTask()
    task.resources[0].gpuClasses = [World.gpuClassName]
    task.resources[0].interruptible = world.drawInterruptible()
    task.stepMs = world.draw(2...6) * .slot
    task.fetchesNewFiles = true
    return task
  }

  // MARK: Starting

  private func launch(on host: RunnerHost) {
    guard !host.files.allJobs.contains(where: { $0.job.sweep != nil }), !host.isDiskFull else { return }
    var task = newTask()
    let limit = world.happens(oneIn: 2) ? Int(world.draw(1...2)) : nil
    world.did(nil, by: host.owner, "launches a sweep")
    for number in 0..<world.draw(1...5) {
      task.workMs = world.draw(1...8) * .slot
      task.unattendedMs = world.happens(oneIn: 3) ? task.workMs : nil
      var job = Job(id: "\(host.owner)-\(world.actionCount)-\(number)", task: task, createdMs: world.time, results: "")
      job.sweep = "sweep"
      job.maximumRunning = limit
      job.isQueued = true
      job.budgetMicros = world.draw(.dollar / 2...4 * .dollar)
      host.files.add(job)
    }
  }

  private func serve(on host: RunnerHost) {
    guard host.files.service == nil, !host.isDiskFull else { return }
    let budget = ServiceBudget(micros: 1000 * .dollar, periodMs: .day)
    var service = Service(name: "service-\(world.actionCount)", host: "", port: 1, budget: budget, currency: "")
    service.token = service.name
    var scaling = ScalingPolicy()
    scaling.minimum = Int(world.draw(1...2))
    scaling.maximum = scaling.minimum
    let role = ReplicaRole(service: service.name, version: 1, port: 1)
    var version = Service.Version(task: newTask(), role: role, probe: ReadinessProbe(), scaling: scaling)
    let request = service.job("", of: version, results: "", now: world.time).machineRequest
    guard let plan = host.owner.node?.purchases.plans(for: request).plans.first else { return }
    version.hourlyMicros = plan.hourlyMicros
    version.confirmedPriceMicros = plan.hourlyMicros
    service.versions = [version]
    world.did(nil, by: host.owner, "serves with \(scaling.minimum) replicas at \(money(plan.hourlyMicros))")
    host.files.service = RunnerFiles.ServiceFolder(service: service, consentMs: world.time)
  }

  private func rentWithWorkspace(on host: RunnerHost) {
    var request = PurchaseRequest(gpus: 1, durationMs: world.draw(1...6) * .slot)
    // Half of the owners begin with a plain rental, and resume its automatic workspace.
    let isPlain = host.files.workspace.rental == nil && world.actionCount.isMultiple(of: 2)
    if isPlain { request.savesFiles = true } else { request.workspace = "thesis" }
    request.command = "train"
    request.machines?[0].interruptible = world.drawInterruptible()
    guard let desk = host.owner.node?.purchases, let plan = desk.plans(for: request).plans.first else { return }
    world.did(nil, by: host.owner, "rents with its workspace")
    desk.buy(PurchaseOrder(request: request, terms: plan.terms), key: "rent-\(world.actionCount)", then: { _ in })
  }

  /// The owner remembers what it has stopped, even if the backup does not.
  private func resume(on host: RunnerHost) {
    for job in host.files.openJobs.map(\.job) where job.awaitsConsent && !host.jobAudit.isStopped(job) {
      world.did(nil, by: host.owner, "resumes job \(job.id)")
      world.count(.jobResumed)
      host.files.jobs[job.id]?.consentMs = world.time
      if job.replica != nil { host.files.service?.consentMs = world.time }
    }
  }

  // MARK: Stopping

  func stopEverything(on host: RunnerHost) {
    stopSweep(on: host)
    stopService(on: host)
    for folder in host.files.openJobs where folder.job.state.isOver {
      host.files.jobs[folder.job.id]?.isReleaseRequested = true
    }
  }

  private func stopSweep(on host: RunnerHost) {
    for folder in host.files.allJobs where folder.job.sweep != nil && !folder.isStopRequested && !folder.isDone {
      world.did(nil, by: host.owner, "stops job \(folder.job.id)")
      host.files.jobs[folder.job.id]?.isStopRequested = true
      host.jobAudit.noteStop(of: folder.job.id.text)
    }
  }

  private func stopService(on host: RunnerHost) {
    guard let folder = host.files.service, !folder.isStopRequested else { return }
    world.did(nil, by: host.owner, "stops its service")
    host.files.service?.isStopRequested = true
    host.jobAudit.noteStop(of: folder.service.name)
  }

  private func stopWorkspace(on host: RunnerHost) {
    guard let status = host.files.workspace.latestStatus, status.state != .stopped else { return }
    world.did(nil, by: host.owner, "stops its workspace")
    // Usually the lease ends first. Where files could be evicted, the keeper ends it after a save.
    let savesFirst = world.actionCount.isMultiple(of: 4)
    if !savesFirst, let deal = world.deal(status.lease) { host.owner.end(deal) }
    host.files.workspace.requests.insert(.stop)
  }

  // MARK: Faults

  private func damage(on host: RunnerHost) {
    var names = host.files.openJobs.map { RunnerHost.Name.job($0.job.id) }
    if host.files.service != nil { names.append(.service) }
    if host.files.workspace.status != nil { names.append(.keeper) }
    guard let name = world.pick(names) else { return }
    world.did(nil, by: host.owner, "finds the file of \(name) damaged")
    world.count(.runnerFileDamaged)
    switch name {
    case .job(let id):
      host.files.jobs[id]?.isDamaged = true
      host.jobAudit.noteDamage(to: id)
    case .service: host.files.service?.isDamaged = true
    case .keeper: host.files.workspace.status = nil
    }
    if world.happens(oneIn: 2) { host.kill(name) }
  }

  private func reboot(_ host: RunnerHost) {
    world.did(.crash, by: host.owner, "reboots")
    host.killAll()
    host.owner.crash(for: world.draw(10_000...10 * .minute))
  }
}
