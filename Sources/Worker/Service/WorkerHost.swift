import Foundation
import NodeAPI
import Synchronization
import WorkerProtocol

/// A worker: its socket, the core that decides, and what carries out its effects.
///
/// The core is used on one serial queue. What takes time for a lease happens on the lease's own queue.
public final class WorkerHost: Sendable {
  private struct State {
    var file: MeterFile
    var core = WorkerCore()
    var runners: [String: LeaseRunner] = [:]
    var node: NodeConnection?
    var clock = WorkerClock()
    /// How often in a row the GPUs could not be read.
    var failedLooks = 0
  }

  private let surroundings: LeaseRunner.Surroundings
  private let state: Mutex<State>
  private let queue = DispatchQueue(label: "p2pnode.worker")
  private let looking = DispatchQueue(label: "p2pnode.worker.gpus")
  private let log: @Sendable (String) -> Void
  private let lock: StorageLock

  /// Prepares what containers need.
  ///
  /// - Parameter log: takes a line for the provider.
  /// - Throws: when another worker uses the storage, or something is missing.
  public init(_ settings: WorkerSettings, log: @escaping @Sendable (String) -> Void) throws {
    self.log = log
    if let obstacle = MachineCheck.obstacle(settings) { throw StorageError(obstacle) }
    lock = try StorageLock(settings.storage)
    state = Mutex(State(file: MeterFile(in: settings.storage)))
    surroundings = LeaseRunner.Surroundings(
      settings: settings,
      images: ImageStore(settings.containers, own: settings.images, list: settings.storage + "/fetched-images.json"),
      tools: ContainerTools(in: settings.storage, program: settings.program), machine: MachineGPUs(settings),
      idle: IdleWork(settings, log: log))
  }

  /// Listens, takes up the leases that were kept, and serves until the process ends.
  public func start() throws {
    let settings = surroundings.settings
    let socket = try SocketFile(path: settings.socket, group: try settings.group.map(Self.group))
    _ = try surroundings.tools.path()
    try surroundings.idle.clear()
    if try takeUpLeases() == 0 { try surroundings.tools.removeFormer() }
    lookForGPUs()
    Thread.detachNewThread {
      while let connection = socket.accept() { Thread.detachNewThread { self.serve(NodeConnection(connection)) } }
    }
    every(1000) {
      for (lease, runner) in self.state.withLock({ $0.runners }) where runner.hasExited() {
        self.handle(.exited(lease))
      }
      self.handle(.drained(DrainNote(in: settings.storage).reason))
      self.handle(.timer)
    }

  }

  /// Kills and wipes all leases of a storage folder on which no worker runs.
  public func clear() throws {
    try surroundings.idle.clear()
    let group = DispatchGroup()
    for lease in try leases() {
      group.enter()
      LeaseRunner(lease, surroundings).wipe(done: { group.leave() }, failed: log)
    }
    group.wait()
  }

  /// All leases of which something is on this machine.
  private func leases() throws -> [String] {
    let storage = surroundings.settings.storage
    return Set(LeaseFolder.all(in: storage).map(\.lease) + (try surroundings.settings.containers.leases(of: storage)))
      .sorted()
  }

  private static func group(_ name: String) throws -> gid_t {
    guard let group = getgrnam(name) else { throw StorageError("there is no group \"\(name)\"") }
    return group.pointee.gr_gid
  }

  private func every(_ milliseconds: Int, _ action: @escaping @Sendable () -> Void) {
    queue.async(execute: action)
    queue.asyncAfter(deadline: .now() + .milliseconds(milliseconds)) { self.every(milliseconds, action) }
  }

  /// - Returns: the number of leases of which something is on this machine.
  private func takeUpLeases() throws -> Int {
    var kept: [HeldLease] = []
    let all = try leases()
    for lease in all {
      if let held = LeaseFolder(of: lease, in: surroundings.settings.storage).held {
        kept.append(held)
      } else {
        wipe(lease) {}
      }
    }
    let held = kept
    let alive = held.filter { surroundings.settings.containers.process(of: ContainerPlan.name(of: $0.id)) != nil }
    state.withLock { $0.file.meters.stop(except: Set(alive.map(\.lease.lease))) }
    queue.async { self.handle(.kept(held)) }
    return all.count
  }

