import Files
import Foundation
import Market
import Synchronization
import WorkerCore
import WorkerProtocol

/// A worker: the core that decides, and what carries out its effects.
///
/// The core is used on one serial queue. What takes time for a lease happens on the lease's own queue.
public final class WorkerHost: Sendable {
  struct State {
    var meters: MeterFile
    var core = WorkerCore()
    var runners: [WorkerLeaseID: LeaseRunner] = [:]
    /// Those who wait for the result of a trial.
    var owners: [@Sendable ([CheckFinding]) -> Void] = []
    /// What the log has last said about the machine.
    var loggedStatus = MachineStatus(.testing)
  }

  let shared: WorkerContext
  let state: Mutex<State>
  private let gateway: NodeGateway
  let firewalls: FirewallRefresher
  private let sleepInhibitor: SleepInhibitor = SleepInhibitor()

  var queue: DispatchQueue { gateway.queue }
  var runners: [LeaseRunner] { state.withLock { Array($0.runners.values) } }
  var settings: WorkerSettings { shared.settings }
  var log: @Sendable (String) -> Void { shared.log }

  /// Takes the storage. Anything else that the machine lacks is reported to the node, and stops sales.
  ///
  /// - Parameter log: takes a line for the provider.
  /// - Throws: without root's rights, and when another worker uses the storage.
  public init(_ settings: WorkerSettings, log: @escaping @Sendable (String) -> Void) throws {
    guard geteuid() == 0 else { throw StorageError("only root can run containers with GPUs; use sudo") }
    shared = try WorkerContext(settings, log: log)
    firewalls = FirewallRefresher(shared: shared)
    gateway = NodeGateway(storage: settings.storage, log: log)
    state = Mutex(State(meters: try MeterFile(in: settings.storage, log: log)))
  }

  /// Listens, takes up the leases that were kept, and serves until the process ends.
  ///
  /// Returns after the first trial, so that a script can sell at once. A long download is not waited for.
  public func start() throws {
    let socket = try SocketFile(path: settings.socket, group: settings.group)
    try shared.idle.clear()
    let hasTried = DispatchSemaphore(value: 0)
    state.withLock { $0.owners.append { _ in hasTried.signal() } }
    try queue.sync { try takeUpLeases() }
    Thread.detachNewThread { self.watchGPUs() }
    gateway.serve(socket, with: self)
    queue.async { self.tick() }
    firewalls.refreshEveryMinute { self.runners }
    let internet = InternetWatch(
      shared: shared, runners: { self.runners },
      report: { warning in self.queue.async { self.handle(.internetProbed(warning: warning)) } })
    internet.start()
    _ = hasTried.wait(timeout: .now() + 30)
  }

  private func tick() {
    for (lease, runner) in state.withLock({ $0.runners }) {
      if runner.hasExited() { handle(.exited(lease)) }
      runner.watchMemory()
    }
    readOwnerFiles()
    handle(.timer)
    queue.asyncAfter(deadline: .now() + 1) { self.tick() }
  }

  /// Applies what the owner has changed in the storage. On the queue only.
  func readOwnerFiles() {
    handle(.owner(OwnerFiles(storage: settings.storage).wishes))
    rereadUnreadableLeases()
  }

  /// Looks at the GPUs for as long as the worker runs.
  private func watchGPUs() {
    // Inside the loop, this would send the optimizer of Swift 6.3 into an endless loop of its own.
    let pauseMs: Int32 = settings.standIns == nil ? 15_000 : 2000
    var failures = 0
    while true {
      let startedMs = gateway.nowMs
      let start = ContinuousClock.now
      let idleBefore = gpusWithIdleWork
      let inventory = shared.machine.look()
      let own = shared.trialClaim.gpus(since: start).union(idleBefore + gpusWithIdleWork)
      var gpus = inventory.gpus.map(\.observed)
      for index in gpus.indices where own.contains(gpus[index].id) { gpus[index].use = nil }

      failures = inventory.failure == nil ? 0 : failures + 1
      // A GPU that falls off the bus often takes its driver with it.
      let areLost = failures >= 3 && !inventory.needsReboot
      let observation = GPUObservation(gpus: areLost ? [] : gpus, driver: inventory.driver, startedMs: startedMs)
      let event: WorkerEvent = failures == 0 || areLost ? .gpus(observation) : .gpusUnknown
      queue.async { self.handle(event) }
      poll(nil, 0, pauseMs)
    }
  }

  private var gpusWithIdleWork: [String] { shared.machine.gpus.map(\.id).filter(shared.idle.runs) }

  // MARK: The core

  /// Gives the core an event and carries out what it wants. On the queue only.
  func handle(_ event: WorkerEvent) {
    var effects: [WorkerEffect] = []
    let now = gateway.nowMs
    let core = state.withLock { state in
      state.core.handle(event, now: now, into: &effects)
      return state.core
    }
    // Before a lease starts, which then waits for the work to leave.
    let idle = core.idleGPUs(now: now).subtracting(shared.trialClaim.gpus)
    shared.idle.keep(on: shared.machine.gpus.filter { idle.contains($0.id) })
    shared.images.want(now: core.currentImages, later: core.prefetchImages)
    sleepInhibitor.setActive(!core.taken.isEmpty, log: log)
    meter(after: event)
    logChanges(of: core.status)
    for effect in effects {
      do { try addToHistory(effect, nowMs: now) } catch { log("the history of leases cannot be written: \(error)") }
      carryOut(effect)
    }
  }

