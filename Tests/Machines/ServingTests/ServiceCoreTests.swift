import Jobs
import Market
import NodeAPI
import NodeCrypto
import Serving
import TestIdentifiers
import Testing

/// A service's core with its folder and its jobs' folders, in virtual time. A launched job has a ready server at once.
private struct ServiceStage {
  var jobs: [JobID: ServiceObservation.JobRecord] = [:]
  var isStopRequested = false
  var isDiskFull = false
  var isNodeOn = true
  var canListen = true
  /// After so many more effects, the runner is killed and another starts.
  var effectsUntilCrash: Int?
  private(set) var time: Timestamp = 0
  private(set) var stored = ServiceState()
  private(set) var launched: [Job] = []
  private(set) var routes: [ReplicaRoute] = []
  private(set) var isClosed = false
  private var service = Service(
    name: "chat", host: "127.0.0.1", port: 8000, budget: ServiceBudget(micros: 1_000_000_000, periodMs: 86_400_000),
    currency: "USD")
  private var core: ServiceCore

  init(replicas: Int) {
    var scaling = ScalingPolicy()
    scaling.minimum = replicas
    scaling.maximum = replicas
    let role = ReplicaRole(service: "chat", version: 1, port: 80)
    var version = Service.Version(task: JobTask(), role: role, probe: ReadinessProbe(), scaling: scaling)
    version.hourlyMicros = 1_000_000
    service.versions = [version]
    core = ServiceCore(service, state: stored, now: .zero)
  }

  var running: [JobID] {
    jobs.filter { if case .found(let job, _) = $1 { !job.state.isOver } else { false } }.keys.sorted()
  }

  mutating func run(seconds: Int64) {
    for _ in 0..<2 * seconds where !isClosed {
      time += 500
      tick()
    }
  }

  private mutating func tick() {
    var events: [ServiceEvent] = [.tick]
    while !events.isEmpty {
      var effects: [ServiceEffect] = []
      core.handle(events.removeFirst(), now: .init(time), into: &effects)
      for effect in effects {
        if let result = perform(effect) { events.append(result) }
        effectsUntilCrash = effectsUntilCrash.map { $0 - 1 }
        guard effectsUntilCrash == 0 else { continue }
        core = ServiceCore(service, state: stored, now: .init(time))
        return
      }
    }
  }

  private mutating func perform(_ effect: ServiceEffect) -> ServiceEvent? {
    switch effect {
    case .readFunds:
      guard isNodeOn else { return .failed(effect, reason: "the node is off") }
      let token = TokenDocument(name: "chat", spendMicros: 1_000_000_000, leftMicros: 1_000_000_000)
      return .funds(ServiceFunds(token: token, credit: CreditOutlook()))
    case .observe(let ids): return .observed(observe(ids))
    case .listen: return canListen ? .listening : .failed(effect, reason: "the port is taken")
    case .route(let routes, _, _): self.routes = routes
    case .store(let state):
      guard !isDiskFull else { return .failed(effect, reason: "no space") }
      stored = state
      return .stored(state)
    case .launch(let id, let version, let service, let createdMs):
      launch(service.job(id, of: version, results: "", now: createdMs))
    case .stopJob(let id):
      guard case .found(var job, _)? = jobs[id] else { break }
      job.state = .stopped
      jobs[id] = .found(job, isStopRequested: true)
    case .requestStop: isStopRequested = true
    case .close:
      guard isNodeOn else { return .failed(effect, reason: "the node is off") }
      isClosed = true
      return .closed
    case .measureRoundTrips, .log: break
    }
    return nil
  }

  private func observe(_ ids: [JobID]) -> ServiceObservation {
    var seen = ServiceObservation(unusedJobID: "\(time)")
    seen.service = service
    seen.isStopRequested = isStopRequested
    seen.jobs = jobs.filter { ids.contains($0.key) }
    seen.traffic.replicas = routes.map { route in
      var share = Traffic.Share(job: route.job)
      share.passesProbe = true
      return share
    }
    return seen
  }

  private mutating func launch(_ new: Job) {
    #expect(stored.fleet.replicas.contains { $0.job == new.id }, "a job is launched before its replica is stored")
    #expect(!isStopRequested && !launched.contains { $0.id == new.id })
    var job = new
    var machine = Job.Machine(resources: job.task.resources[0], stepMs: 3_600_000)
    machine.leases = [
      LeaseDocument(
        id: TradeID(job.id.text), host: "lease", role: .renter, counterparty: "provider", state: .ready,
        gpuClass: "h100",
        gpus: 1,
        startMs: time, endMs: time + 86_400_000, priceMicros: 1_000_000, totalMicros: 24_000_000, currency: "USD")
    ]
    job.machines = [machine]
    job.state = .running
    launched.append(job)
    jobs[job.id] = .found(job, isStopRequested: false)
  }
}

