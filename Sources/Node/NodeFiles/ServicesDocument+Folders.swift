import Files
import Jobs
import NodeAPI
import Serving

extension ServicesDocument {
  /// The services of a node. One that cannot be read does not hide the others.
  package init(in directory: DataDirectory) {
    self.init(services: [])
    let folders = ServiceFolder.all(in: directory)
    let jobs = folders.isEmpty ? [] : JobsDocument(in: directory).jobs
    for folder in folders {
      do {
        services.append(try ServiceDocument(folder, among: jobs))
      } catch {
        unreadable = (unreadable ?? []) + [error.description]
      }
    }
  }
}

extension ServiceDocument {
  package init(_ folder: ServiceFolder) throws(FileError) {
    try self.init(folder, among: JobsDocument(in: folder.directory).jobs)
  }

  fileprivate init(_ folder: ServiceFolder, among allJobs: [JobDocument]) throws(FileError) {
    // The runner writes its last state before it is done.
    let isDone = folder.isDone
    let service = try folder.service()
    let known = try folder.state()
    let jobs = allJobs.filter { $0.token == service.token }
    self.init(name: service.name, url: service.url, state: .starting)
    version = known.fleet.target(of: service)?.number
    wantedReplicas = folder.isToStop ? 0 : max(known.fleet.wantedCount, service.versions.last?.scaling.minimum ?? 0)
    for replica in known.fleet.replicas { replicas.append(try ReplicaDocument(replica, known, in: folder.directory)) }
    requests = known.traffic.requests
    errors = known.traffic.errors
    currency = service.currency
    spentMicros = jobs.map(\.spentMicros).reduce(0, +)
    budgetMicros = service.budget.micros
    budgetPeriodMs = service.budget.periodMs
    warnings = known.problems

    if folder.isToStop {
      let finalState: State = known.failure == nil ? .stopped : .failed
      state = isDone ? finalState : .stopping
    } else if readyReplicas.contains(where: { $0.version != version }) {
      state = .updating
    } else if known.fleet.provenVersion != nil {
      state = readyReplicas.count >= wantedReplicas ? .ready : .degraded
    }
  }
}

extension ReplicaDocument {
  fileprivate init(_ replica: Replica, _ known: ServiceFolder.State, in directory: DataDirectory) throws(FileError) {
    let share = known.traffic.share(of: replica.job)
    // The fleet stands still while the node is off, but the probes continue.
    let phase = replica.phase == .ready && !share.passesProbe ? .unresponsive : replica.phase
    self.init(job: replica.job, version: replica.version, state: State(name: phase.rawValue))
    latencyMs = share.latencyMs
    openRequests = share.openRequests
    requests = share.requests
    guard let job = try JobFolder(replica.job, in: directory).record.load() else { return }
    provider = job.provider
    roundTripMs = job.provider.flatMap { known.roundTrips[$0] }
    if state == .unresponsive, job.state == .paused { state = .paused }
    hourlyMicros = replica.isRetired || state == .paused ? 0 : job.machines.last?.hourlyMicros ?? 0
    note = job.note
  }
}
