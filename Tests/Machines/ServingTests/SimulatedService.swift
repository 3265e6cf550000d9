import Jobs
import Market
import NodeAPI
import Serving

/// A fleet with jobs and a budget that follow the rules of the real ones, in virtual time.
struct SimulatedService {
  enum Server { case works, exits, hangs, stallsAfterAnHour }

  struct Machine {
    let version: Int
    let startMs: Timestamp
    var endMs: Timestamp
    var canExtend = true
    var isPaused = false
    var isDismissed = false
    var frozenMs: Timestamp?
    var openRequests = 0
  }

  static let minute: TimeSpan = 60_000
  static let day = 1440 * minute
  static let tickMs: TimeSpan = 5000
  private static let stepMs = 30 * minute
  private static let hourlyMicros: Int64 = 2_000_000
  private static let stepMicros = hourlyMicros / 2
  private static let loadingMs = 2 * minute

  private(set) var fleet = Fleet()
  private(set) var time: Timestamp = 0
  private(set) var purchases: [Timestamp] = []
  private(set) var launchCount = 0
  var machines: [JobID: Machine] = [:]
  var rate = 0.0
  private var service: Service
  private var servers: [Int: Server] = [:]
  private let scaling: ScalingPolicy

  init(replicas: ClosedRange<Int>, dailyBudget: Int64 = 1000, server: Server = .works, firmCount: Int? = nil) {
    let budget = ServiceBudget(micros: dailyBudget * 1_000_000, periodMs: Self.day)
    service = Service(name: "chat", host: "127.0.0.1", port: 8000, budget: budget, currency: "USD")
    var scaling = ScalingPolicy()
    scaling.setCounts(minimum: replicas.lowerBound, maximum: replicas.upperBound)
    scaling.targetRate = 1
    scaling.firmCount = firmCount
    self.scaling = scaling
    update(to: server)
  }

  var ready: [Replica] { fleet.replicas.filter { $0.phase == .ready } }
  var hasFailed: Bool { fleet.target(of: service) == nil }

  mutating func update(to server: Server, scaling other: ScalingPolicy? = nil) {
    let role = ReplicaRole(service: service.name, version: service.versions.count + 1, port: 80)
    var probe = ReadinessProbe()
    probe.waitsForDownloads = server == .stallsAfterAnHour
    var task = JobTask()
    task.resources[0].interruptible = scaling.firmCount != nil
    var version = Service.Version(task: task, role: role, probe: probe, scaling: other ?? scaling)
    version.hourlyMicros = Self.hourlyMicros
    service.versions.append(version)
    servers[version.number] = server
  }

  /// - Returns: the fewest replicas that were ready at any time.
  @discardableResult
  mutating func run(minutes: Int64) -> Int {
    let counts = (0..<minutes * Self.minute / Self.tickMs).map { _ in
      tick()
      return ready.count
    }
    return counts.min() ?? 0
  }

  private var leftMicros: Int64 {
    let recent = purchases.reversed().prefix { $0 > time - Self.day }
    return service.budget.micros - Int64(recent.count) * Self.stepMicros
  }

  private mutating func buy() -> Bool {
    guard leftMicros >= Self.stepMicros else { return false }
    purchases.append(time)
    return true
  }

  mutating func tick() {
    time += Self.tickMs
    var observations: [JobID: Replica.Observation] = [:]
    for replica in fleet.replicas { observations[replica.job] = observe(replica) }
    var situation = Fleet.Situation(leftMicros: leftMicros, timeMs: .init(time))
    situation.observations = observations
    situation.rate = rate
    situation.isInUse = rate > 0
    fleet.step(service, in: situation, newJob: "\(time)")
  }

  private mutating func observe(_ replica: Replica) -> Replica.Observation {
    var seen = Replica.Observation()
    if machines[replica.job] == nil, replica.phase == .waiting, buy() {
      machines[replica.job] = Machine(version: replica.version, startMs: time, endMs: time + Self.stepMs)
      launchCount += 1
    }
    guard var machine = machines[replica.job] else {
      seen.ending = .market
      return seen
    }
    let isDue = machine.endMs - time <= Self.stepMs / 2 && replica.phase != .stopping
    if isDue, machine.canExtend, machine.frozenMs == nil, buy() { machine.endMs += Self.stepMs }

    let isLoaded = time >= machine.startMs + Self.loadingMs
    seen.hasMachine = true
    seen.startedMs = machine.startMs
    seen.downloadMs = min(time, machine.startMs + 60 * Self.minute)
    seen.hourlyMicros = Self.hourlyMicros
    seen.isExpiring = machine.endMs - time < Self.stepMs / 2 - Self.minute
    seen.drainMs = machine.endMs - Self.minute
    seen.isPaused = machine.isPaused
    seen.isDismissed = machine.isDismissed
    seen.openRequests = machine.openRequests
    seen.passesProbe = isLoaded && servers[machine.version] == .works && machine.frozenMs == nil && !machine.isPaused
    let isGivenUp = machine.frozenMs.map { time - $0 > Self.minute } ?? false
    if replica.phase == .stopping || time >= machine.endMs || isGivenUp { seen.ending = .machine }
    if isLoaded, servers[machine.version] == .exits { seen.ending = .task }
    machines[replica.job] = seen.ending == nil ? machine : nil
    return seen
  }

  /// Lets all later starts of a version fail.
  mutating func breakServer(of version: Int) { servers[version] = .exits }
}
