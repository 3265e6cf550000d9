import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeFiles
import Programs
import ServiceProxy
import Serving

/// Runs a service's proxy, and keeps its jobs as its ``Fleet`` wants them, in a process of its own.
///
/// The fleet is on disk before a job is started or stopped. So a runner can be killed at any moment, and the next one
/// continues.
struct ServiceRunner {
  private static let pause = Duration.milliseconds(500)
  /// How often the counters are stored and the funds are read, and over how many of those spans the load is measured.
  private static let sampleMs: Int64 = 5000
  private static let sampleCount = 12

  private let folder: ServiceFolder
  private let owner: NodeClient
  /// After a reboot, the address may not be available at once.
  private let listeningDeadline = SuspendingClock.now + .seconds(600)
  private var service: Service
  private var state: ServiceFolder.State
  private var proxy: ServiceProxy?
  private var lastFunds: (timeMs: Int64, funds: ServiceFunds)?
  private var samples: [(timeMs: Int64, requests: Int)] = []
  /// The last note that was logged of each job.
  private var lastNotes: [String: String] = [:]

  private init(_ folder: ServiceFolder) throws {
    self.folder = folder
    owner = NodeClient(dataDirectory: folder.directory.path)
    service = try folder.service()
    state = try folder.state()
  }

  static func run(_ folder: ServiceFolder) async throws {
    try await folder.runner.runIfAlone {
      OpenFileLimit.raise()
      try folder.directory.makeCurrent()
      var runner = try ServiceRunner(folder)
      try await runner.run()
    }
  }

  private mutating func run() async throws {
    state.fleet.excuseSilence(now: CommandInterpreter.systemClock().milliseconds)
    while !folder.isDone {
      do { try await step() } catch {
        // The proxy must keep serving, whatever has failed here.
        state.fleet.excuseSilence(now: CommandInterpreter.systemClock().milliseconds)
        try? await report(error)
      }
      try await Task.sleep(for: Self.pause)
    }
  }

  private mutating func report(_ error: any Error) async throws {
    let former = state
    state.warnings = ["\(error)"]
    state.traffic = try await proxy?.traffic() ?? Traffic()
    if state != former { try folder.stateFile.save(state) }
    if state.warnings != former.warnings { try folder.log("\(error)") }
  }

  private mutating func step() async throws {
    service = try folder.service()
    let jobs = try state.fleet.replicas.map(job)
    if !folder.isToStop { try await listen() }
    try await proxy?.route(to: routes)
    let funds = try await funds(for: jobs)
    let traffic = try await proxy?.traffic() ?? Traffic()

    var next = state
    let situation = situation(of: jobs, traffic, leftMicros: funds.leftMicros)
    if funds.isRevoked, !folder.isToStop { next.failure = "its token has been revoked" }
    if folder.isToStop || next.failure != nil {
      next.fleet.windDown(service, in: situation)
    } else {
      next.fleet.step(service, in: situation, newJob: JobFolder.newID())
      if next.fleet.target(of: service) == nil { next.failure = "its server did not become ready" }
    }
    let warnings = ServiceWarnings(service, next.fleet, jobs: jobs, credit: funds.credit, in: situation)
    next.warnings = folder.isToStop ? [] : warnings.all
    if sample(traffic, now: situation.timeMs) || next.fleet != state.fleet { next.traffic = traffic }
    try await measureRoundTrips(to: jobs, in: &next)

    if next != state { try folder.stateFile.save(next) }
    let former = state
    state = next
    if state.failure != nil, !folder.isToStop { try folder.requestStop() }
    try stopRetiredJobs()
    try log(changesSince: former, jobs: jobs, rate: situation.rate)
    if folder.isToStop, state.fleet.replicas.isEmpty { try await finish(funds) }
  }

  private mutating func funds(for jobs: [Job]) async throws -> ServiceFunds {
    let now = CommandInterpreter.systemClock().milliseconds
    if let lastFunds, abs(now - lastFunds.timeMs) < Self.sampleMs { return lastFunds.funds }
    let funds = try await ServiceFunds(of: service, jobs: jobs, asking: owner)
    lastFunds = (now, funds)
    return funds
  }

  // MARK: The proxy

  private mutating func listen() async throws {
    guard proxy == nil else { return }
    var isKey: ServiceProxy.KeyCheck?
    if let hash = service.keyHash { isKey = { ServiceKey(text: $0).hash == hash } }
    do { proxy = try await ServiceProxy(host: service.host, port: service.port, isKey: isKey) } catch {
      let problem = "it cannot listen on \(service.url): \(ServiceProxy.reason(error))"
      guard SuspendingClock.now > listeningDeadline else { throw JobError(problem) }
      // Replicas that nobody can reach would keep costing money.
      state.failure = problem
      try folder.stateFile.save(state)
      try folder.requestStop()
    }
  }

