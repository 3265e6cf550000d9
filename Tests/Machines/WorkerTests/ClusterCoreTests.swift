import Market
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerCore

@Suite("The decisions of a cluster's worker")
struct ClusterCoreTests {
  private static let settings = ClusterSettings(socket: "", storage: "/", toolsImage: "tools")
  private static let (a, b) = (MachineName("a"), MachineName("b"))

  private var core = ClusterCore(settings)
  private var now: Timestamp = 1_000_000

  init() {
    for name in [Self.a, Self.b] {
      handle(.machine(name, Self.facts(name)))
      handle(.tried(name, [], gpus: Self.facts(name).gpus.map(\.id)))
    }
  }

  private static func facts(_ name: MachineName, _ change: (inout MachineFacts) -> Void = { _ in }) -> MachineFacts {
    var facts = MachineFacts(nodeName: name.description)
    (facts.installedGPUs, facts.healthyGPUs, facts.gpuName, facts.gpuMemoryMiB) = (4, 4, "H100", 81_559)
    (facts.milliCPUs, facts.memoryBytes) = (64_000, 512 << 30)
    change(&facts)
    return facts
  }

  @discardableResult
  private mutating func handle(_ event: ClusterEvent, afterSeconds seconds: Int64 = 0) -> [ClusterEffect] {
    now += seconds * 1000
    var effects: [ClusterEffect] = []
    core.handle(event, now: now, into: &effects)
    return effects
  }

  private func lease(_ id: WorkerLeaseID, on name: MachineName, gpus: Int64 = 2, group: String? = nil) -> WorkerLease {
    var lease = WorkerLease(
      lease: id, gpus: gpus, among: Self.facts(name).gpus.map(\.id), endMs: 90_000_000, setup: LeaseSetupDocument())
    lease.machine = name.description
    lease.setup.group = group
    return lease
  }

  private mutating func run(_ lease: WorkerLease) throws {
    handle(.command(.prepare(lease)))
    let (name, entry) = try #require(core.entry(of: lease.lease))
    handle(.lease(name, .started(entry.held)))
    handle(.signOfLife(name))
  }

  private func phase(of lease: WorkerLeaseID) -> WorkerCore.Phase? { core.entry(of: lease)?.entry.phase }

  private var report: MachineReport { core.machineReport(outage: nil, now: now) }

  @Test("a meter runs only up to its machine's last sign of life, and leaves out the time that it was away")
  mutating func metering() throws {
    try run(lease("aaaaaaaa", on: Self.a))
    let start = now
    handle(.signOfLife(Self.a), afterSeconds: 10)
    for _ in 0..<5 { handle(.timer, afterSeconds: 10) }
    handle(.machine(Self.a, Self.facts(Self.a) { $0.isReady = false }))
    handle(.signOfLife(Self.a))
    #expect(core.allMeters["aaaaaaaa"].map { $0.sinceMs...$0.untilMs } == start...start + 10_000)

    handle(.machine(Self.a, Self.facts(Self.a)), afterSeconds: 60)
    handle(.signOfLife(Self.a))
    #expect(core.allMeters["aaaaaaaa"]?.sinceMs == now && phase(of: "aaaaaaaa") == .running)
    handle(.signOfLife(Self.a), afterSeconds: 45)
    #expect(core.allMeters["aaaaaaaa"]?.sinceMs == now, "a silence counts even if the cluster has not noticed it")
  }

  @Test("on a lost machine a lease waits a while, one that has not started can move, and a group fails as a whole")
  mutating func lostMachine() throws {
    try run(lease("aaaaaaaa", on: Self.a, gpus: 1))
    try run(lease("bbbbbbbb", on: Self.a, gpus: 1, group: "one"))
    try run(lease("cccccccc", on: Self.b, group: "one"))
    try run(lease("dddddddd", on: Self.b, group: "another"))
    handle(.command(.prepare(lease("eeeeeeee", on: Self.a))))

    handle(.machine(Self.a, nil))
    #expect(phase(of: "aaaaaaaa") == .running && phase(of: "dddddddd") == .running)
    #expect(phase(of: "bbbbbbbb") == .wiping(.failed(reason: "its machine has failed")))
    #expect(phase(of: "cccccccc") == .wiping(.failed(reason: "another machine of its group has failed")))
    #expect(phase(of: "eeeeeeee") == .wiping(.busy(reason: "its machine is not ready")))
    handle(.timer, afterSeconds: 300)
    #expect(phase(of: "aaaaaaaa") == .wiping(.failed(reason: "the machine has lost a/0")))
    #expect(report.status.condition == .ready)
  }

