import Jobs
import Market
import NodeAPI
import Serving

/// Carries out a service's effects. A replica passes its probe while its task runs and can be reached.
final class ServiceDriver {
  private unowned let host: RunnerHost
  private var routes: [ReplicaRoute] = []

  init(host: RunnerHost) { self.host = host }

  private var world: World { host.world }

  func start(_ folder: RunnerFiles.ServiceFolder) -> RunnerProcess<ServiceCore> {
    let core = ServiceCore(folder.service, state: folder.state, now: world.computerTime)
    return RunnerProcess(core, in: world, isConsequential: Self.isConsequential) { $1(self.perform($0)) }
  }

  private static func isConsequential(_ effect: ServiceEffect) -> Bool {
    switch effect {
    case .launch, .stopJob, .requestStop, .log, .close: true
    default: false
    }
  }

  private func perform(_ effect: ServiceEffect) -> ServiceEvent? {
    switch effect {
    case .readFunds where host.owner.node == nil, .close where host.owner.node == nil:
      return .failed(effect, reason: "no node is running")
    case .store where host.isDiskFull, .launch where host.isDiskFull:
      return .failed(effect, reason: RunnerHost.noSpace)
    case .readFunds(let token, _): return .funds(funds(of: token))
    case .observe(let jobs): return .observed(observe(jobs))
    case .listen: return .listening
    case .route(let next, _, _): routes = next
    case .measureRoundTrips: world.count(.replicaReady)
    case .store(let state):
      host.files.service?.state = state
      return .stored(state)
    case .launch(let id, let version, let service, let createdMs):
      host.files.add(service.job(id, of: version, results: "", now: createdMs))
    case .stopJob(let id): host.files.jobs[id]?.isStopRequested = true
    case .requestStop: host.files.service?.isStopRequested = true
    case .log(let line): world.log("  the service of \(host.owner): \(line)")
    case .close:
      host.files.service?.isDone = true
      return .closed
    }
    return nil
  }

  private func funds(of token: String) -> ServiceFunds {
    let budgetMicros = host.files.service?.service.budget.micros ?? 0
    let document = TokenDocument(name: token, spendMicros: budgetMicros, leftMicros: budgetMicros)
    return ServiceFunds(token: document, credit: CreditOutlook())
  }

  private func observe(_ jobs: [JobID]) -> ServiceObservation {
    var seen = ServiceObservation(unusedJobID: "\(host.owner)-replica-\(world.time - world.start)")
    seen.service = host.files.service.flatMap { $0.isDamaged ? nil : $0.service }
    seen.isStopRequested = host.files.service?.isStopRequested == true
    for id in jobs {
      guard let folder = host.files.jobs[id] else { continue }
      seen.jobs[id] =
        folder.isDamaged ? .damaged("it is damaged") : .found(folder.job, isStopRequested: folder.isStopRequested)
    }
    seen.traffic.replicas = routes.map { route in
      var share = Traffic.Share(job: route.job)
      share.passesProbe = host.answersRequests(route.job)
      return share
    }
    return seen
  }
}

extension RunnerHost {
  func answersRequests(_ id: JobID) -> Bool {
    guard let job = files.jobs[id]?.job, let machine = job.machines.last,
      let lease = machine.members[0].lease(at: world.time),
      owner.node?.leases.container(of: lease.id)?.phase(of: job.attempt(on: machine)) == .running
    else { return false }
    jobAudit.noteAnswer(of: id)
    return true
  }
}