  private var routes: [ServiceProxy.Route] {
    state.fleet.replicas.compactMap { replica in
      guard replica.phase != .waiting, replica.phase != .stopping, let version = service.version(replica.version) else {
        return nil
      }
      let job = JobFolder(replica.job, in: folder.directory)
      return ServiceProxy.Route(
        name: replica.job, socket: job.serverSocket, machineSocket: job.machineSocket, probe: version.probe,
        isDraining: replica.isRetired)
    }
  }

  /// - Returns: whether a sample was due.
  private mutating func sample(_ traffic: Traffic, now: Int64) -> Bool {
    guard samples.last.map({ abs(now - $0.timeMs) >= Self.sampleMs }) ?? true else { return false }
    samples = samples.suffix(Self.sampleCount) + [(now, traffic.requests)]
    return true
  }

  private func situation(of jobs: [Job], _ traffic: Traffic, leftMicros: Int64) -> Fleet.Situation {
    let now = CommandInterpreter.systemClock().milliseconds
    var situation = Fleet.Situation(leftMicros: leftMicros, timeMs: now)
    if let first = samples.first, now > first.timeMs {
      situation.rate = Double(traffic.requests - first.requests) * 1000 / Double(now - first.timeMs)
    }
    for job in jobs {
      let isToStop = JobFolder(job.id, in: folder.directory).isToStop
      var observation = Replica.Observation(job, isToStop: isToStop, now: now)
      observation.passesProbe = traffic.share(of: job.id).passesProbe
      observation.openRequests = traffic.share(of: job.id).openRequests
      situation.observations[job.id] = observation
    }
    return situation
  }

  // MARK: The jobs

  /// A replica's job, which is launched if it does not exist yet.
  private func job(of replica: Replica) throws -> Job {
    let jobFolder = JobFolder(replica.job, in: folder.directory)
    if let job = try jobFolder.record.load() { return job }
    let source = folder.version(replica.version)
    guard let version = service.version(replica.version), let secrets = try source.secrets.load() else {
      throw JobError("the files of version \(replica.version) are missing from \(source.file(""))")
    }
    let results = folder.file("results/\(replica.job)")
    let job = service.job(replica.job, of: version, results: results, now: replica.sinceMs)
    try jobFolder.shareFiles(of: source)
    try jobFolder.create(job, secrets: secrets)
    try jobFolder.resume()
    return job
  }

  private func stopRetiredJobs() throws {
    for replica in state.fleet.replicas where replica.phase == .stopping {
      let jobFolder = JobFolder(replica.job, in: folder.directory)
      if !jobFolder.isToStop { try jobFolder.requestStop() }
    }
  }

  /// Measures each provider once, when its replica has just answered a probe.
  private func measureRoundTrips(to jobs: [Job], in next: inout ServiceFolder.State) async throws {
    let providers = jobs.compactMap(\.provider)
    next.roundTrips = next.roundTrips.filter { providers.contains($0.key) }
    let starting = state.fleet.replicas.filter { $0.phase == .starting }.map(\.job)
    let started = next.fleet.replicas.filter { $0.phase == .ready && starting.contains($0.job) }.map(\.job)
    let measured = try await owner.roundTrips(to: jobs.filter { started.contains($0.id) }.compactMap(\.provider))
    next.roundTrips.merge(measured) { $1 }
  }

  private func finish(_ funds: ServiceFunds) async throws {
    if !funds.isRevoked { _ = try await owner.call(API.revokeToken, service.token) }
    try await proxy?.close()
    try folder.log(state.failure.map { "the service has failed: \($0)" } ?? "the service has stopped")
    try folder.markDone()
  }

  // MARK: The log

  private mutating func log(changesSince former: ServiceFolder.State, jobs: [Job], rate: Double) throws {
    let formerCount = former.fleet.wantedCount
    if formerCount > 0, state.fleet.wantedCount != formerCount {
      let load = String(format: "%.1f", rate)
      try folder.log("scaling from \(formerCount) to \(state.fleet.wantedCount), at \(load) requests a second")
    }
    for job in jobs where !job.note.isEmpty && lastNotes[job.id] != job.note {
      try folder.log("replica \(job.id): \(job.note)")
    }
    lastNotes = Dictionary(jobs.map { ($0.id, $0.note) }) { $1 }
    for replica in state.fleet.replicas {
      guard former.fleet.replicas.first(where: { $0.job == replica.job })?.phase != replica.phase else { continue }
      try folder.log("replica \(replica.job) of version \(replica.version) is \(replica.phase.rawValue)")
    }
    for warning in state.warnings where !former.warnings.contains(warning) { try folder.log(warning) }
  }
}