  /// Looks at the GPUs again and again.
  private func lookForGPUs(after seconds: Int = 0) {
    looking.asyncAfter(deadline: .now() + .seconds(seconds)) {
      defer { self.lookForGPUs(after: self.surroundings.settings.standIns == nil ? 15 : 2) }
      let machine = self.surroundings.machine
      do {
        try machine.look()
        self.state.withLock { $0.failedLooks = 0 }
        let gpus = machine.gpus.map(\.document)
        self.queue.async { self.handle(.gpus(gpus)) }
      } catch {
        let count = self.state.withLock { state in
          state.failedLooks += 1
          return state.failedLooks
        }
        if count == 1 { self.log("the GPUs cannot be read: \(error)") }
        // A GPU that falls off the bus often takes its driver with it.
        if count == 3 { self.queue.async { self.handle(.gpus([])) } }
      }
    }
  }

  // MARK: The core

  /// Gives the core an event and carries out what it wants. On the queue only.
  private func handle(_ event: WorkerEvent) {
    var effects: [WorkerEffect] = []
    state.withLock { state in
      state.core.handle(event, now: state.clock.nowMs, into: &effects)
    }
    // Before a lease starts, which then waits for the work to leave.
    let idle = state.withLock { $0.core.idleGPUs(now: $0.clock.nowMs) }
    surroundings.idle.keep(on: surroundings.machine.gpus.filter { idle.contains($0.document.id) })
    meter(after: event)
    for effect in effects { carryOut(effect) }
  }

  /// Tells the node of the meters: of all when it connects, otherwise of those that run.
  private func meter(after event: WorkerEvent) {
    let samples = Dictionary(surroundings.machine.gpus.map { ($0.document.id, $0.sample) }) { $1 }.compactMapValues {
      $0
    }
    let (node, meters) = state.withLock { state -> (NodeConnection?, [String: LeaseMeter]?) in
      let now = state.clock.nowMs
      let (changed, hasSwitched) = state.file.meters.advance(state.core.delivered, samples: samples, now: now)
      if !changed.isEmpty { state.file.write(atOnce: hasSwitched, now: now) }
      switch event {
      case .nodeConnected: return (state.node, state.file.meters.meters)
      case .timer: return (state.node, changed)
      default: return (state.node, hasSwitched ? changed : nil)
      }
    }
    if let meters {
      node?.send(WorkerMessage.meters(MeterReport(meters: meters, machine: Self.machineName, uses: uses)))
    }
  }

  private var uses: [GPUUseDocument] {
    let (taken, idle) = (state.withLock { $0.core.taken }, surroundings.idle)
    return surroundings.machine.gpus.map { gpu in
      let id = gpu.document.id
      var use = GPUUseDocument(
        id: id, use: idle.runs(on: id) ? .idle : taken.contains(id) ? .lease : .off,
        hasIdleWork: idle.isMeant(for: id))
      (use.watts, use.loadPercent, use.source) = (gpu.sample?.watts, gpu.sample?.loadPercent, gpu.sample?.source)
      use.problem = idle.problem(on: id)
      return use
    }
  }

  private static let machineName =
    (try? String(contentsOfFile: "/proc/sys/kernel/hostname", encoding: .utf8))?.filter { !$0.isNewline } ?? ""

