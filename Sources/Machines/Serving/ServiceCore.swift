import Jobs
import Market
import NodeAPI
import NodeCrypto
import Running

/// Decides what a service's runner does: when it listens, launches and stops jobs, and gives up.
///
/// A replica is on disk before its job is launched, so the core can start again from any state that it has stored.
/// Stopping needs neither the disk nor the node.
package struct ServiceCore: RunnerCore {
  package static let tickMs: TimeSpan = 500
  /// How often the counters are sampled and the funds are read, and over how many of those spans the load is measured.
  private static let sampleMs: TimeSpan = 5000
  private static let sampleCount = 12
  /// After a reboot, the address may not be available at once.
  private static let listeningTimeoutMs: TimeSpan = 600_000

  package private(set) var state: ServiceState
  package private(set) var isFinished = false
  private var storedState: ServiceState
  private var service: Service
  private let startMs: ComputerTime
  private var isListening = false
  /// Nil while the node does not answer.
  private var funds: (timeMs: ComputerTime, funds: ServiceFunds)?
  private var providers: [NodeID] = []
  private var samples: [(timeMs: ComputerTime, requests: Int)] = []
  private var finishedUses: Int?
  /// Why effects have failed since the last observation.
  private var failures: [String] = []
  private var journal = ServiceJournal()

  package init(_ service: Service, state: ServiceState, now: ComputerTime) {
    self.service = service
    self.state = state
    storedState = state
    startMs = now
    self.state.updatedMs = nil
    self.state.fleet.excuseSilence(now: now)
  }

  package mutating func handle(_ event: ServiceEvent, now: ComputerTime, into effects: inout [ServiceEffect]) {
    switch event {
    case .tick:
      let areFundsDue = funds.map { abs(now - $0.timeMs) >= Self.sampleMs } ?? true
      if areFundsDue { effects.append(.readFunds(token: service.token, providers: providers)) }
      effects.append(.observe(jobs: state.fleet.replicas.map(\.job)))
    case .funds(let read): funds = (now, read)
    case .observed(let seen): step(seen, now: now, into: &effects)
    case .listening: isListening = true
    case .roundTrips(let measured): state.roundTrips.merge(measured) { $1 }
    case .stored(let stored): storedState = stored
    case .closed: isFinished = true
    case .failed(let effect, let reason): noteFailure(of: effect, reason, now: now)
    }
  }

  private mutating func noteFailure(of effect: ServiceEffect, _ reason: String, now: ComputerTime) {
    switch effect {
    case .readFunds: funds = nil
    // Replicas that nobody can reach would keep costing money.
    case .listen where now - startMs > Self.listeningTimeoutMs: state.failure = reason
    default: break
    }
    if !failures.contains(reason) { failures.append(reason) }
  }

  // MARK: One step

  private mutating func step(_ seen: ServiceObservation, now: ComputerTime, into effects: inout [ServiceEffect]) {
    let former = state
    service = seen.service ?? service
    let jobs = state.fleet.replicas.compactMap { seen.job($0.job) }
    providers = Set(jobs.compactMap(\.provider)).sorted()
    let situation = situation(seen, now: now)
    finishedUses = seen.traffic.finishedUses
    advanceFleet(in: situation, seen: seen)

    let isStopping = seen.isStopRequested || state.failure != nil
    state.warnings = seen.isStopRequested ? [] : warnings(about: jobs, in: situation, seen: seen)
    failures = []
    state.roundTrips = state.roundTrips.filter { providers.contains($0.key) }
    if sample(seen.traffic, now: now) || state.fleet != former.fleet { state.traffic = seen.traffic }
    if state.updatedMs.map({ abs(now - $0) >= ServiceState.refreshMs }) ?? true { state.updatedMs = now }

    if !isListening, !isStopping { effects.append(.listen(service)) }
    effects.append(.route(routes, service.options ?? ProxyOptions(), wakingTerms(in: situation)))
    if state != storedState { effects.append(.store(state)) }
    if isStopping, !seen.isStopRequested { effects.append(.requestStop) }
    effects += state.fleet.replicas.compactMap { jobEffect(for: $0, seen: seen) }
    effects += journal.lines(from: former, to: state, seen: seen, rate: situation.rate).map(ServiceEffect.log)
    measureNewReplicas(since: former, seen: seen, into: &effects)
    guard seen.isStopRequested, state.fleet.replicas.isEmpty else { return }
    let closingMessage = state.failure.map { "the service has failed: \($0)" } ?? "the service has stopped"
    effects.append(.close(token: funds?.funds.isRevoked == true ? nil : service.token, closingMessage: closingMessage))
  }

  private mutating func advanceFleet(in situation: Fleet.Situation, seen: ServiceObservation) {
    if funds?.funds.isRevoked == true, !seen.isStopRequested { state.failure = "its token has been revoked" }
    guard !seen.isStopRequested, state.failure == nil else { return state.fleet.windDown(service, in: situation) }
    // Without the node or the address, replicas are silent through no fault of their own.
    guard funds != nil, isListening else { return state.fleet.excuseSilence(now: situation.timeMs) }
    state.fleet.step(service, in: situation, newJob: seen.unusedJobID)
    if state.fleet.replicas.last?.job == seen.unusedJobID { state.jobs?.append(seen.unusedJobID) }
    if state.fleet.target(of: service) == nil { state.failure = "its server did not become ready" }
  }

  private func warnings(about jobs: [Job], in situation: Fleet.Situation, seen: ServiceObservation) -> [String] {
    let damage = seen.service == nil ? ["Its service.json cannot be read, so it continues as it was."] : []
    guard let credit = funds?.funds.credit else { return failures + damage }
    let warnings = ServiceWarnings(
      service: service, fleet: state.fleet, jobs: jobs, credit: credit, traffic: seen.traffic, situation: situation)
    return failures + damage + warnings.all
  }

  // MARK: What is known

  private func situation(_ seen: ServiceObservation, now: ComputerTime) -> Fleet.Situation {
    var situation = Fleet.Situation(leftMicros: funds?.funds.leftMicros ?? 0, timeMs: now)
    situation.isInUse = seen.traffic.openUses ?? 0 > 0 || seen.traffic.finishedUses ?? 0 > finishedUses ?? 0
    if let first = samples.first, now > first.timeMs {
      situation.rate = Double(seen.traffic.requests - first.requests) * 1000 / Double(now - first.timeMs)
    }
    for replica in state.fleet.replicas {
      var observation = Replica.Observation(of: replica, seen.jobs[replica.job] ?? .missing, now: now)
      let share = seen.traffic.share(of: replica.job)
      observation.passesProbe = share.passesProbe
      observation.openRequests = share.openRequests
      situation.observations[replica.job] = observation
    }
    return situation
  }

  /// - Returns: whether a sample was due.
  private mutating func sample(_ traffic: Traffic, now: ComputerTime) -> Bool {
    guard samples.last.map({ abs(now - $0.timeMs) >= Self.sampleMs }) ?? true else { return false }
    samples = samples.suffix(Self.sampleCount) + [(now, traffic.requests)]
    return true
  }

  // MARK: Effects

  private func wakingTerms(in situation: Fleet.Situation) -> WakingTerms? {
    let fleet = state.fleet
    guard let target = fleet.target(of: service), target.scaling.sleepAfterMs != nil else { return nil }
    // A replica's step counts against the budget until its lease has ended.
    let lacksMoney = fleet.replicas.isEmpty && !fleet.canAffordStep(of: target, in: situation)
    let canWake = !lacksMoney && funds != nil && !fleet.lacksMachine(now: situation.timeMs)
    return WakingTerms(version: fleet.provenVersion ?? 0, probePath: target.probe.path, canWake: canWake)
  }

  private var routes: [ReplicaRoute] {
    state.fleet.replicas.compactMap { replica in
      guard replica.phase != .waiting, replica.phase != .stopping, let version = service.version(replica.version) else {
        return nil
      }
      return ReplicaRoute(job: replica.job, probe: version.probe, isDraining: replica.isRetired)
    }
  }

  private func jobEffect(for replica: Replica, seen: ServiceObservation) -> ServiceEffect? {
    switch seen.jobs[replica.job] ?? .missing {
    case .missing:
      let isStored = storedState.fleet.replicas.contains { $0.job == replica.job }
      guard replica.phase == .waiting, isStored, let version = service.version(replica.version) else { return nil }
      return .launch(
        job: replica.job, replica.isFirm ? version.firm : version, of: service,
        createdMs: replica.sinceMs.assumedNodeMs)
    case .damaged: return .stopJob(replica.job)
    case .found(_, let isStopRequested):
      return replica.phase == .stopping && !isStopRequested ? .stopJob(replica.job) : nil
    }
  }

  /// Measures each provider once, when its replica has just answered a probe.
  private func measureNewReplicas(
    since former: ServiceState, seen: ServiceObservation, into effects: inout [ServiceEffect]
  ) {
    let starting = former.fleet.replicas.filter { $0.phase == .starting }.map(\.job)
    let started = state.fleet.replicas.filter { $0.phase == .ready && starting.contains($0.job) }
    let providers = started.compactMap { seen.job($0.job)?.provider }
    if !providers.isEmpty { effects.append(.measureRoundTrips(providers: providers)) }
  }
}

extension ServiceObservation {
  fileprivate func job(_ id: JobID) -> Job? {
    if case .found(let job, _)? = jobs[id] { job } else { nil }
  }
}
