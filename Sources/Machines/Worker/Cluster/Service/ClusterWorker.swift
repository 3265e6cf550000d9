import Foundation
import Market
import Synchronization
import WorkerProtocol

/// The worker of a Kubernetes cluster: the core that decides, and what carries out its effects.
///
/// It needs no rights on any machine. The core is used on the gateway's queue, and all that waits for the cluster runs in
/// tasks.
public final class ClusterWorker: Sendable {
  struct State {
    var core: ClusterCore
    var watch = ClusterWatch()
    /// What has arrived before the cluster was listed.
    var earlyEvents: [ClusterEvent]? = []
    /// Whether the node has had the report with which its connection begins.
    var isNodeInformed = false
    var lastReportMs: Timestamp = 0
    var lastUsesMs: Timestamp = 0
    /// Those who wait for the results of trials.
    var owners: [@Sendable ([CheckFinding]) -> Void] = []
    /// What the log has last said about each machine.
    var loggedConditions: [String: MachineStatus.Condition] = [:]
    /// The objects of the trials that run.
    var trialObjects: Set<String> = []
  }

  /// The most meters in one message, which has to fit the node's longest line.
  private static let metersPerMessage = 10_000

  let settings: ClusterSettings
  let gateway: NodeGateway
  let storage: ClusterStorage
  let launcher: PodLauncher
  let runners = PodRunners()
  let idle: IdlePods
  let router: RouterAddresses
  let state: Mutex<State>
  let log: @Sendable (String) -> Void
  /// Files are written here, in order, so that a slow disk holds up no decision.
  private let diskQueue = DispatchQueue(label: "p2pnode.worker.disk")
  private let lock: StorageLock

  var api: KubernetesAPI { launcher.api }
  /// Whether it only checks the cluster, perhaps next to the worker that runs the leases.
  var isCheckOnly: Bool { settings.role == .check }

  /// Takes the storage, and starts kubectl.
  ///
  /// - Parameter log: takes a line for the provider.
  /// - Throws: when another worker uses the storage, and when kubectl is missing.
  public init(_ settings: ClusterSettings, log: @escaping @Sendable (String) -> Void) throws {
    lock = try StorageLock(settings.storage, socket: settings.socket)
    guard try LeaseFolder.all(in: settings.storage).isEmpty else {
      throw StorageError(
        "the leases in \(settings.storage) run on this machine; use a different --storage for the cluster")
    }
    router = try RouterAddresses(in: settings.storage, log: log)
    let proxy = KubectlProxy(socket: settings.storage + "/api.sock", kubeconfig: settings.kubeconfig)
    try proxy.start()

    self.settings = settings
    self.log = log
    gateway = NodeGateway(storage: settings.storage, log: log)
    storage = ClusterStorage(path: settings.storage, log: log)
    launcher = PodLauncher(api: KubernetesAPI(proxy: proxy, namespace: settings.namespace), pods: PodDirectory())
    idle = IdlePods(settings, launcher: launcher, log: log)
    state = Mutex(State(core: ClusterCore(settings)))
  }

  /// Listens, takes up the leases that were kept, and serves until the process ends.
  ///
  /// Returns once a machine can sell or none will, so that a script can sell at once. Long trials are not waited for.
  public func start() async throws {
    let socket = try SocketFile(path: settings.socket, group: settings.group)
    try follow()
    gateway.serve(socket, with: self)
    Task { await sweepRegularly() }

    let deadline = ContinuousClock.now + .seconds(60)
    while ContinuousClock.now < deadline, state.withLock({ $0.isUndecided }) {
      try await Task.sleep(for: .milliseconds(100))
    }
  }

  /// Begins to follow the cluster and the time.
  func follow() throws {
    var kept: [MachineName: KeptMachine] = [:]
    for name in try storage.machines { kept[name] = try storage.load(name) }
    state.withLock { [kept] in $0.watch.kept = kept }
    startWatching()
    gateway.queue.async { self.tick() }
  }

  private func tick() {
    handle(.owner(OwnerFiles(storage: settings.storage).wishes, nil))
    handle(.timer)
    if !isCheckOnly, state.withLock({ $0.earlyEvents == nil }) {
      let now = gateway.nowMs
      idle.keep(on: state.withLock { $0.core.idleGPUs(now: now) })
    }
    if !isCheckOnly { report() }
    gateway.queue.asyncAfter(deadline: .now() + 1) { self.tick() }
  }

  // MARK: The core

  /// Gives the core an event from any thread.
  func post(_ event: ClusterEvent) { gateway.queue.async { self.handle(event) } }

  /// Gives the core an event and carries out what it wants. On the queue only.
  func handle(_ event: ClusterEvent) {
    let now = gateway.nowMs
    var effects: [ClusterEffect] = []
    state.withLock { state in
      guard state.earlyEvents != nil else { return state.core.handle(event, now: now, into: &effects) }
      switch event {
      case .command(.prepare), .command(.stop): state.earlyEvents?.append(event)
      default: break
      }
    }
    carryOut(effects)
  }

