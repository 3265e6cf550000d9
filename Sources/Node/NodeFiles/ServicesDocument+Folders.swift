import Files
import Jobs
import NodeAPI
import Serving

extension ServicesDocument {
  /// The services of a node. One that cannot be read does not hide the others.
  ///
  /// - Parameter countsSpending: false leaves out what they have spent, for which all their jobs have to be read.
  package init(in directory: DataDirectory, countsSpending: Bool = true) throws(FileError) {
    self.init(services: [])
    for folder in try ServiceFolder.all(in: directory) {
      do {
        services.append(try ServiceDocument(folder, countsSpending: countsSpending))
      } catch {
        unreadable = (unreadable ?? []) + [error.description]
      }
    }
  }
}

extension ServiceDocument {
  package init(_ folder: ServiceFolder, countsSpending: Bool = true) throws(FileError) {
    // The runner writes its last state before it is done.
    let isDone = folder.isDone
    let service = try folder.service()
    let known = try folder.state()
    self.init(name: service.name, url: service.url, state: .starting)
    version = known.fleet.target(of: service)?.number
    let isAsleep = known.fleet.dormancy?.isAsleep == true
    lastWakeUpMs = known.fleet.dormancy?.lastWakeUpMs
    wantedReplicas =
      folder.isToStop || isAsleep ? 0 : max(known.fleet.wantedCount, service.versions.last?.scaling.minimum ?? 0)
    replicas = isDone ? [] : known.fleet.replicas.map { ReplicaDocument($0, known, in: folder.directory) }
    requests = known.traffic.requests
    errors = known.traffic.errors
    currency = service.currency
    budgetMicros = service.budget.micros
    budgetPeriodMs = service.budget.periodMs
    let isCurrent = folder.isCurrent(known)
    warnings = known.problems(isCurrent: isCurrent)
    if countsSpending { try countSpending(of: known.jobs, under: service.token, in: folder.directory) }

    if !isCurrent {
      state = .unknown
      for index in replicas.indices { replicas[index].state = .unknown }
    } else if folder.isToStop {
      let finalState: State = known.failure == nil ? .stopped : .failed
      state = isDone ? finalState : .stopping
    } else if isAsleep {
      state = .asleep
    } else if known.fleet.dormancy?.isWaking == true {
      state = .waking
    } else if readyReplicas.contains(where: { $0.version != version }) {
      state = .updating
    } else if known.fleet.provenVersion != nil {
      state = readyReplicas.count >= wantedReplicas ? .ready : .degraded
    }
  }

  /// - Parameter ids: nil if its jobs have to be found among all.
  private mutating func countSpending(of ids: [JobID]?, under token: String, in directory: DataDirectory)
    throws(FileError)
  {
    let folders = if let ids { ids.map { JobFolder($0, in: directory) } } else { try JobFolder.all(in: directory) }
    for folder in folders {
      do {
        if let job = try folder.record.load(), job.token == token { spentMicros += JobDocument(job).usedMicros }
      } catch {
        if ids != nil {
          warnings.append("What replica \(folder.id) has spent is unknown, because its job cannot be read.")
        }
      }
    }
  }
}

extension ReplicaDocument {
  fileprivate init(_ replica: Replica, _ known: ServiceState, in directory: DataDirectory) {
    let share = known.traffic.share(of: replica.job)
    // The fleet stands still while the node is off, but the probes continue.
    let phase = replica.phase == .ready && !share.passesProbe ? .unresponsive : replica.phase
    self.init(job: replica.job, version: replica.version, state: State(name: phase.rawValue))
    latencyMs = share.latencyMs
    openRequests = share.openRequests
    requests = share.requests
    errors = share.errors ?? 0
    problem = share.probeProblem ?? share.lastError
    if state == .ready, share.isEjected { state = .failing }
    do {
      if let job = try JobFolder(replica.job, in: directory).record.load() { add(job, of: replica, known) }
    } catch {
      state = .unknown
      problem = error.description
    }
  }

  private mutating func add(_ job: Job, of replica: Replica, _ known: ServiceState) {
    provider = job.provider
    roundTripMs = job.provider.flatMap { known.roundTrips[$0] }
    if state == .unresponsive, job.state == .paused { state = .paused }
    hourlyMicros = replica.isRetired || state == .paused ? 0 : job.machines.last?.hourlyMicros ?? 0
    note = job.note
  }
}