  private func carryOut(_ effect: WorkerEffect) {
    switch effect {
    case .report(let report):
      if case .lease(let lease, let outcome) = report {
        log("lease \(lease.prefix(8)): \(outcome)")
      }
      state.withLock { $0.node }?.send(report)
    case .keep(let held):
      do { try LeaseFolder(of: held.id, in: surroundings.settings.storage).keep(held) } catch {
        // What runs goes on. A new lease finds no room for its disk either, and fails for that.
        log("lease \(held.id.prefix(8)) is not written down: \(error)")
      }
    case .start(let held):
      runner(held.id).start(held) { problem in
        if let problem { self.log("lease \(held.id.prefix(8)) has not started: \(problem)") }
        let failure: WorkerEvent? = problem.map {
          $0 is LeaseDisk.NoRoom ? .noRoom(held) : .startFailed(held, reason: "\($0)")
        }
        self.queue.async { self.handle(failure ?? .started(held)) }
      }
    case .close(let lease): wipe(lease, keepsWorkspace: true) { self.queue.async { self.handle(.wiped(lease)) } }
    case .wipe(let lease): wipe(lease) { self.queue.async { self.handle(.wiped(lease)) } }
    }
  }

  private func wipe(_ lease: String, keepsWorkspace: Bool = false, done: @escaping @Sendable () -> Void) {
    runner(lease).wipe(
      keepsWorkspace: keepsWorkspace,
      done: {
        if !keepsWorkspace { self.state.withLock { $0.runners[lease] = nil } }
        done()
      }, failed: { self.log("lease \(lease.prefix(8)) is not wiped yet: \($0)") })
  }

  private func runner(_ lease: String) -> LeaseRunner {
    state.withLock { state in
      if let runner = state.runners[lease] { return runner }
      let runner = LeaseRunner(lease, surroundings)
      state.runners[lease] = runner
      return runner
    }
  }

  // MARK: Connections

  private func serve(_ connection: NodeConnection) {
    var buffer: [UInt8] = []
    guard let line = connection.line(isLast: true, from: &buffer) else { return }
    let greeting: WorkerGreeting
    do { greeting = try NodeJSON.decode(from: line) } catch {
      return connection.put(WorkerAnswer(error: "the first line is not a greeting: \(error)"))
    }
    if case .unsupported(let version) = greeting {
      let versions = "version \(version); this worker speaks \(WorkerGreeting.currentVersion)"
      return connection.put(WorkerAnswer(error: versions))
    }
    if case .stream(let stream) = greeting {
      serve(stream, on: connection)
      return connection.finish()
    }
    connection.put(WorkerAnswer())
    queue.async {
      self.state.withLock { state in
        state.node?.end()
        state.node = connection
      }
      self.handle(.nodeConnected)
    }
    while let line = connection.line(isLast: false, from: &buffer) {
      do {
        let command = try NodeJSON.decode(TimedCommand.self, from: line)
        queue.async {
          if let nowMs = command.nowMs { self.state.withLock { $0.clock = WorkerClock(nowMs: nowMs) } }
          self.handle(.command(command.command))
        }
      } catch {
        log("the node has sent an unreadable command: \(error)")
        break
      }
    }
    connection.end()
    state.withLock { if $0.node === connection { $0.node = nil } }
  }

  private func serve(_ stream: WorkerStream, on connection: NodeConnection) {
    // A container that is being started or closed is waited for, but not for as long as the node waits.
    let deadline = ContinuousClock.now + .seconds(15)
    while ContinuousClock.now < deadline, let entry = state.withLock({ $0.core.entry(of: stream.lease) }),
      let runner = state.withLock({ $0.runners[entry.held.id] }), !entry.isOver || stream.service == .ssh
    {
      do {
        if let live = try entry.phase == .closed ? runner.openForFetching(entry.held) : runner.live {
          return LeaseServices(runner: runner, held: entry.held, live: live, connection: connection).serve(
            stream.service)
        }
      } catch { return connection.put(WorkerAnswer(error: "/workspace cannot be opened: \(error)")) }
      poll(nil, 0, 20)
    }
    let isStarting = state.withLock { $0.core.entry(of: stream.lease)?.isStarting } == true
    let reason =
      isStarting ? "the container is being started, which takes minutes with a new image" : "the lease does not run"
    connection.put(WorkerAnswer(error: reason))
  }
}