  private func addToHistory(_ effect: WorkerEffect, nowMs: Timestamp) throws {
    let history = LeaseHistory(in: settings.storage)
    switch effect {
    case .keep(let held) where held.fetchEndMs == nil: try history.noteHolding(held.lease, nowMs: nowMs)
    case .report(.lease(let lease, _)):
      // A refused change leaves the lease running.
      let isRunning = state.withLock { $0.core.entry(of: lease)?.isOver } == false
      if !isRunning { try history.noteLeaving(lease, nowMs: nowMs) }
    default: break
    }
  }

  private func carryOut(_ effect: WorkerEffect) {
    switch effect {
    case .report(let message):
      if case .lease(let lease, let outcome) = message { log("lease \(lease.short()): \(outcome)") }
      gateway.send(message)
    case .keep(let held):
      do { try LeaseFolder(of: held.id, in: settings.storage).keep(held, log: log) } catch {
        // A running lease continues. A new one finds no room for its disk either, and fails for that.
        log("the record of lease \(held.id.short()) cannot be saved: \(error)")
      }
    case .start(let held):
      runner(held.id).start(held, results: queue) { failure in
        if let failure { self.log("lease \(held.id.short()) failed to start: \(failure)") }
        self.handle(failure.map { .startFailed(held, $0) } ?? .started(held))
        self.firewalls.noteStart(of: self.runner(held.id))
      }
    case .announce(let file, let lease):
      do { try LeaseFolder(of: lease, in: settings.storage).put("", as: file.rawValue) } catch {
        log("lease \(lease.short()) cannot be told that it ends: \(error)")
      }
    case .close(let lease): wipe(lease, keepsWorkspace: true)
    case .reduce(let lease, let bytes):
      runner(lease).reduce(byBytes: bytes)
      wipe(lease, keepsWorkspace: true)
    case .wipe(let lease): wipe(lease, keepsWorkspace: false)
    case .check(let scope):
      Thread.detachNewThread {
        let result = MachineCheck.run(scope, in: self.shared)
        self.queue.async { self.handle(.checked(result)) }
      }
    case .answerOwner(let findings):
      for answer in state.withLock({ exchange(&$0.owners, with: []) }) { answer(findings) }
    }
  }

  func wipe(_ lease: WorkerLeaseID, keepsWorkspace: Bool) {
    runner(lease).wipe(keepsWorkspace: keepsWorkspace) {
      self.queue.async { self.handle(.containerRemoved(lease)) }
    } done: {
      self.queue.async {
        // The node may have asked again for a lease whose leftovers were being wiped.
        let isStartingAgain = self.state.withLock { $0.core.leases[lease]?.isStarting } == true
        if !keepsWorkspace, !isStartingAgain { self.state.withLock { $0.runners[lease] = nil } }
        self.handle(.wiped(lease))
      }
    }
  }

  private func runner(_ lease: WorkerLeaseID) -> LeaseRunner {
    state.withLock { state in
      if let runner = state.runners[lease] { return runner }
      let runner = LeaseRunner(lease, shared)
      state.runners[lease] = runner
      return runner
    }
  }

  private func logChanges(of status: MachineStatus) {
    let former = state.withLock { exchange(&$0.loggedStatus, with: status) }
    if status.condition != former.condition { log(status.condition.sentence) }
    for warning in status.warnings where !former.warnings.contains(warning) { log("warning: \(warning)") }
    for gpu in status.withheld where !former.withheld.contains(gpu) { log("\(gpu.id) is not offered: \(gpu.reason)") }
  }

  // MARK: Meters

  /// Tells the node of the meters: of all when it connects, otherwise of those that run.
  private func meter(after event: WorkerEvent) {
    var samples: [String: GPUSample] = [:]
    for gpu in shared.machine.gpus { samples[gpu.id] = gpu.sample }
    let now = gateway.nowMs
    let meters: [WorkerLeaseID: LeaseMeter]? = state.withLock { state in
      let (changed, hasSwitched) = state.meters.meters.advance(state.core.delivered, samples: samples, now: now)
      if !changed.isEmpty { state.meters.write(atOnce: hasSwitched, now: now) }
      switch event {
      case .nodeConnected: return state.meters.meters.meters
      case .timer: return changed
      default: return hasSwitched ? changed : nil
      }
    }
    guard let meters, gateway.isConnected else { return }
    gateway.send(.meters(MeterReport(meters: meters, machine: Self.machineName, uses: uses)))
  }

  private var uses: [GPUUseDocument] {
    let taken = state.withLock { $0.core.taken }
    let idle = shared.idle
    return shared.machine.gpus.map { gpu in
      let user: GPUUseDocument.Use = idle.runs(on: gpu.id) ? .idle : taken.contains(gpu.id) ? .lease : .off
      var use = GPUUseDocument(id: gpu.id, use: user, hasIdleWork: idle.isMeant(for: gpu.id))
      use.index = gpu.index
      use.celsius = gpu.celsius
      use.watts = gpu.sample?.watts
      use.loadPercent = gpu.sample?.loadPercent
      use.source = gpu.sample?.source
      use.problem = idle.problem(on: gpu.id)
      return use
    }
  }

  private static let machineName = WholeFile.kernelText("/proc/sys/kernel/hostname") ?? ""
}

extension MachineStatus.Condition {
  /// What the condition means, for the owner.
  public var sentence: String {
    switch self {
    case .ready: "the machine passed its trial lease and can sell"
    case .testing: "nothing is on sale until the trial lease passes"
    case .broken(let cause, let fix): "nothing is on sale: \(cause). To fix it: \(fix)"
    case .drained(let reason): "nothing is on sale: the machine is drained (\(reason))"
    }
  }
}