  @Test("GPUs of the owner's pods and unhealthy ones are taken from the free ones")
  mutating func withheld() throws {
    try run(lease("aaaaaaaa", on: Self.a))
    handle(.machine(Self.a, Self.facts(Self.a) { $0.healthyGPUs = 3 }, foreignGPUs: 1))
    #expect(report.gpus.map(\.id).filter { $0.hasPrefix("a") } == ["a/0", "a/1", "a/2"])
    #expect(report.cluster?[0].status.withheld.map(\.id) == ["a/2"])
    let effects = handle(.command(.prepare(lease("bbbbbbbb", on: Self.a, gpus: 1))))
    #expect(effects == [.report(lease: "bbbbbbbb", .busy(reason: "0 of the GPUs are free, and the lease needs 1"))])
  }

  @Test("an outage of the device plug-in stops sales, and keeps the leases that run")
  mutating func devicePlugIn() throws {
    try run(lease("aaaaaaaa", on: Self.a))
    handle(.machine(Self.a, Self.facts(Self.a) { $0.healthyGPUs = 0 }))
    handle(.machine(Self.a, Self.facts(Self.a) { ($0.healthyGPUs, $0.installedGPUs) = (0, 0) }))
    for _ in 0..<20 {
      handle(.signOfLife(Self.a), afterSeconds: 30)
      handle(.timer)
    }
    #expect(phase(of: "aaaaaaaa") == .running && core.allMeters["aaaaaaaa"]?.untilMs == now)
    #expect(core.members[Self.a]?.freeGPUs.isEmpty == true)
  }

  @Test("a cordon stops sales and keeps leases, and a drain of one machine ends only its own")
  mutating func owner() throws {
    try run(lease("aaaaaaaa", on: Self.a))
    try run(lease("bbbbbbbb", on: Self.b))
    handle(.machine(Self.a, Self.facts(Self.a) { $0.closure = "it is cordoned" }))
    handle(.owner(OwnerWishes(drainReason: "new fans"), Self.b))
    #expect(
      report.cluster?.map(\.status.condition) == [.drained(reason: "it is cordoned"), .drained(reason: "new fans")])
    #expect(report.running.keys.sorted() == ["aaaaaaaa"])
  }

  @Test("a machine sells only after its own trial, of which eight run at a time")
  mutating func trials() {
    let names = (10..<20).map { MachineName("m\($0)") }
    let started = names.flatMap { handle(.machine($0, Self.facts($0))) }
    #expect(started.count == TrialQueue.maximumRunning)
    let failure = CheckFinding("trial isolation", .failed, "no policy", fix: "install one")
    let next = handle(.tried(names[0], [failure], gpus: []))
    #expect(next.contains(.trial(names[8], Self.facts(names[8]), gpus: Self.facts(names[8]).gpus)))
    #expect(
      core.members[names[0]]?.status.condition == .broken(cause: "trial isolation: no policy", fix: "install one"))
    #expect(core.members[names[1]]?.status.condition == .testing)
  }

  @Test("after a restart a recent trial counts, unless the machine or the settings have changed")
  mutating func formerTrial() throws {
    handle(.trialsRequested)
    let saved: [PassedTrial] = handle(.tried(Self.a, [], gpus: [])).compactMap {
      if case .saveTrial(_, let trial) = $0 { trial } else { nil }
    }
    let kept = KeptMachine(trial: saved.first)
    func condition(_ settings: ClusterSettings, _ facts: MachineFacts) -> MachineStatus.Condition? {
      var restarted = ClusterCore(settings)
      var effects: [ClusterEffect] = []
      restarted.restore(Self.a, kept, alive: [], now: now, into: &effects)
      restarted.handle(.machine(Self.a, facts), now: now, into: &effects)
      return restarted.members[Self.a]?.status.condition
    }
    var other = Self.settings
    other.acceptsUnsafeNetwork = true
    #expect(condition(Self.settings, Self.facts(Self.a)) == .ready)
    #expect(condition(other, Self.facts(Self.a)) == .testing)
    #expect(condition(Self.settings, Self.facts(Self.a) { $0.fingerprint = "rebooted" }) == .testing)
  }

  @Test("a worker retries a failed trial, but a check that is about to exit does not", arguments: [true, false])
  mutating func retry(isCheck: Bool) {
    var settings = Self.settings
    if isCheck { settings.role = .check }
    core = ClusterCore(settings)
    for name in [Self.a, Self.b] { handle(.machine(name, Self.facts(name))) }
    handle(.trialsRequested)
    handle(.tried(Self.a, [CheckFinding("trial isolation", .failed, "no policy")], gpus: []))
    handle(.timer, afterSeconds: 60)
    #expect(core.trials.running == (isCheck ? [Self.b] : [Self.a, Self.b]))
  }
}