  func carryOut(_ effects: [ClusterEffect]) {
    for effect in effects {
      switch effect {
      case .report(let lease, let outcome):
        log("lease \(lease.short()): \(outcome)")
        if case .prepared = outcome {} else { sendChangedMeters() }
        gateway.send(.lease(lease, outcome))
      case .lease(let name, let effect): carryOut(effect, on: name)
      case .trial(let name, let facts, let gpus): Task { await runTrial(on: name, facts, gpus: gpus) }
      case .saveTrial(let name, let passed): write("the trial of \(name)") { try $0.save(passed, of: name) }
      case .saveMeters(let name, let meters): write("the meters of \(name)") { try $0.save(meters, of: name) }
      case .answerOwner(let findings): answerOwners(findings)
      }
    }
  }

  /// A running lease continues without its record, and a meter keeps running in memory.
  func write(_ subject: String, _ change: @escaping @Sendable (ClusterStorage) throws -> Void) {
    diskQueue.async {
      do { try change(self.storage) } catch { self.log("\(subject) cannot be saved: \(error)") }
    }
  }

  // MARK: Reports

  /// Tells the node what has changed. A report about all machines is large, so a large cluster sends fewer.
  private func report() {
    let now = gateway.nowMs
    let (isStatusDue, areUsesDue) = state.withLock { state in
      let interval = min(TimeSpan(state.core.members.count) * 10, 10_000)
      let hasNewUses = state.core.hasNewUses || state.core.hasNewStatus || settings.idleImage != nil
      return (
        state.core.hasNewStatus && abs(now - state.lastReportMs) >= interval,
        hasNewUses && abs(now - state.lastUsesMs) >= interval
      )
    }
    // The node takes a worker that stays silent for one that hangs.
    sendChangedMeters(uses: areUsesDue ? takeUses(now: now) : nil, evenIfNone: true)
    if isStatusDue { reportMachines(now: now) }
  }

  private func takeUses(now: Timestamp) -> [GPUUseDocument] {
    let idleGPUs = idle.gpus
    return state.withLock { state in
      state.core.hasNewUses = false
      state.lastUsesMs = now
      return state.core.uses(idle: idleGPUs)
    }
  }

  private func sendChangedMeters(uses: [GPUUseDocument]? = nil, evenIfNone: Bool = false) {
    let meters = state.withLock { exchange(&$0.core.changedMeters, with: [:]) }
    guard evenIfNone || !meters.isEmpty else { return }
    gateway.send(.meters(MeterReport(meters: meters, machine: "", uses: uses)))
  }

  private func reportMachines(now: Timestamp) {
    guard let report = state.withLock({ $0.machineReport(now: now) }) else { return }
    let isFirst = state.withLock { state in
      state.core.hasNewStatus = false
      state.lastReportMs = now
      return !exchange(&state.isNodeInformed, with: true)
    }
    if isFirst {
      let all = Array(state.withLock { $0.core.allMeters })
      for start in stride(from: 0, to: all.count, by: Self.metersPerMessage) {
        let part = Dictionary(uniqueKeysWithValues: all[start...].prefix(Self.metersPerMessage).map { $0 })
        gateway.send(.meters(MeterReport(meters: part, machine: "", uses: nil)))
      }
    }
    gateway.send(.machine(report))
    logChanges(in: report)
  }

  private func logChanges(in report: MachineReport) {
    var conditions = Dictionary((report.cluster ?? []).map { ("machine \($0.name)", $0.status.condition) }) { $1 }
    conditions["the cluster"] = report.status.condition
    let former = state.withLock { [conditions] in exchange(&$0.loggedConditions, with: conditions) }
    for (subject, condition) in conditions.sorted(by: { $0.key < $1.key }) where former[subject] != condition {
      log("\(subject): \(condition.sentence)")
    }
  }
}

extension ClusterWorker: WorkerBackend {
  func nodeConnected() {
    state.withLock { state in
      state.isNodeInformed = false
      state.core.hasNewUses = true
    }
    reportMachines(now: gateway.nowMs)
  }

  func obey(_ command: WorkerCommand) {
    if case .router(let addresses) = command { noteRouter(at: addresses) }
    handle(.command(command))
  }

  func summary() -> WorkerSummary {
    handle(.owner(OwnerFiles(storage: settings.storage).wishes, nil))
    readWishesOfMachines()
    let now = gateway.nowMs
    let report = state.withLock { $0.machineReport(now: now) }
    var summary = WorkerSummary(storage: settings.storage, status: report?.status ?? MachineStatus(.testing))
    summary.cluster = report?.cluster ?? []
    return summary
  }

  /// The owner's commands always ask for the status, so a thousand folders need not be read each second.
  func readWishesOfMachines() {
    for name in state.withLock({ $0.core.members.keys.sorted() }) {
      handle(.owner(storage.ownerFiles(of: name).wishes, name))
    }
  }
}

extension ClusterWorker.State {
  /// Nil until the cluster has been listed, or that has failed.
  func machineReport(now: Timestamp) -> MachineReport? {
    guard earlyEvents == nil || watch.outage != nil else { return nil }
    return core.machineReport(outage: watch.outage, now: now)
  }

  /// Whether a machine may be about to sell.
  fileprivate var isUndecided: Bool {
    guard watch.outage == nil else { return false }
    return earlyEvents != nil || core.listedMembers.contains { $0.member.status.condition == .testing }
  }
}