@Suite("A service's runner")
struct ServiceCoreTests {
  private func running() -> ServiceStage {
    var stage = ServiceStage(replicas: 2)
    stage.run(seconds: 10)
    #expect(stage.stored.fleet.replicas.map(\.phase) == [.ready, .ready])
    return stage
  }

  @Test("a replica pays at most a quarter more than the plan, unless its task has a limit")
  func price() {
    #expect(running().launched.map(\.task.resources[0].hourlyMicros) == [1_250_000, 1_250_000])
    var task = JobTask()
    task.resources[0].hourlyMicros = 9_000_000
    let role = ReplicaRole(service: "chat", version: 1, port: 80)
    var version = Service.Version(task: task, role: role, probe: ReadinessProbe(), scaling: ScalingPolicy())
    version.confirmedPriceMicros = 1_000_000
    #expect(version.limitedTask == task)
  }

  @Test("a replica whose job is damaged or removed is replaced, and the other keeps serving", arguments: [true, false])
  func damage(isRemoved: Bool) {
    var stage = running()
    let jobs = stage.running
    stage.jobs[jobs[0]] = isRemoved ? .missing : .damaged("job.json is damaged")
    stage.run(seconds: 10)
    #expect(stage.routes.map(\.job) == [jobs[1], stage.launched[2].id])
    #expect(stage.stored.jobs == stage.launched.map(\.id))
  }

  @Test("a stop needs neither the disk, nor the node, nor every job")
  func stop() {
    var stage = running()
    stage.jobs[stage.running[0]] = .damaged("job.json is damaged")
    stage.isDiskFull = true
    stage.isNodeOn = false
    stage.isStopRequested = true
    stage.run(seconds: 10)
    #expect(stage.running.isEmpty && stage.launched.count == 2 && !stage.isClosed)
    stage.isNodeOn = true
    stage.run(seconds: 1)
    #expect(stage.isClosed)
  }

  @Test("a state that cannot be stored becomes outdated")
  func outdated() {
    var stage = running()
    stage.run(seconds: 120)
    #expect(stage.stored.isCurrent(runnerStart: .zero, now: .init(stage.time)))
    #expect(
      !stage.stored.isCurrent(
        runnerStart: .init(stage.time + 1), now: .init(stage.time + 1)))
    stage.isDiskFull = true
    stage.run(seconds: 46)
    #expect(!stage.stored.isCurrent(runnerStart: .zero, now: .init(stage.time)))
  }

  @Test("a service that cannot listen buys nothing, says why, and gives up after ten minutes")
  func noAddress() {
    var stage = ServiceStage(replicas: 1)
    stage.canListen = false
    stage.run(seconds: 590)
    #expect(stage.stored.problems(isCurrent: true) == ["the port is taken"] && !stage.isClosed)
    stage.run(seconds: 20)
    #expect(stage.stored.failure == "the port is taken" && stage.isClosed && stage.launched.isEmpty)
  }

  @Test("through crashes between any two effects, full disks and damage, no job is left running after a stop")
  func faults() {
    for seed in UInt64(0)..<1000 {
      var random = SplitMix64(seed: seed)
      var stage = ServiceStage(replicas: Int.random(in: 1...3, using: &random))
      for _ in 0..<Int.random(in: 1...10, using: &random) {
        stage.effectsUntilCrash = Int.random(in: 1...20, using: &random)
        stage.isDiskFull = Int.random(in: 0..<4, using: &random) == 0
        stage.isNodeOn = Int.random(in: 0..<6, using: &random) > 0
        if Int.random(in: 0..<6, using: &random) == 0, let victim = stage.running.randomElement(using: &random) {
          stage.jobs[victim] = .damaged("job.json is damaged")
        }
        stage.run(seconds: Int64.random(in: 1...4, using: &random))
      }
      stage.isNodeOn = true
      stage.isStopRequested = true
      stage.effectsUntilCrash = Int.random(in: 1...20, using: &random)
      stage.run(seconds: 10)
      #expect(stage.isClosed && stage.running.isEmpty, "seed \(seed)")
    }
  }

  @Test("a failing replica rests for longer each time, until it answers a request")
  func failureStreak() {
    var streak = FailureStreak()
    for _ in 0..<2 { streak.noteFailure(now: 0) }
    #expect(!streak.isFailing && !streak.isResting(now: 0))
    for _ in 0..<5 { streak.noteFailure(now: 0) }
    #expect(streak.isResting(now: 9999) && !streak.isResting(now: 10_000))
    streak.noteFailure(now: 10_000)
    #expect(streak.isResting(now: 29_999) && !streak.isResting(now: 30_000))
    streak.noteSuccess()
    #expect(!streak.isFailing && !streak.isResting(now: 10_000))
  }
}
