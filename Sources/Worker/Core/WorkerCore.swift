import NodeAPI
import WorkerProtocol

/// Which lease gets which GPUs, what is started, stopped and wiped, and when a lease ends, as a value: events go in with
/// the time in milliseconds since 1970, effects come out.
///
/// | from | event | to |
/// |---|---|---|
/// | nothing | `prepare`, with enough free GPUs; a lease kept from before a restart | starting |
/// | starting | started with the setup that is wanted | running |
/// | starting | start failed several times | wiping |
/// | running | `prepare` with another setup or a pause; its container has ended | starting |
/// | starting, running | `stop`; its end has come; a GPU is missing for too long; the machine is drained | wiping |
/// | wiping | wiped | closed, or nothing if `/workspace` is not to be fetched |
/// | closed | `prepare` of the same lease, or of one after it | starting |
/// | closed | the time to fetch is over; a lease needs the room | wiping |
///
/// A lease holds its GPUs until it is wiped. One that is over and has a next one is not wiped: the next one has all of it.
public struct WorkerCore: Sendable {
  enum Phase: Equatable {
    /// Its container is being started; nil when that waits until the given time.
    case starting(notBefore: Int64?)
    case running
    /// It is over, for the reason that the node is told.
    case wiping(reason: String, failed: Bool)
    /// Only `/workspace` is left.
    case closed
  }

  struct Entry {
    var held: HeldLease
    var phase: Phase
    /// How often its container has ended by itself in a row, and when it last began to run.
    var exits = 0
    var runsSince: Int64 = 0
    /// How often a start may still fail: the engine may be restarting.
    var tries = WorkerCore.firstTries
    /// Since when one of its GPUs is missing; nil while all are there.
    var incompleteSince: Int64?
  }

  /// By the names of their folders.
  private var leases: [String: Entry] = [:]
  private var machine: [LeasedGPUDocument] = []
  private var isMachineKnown = false
  /// What renters are told while the machine is drained.
  private var drain: String?
  /// Where the node allows idle work, and until when: a node that is away cannot say that power has become dear.
  private var idle: (gpus: Set<String>, until: Int64) = ([], 0)

  /// How long the container that ended by itself waits before it starts again: doubled each time, in milliseconds.
  static let firstWait: Int64 = 500
  static let longestWait: Int64 = 60_000
  /// How long a GPU may be missing before its lease fails: a driver that is loaded anew brings it back. In milliseconds.
  static let patience: Int64 = 300_000

  /// How often a start is tried again. A lease that has run has more to lose, and waits some five minutes.
  static let firstTries = 2
  static let laterTries = 11

  /// A worker that knows nothing yet.
  public init() {}

  /// Handles one event and appends the effects.
  public mutating func handle(_ event: WorkerEvent, now: Int64, into effects: inout [WorkerEffect]) {
    switch event {
    case .kept(let held):
      for held in held {
        let isOver = held.fetchEndMs != nil
        let phase: Phase = isOver ? .wiping(reason: "it is over", failed: false) : .starting(notBefore: nil)
        leases[held.id] = Entry(held: held, phase: phase, tries: Self.laterTries)
        effects.append(isOver ? .close(held.id) : .start(held))
      }
      stopOverdue(now: now, into: &effects)
    case .gpus(let gpus): update(gpus, now: now, into: &effects)
    case .drained(let reason): drain(for: reason.map { "the machine is drained: \($0)" }, now: now, into: &effects)
    case .nodeConnected: if isMachineKnown { effects.append(.report(machineReport)) }
    case .command(let command):
      switch command {
      case .prepare(let lease): prepare(lease, now: now, into: &effects)
      case .stop(let id): stop(id, now: now, into: &effects)
      case .allowIdleWork(let gpus): idle = (Set(gpus), now + 30_000)
      case .prefetch, .unknown: break
      }
    case .started(let held): started(held, now: now, into: &effects)
    case .startFailed(let held, let reason): startFailed(held, reason: reason, now: now, into: &effects)
    case .noRoom(let held): makeRoom(for: held, now: now, into: &effects)
    case .exited(let id): exited(id, now: now)
    case .wiped(let id): wiped(id, into: &effects)
    case .timer:
      stopOverdue(now: now, into: &effects)
      stopIncomplete(now: now, into: &effects)
      for (id, entry) in leases.sorted(by: { $0.key < $1.key }) {
        guard case .starting(let time?) = entry.phase, time <= now else { continue }
        leases[id]?.phase = .starting(notBefore: nil)
        effects.append(.start(entry.held))
      }
    }
  }

  /// The leases that are not over and have all their GPUs, in any order.
  var delivered: [Entry] { leases.values.filter { !$0.isOver && $0.incompleteSince == nil } }

  /// The folder of a lease.
  private func folder(of lease: String) -> String? { entry(of: lease)?.held.id }

  /// What the machine has of a lease.
  func entry(of lease: String) -> Entry? { leases.values.first { $0.lease == lease } }

  // MARK: GPUs

  /// The GPUs that leases hold.
  var taken: Set<String> { Set(leases.values.flatMap { $0.held.gpus.map(\.id) }) }

  /// The GPUs on which idle work is to run.
  func idleGPUs(now: Int64) -> Set<String> { drain == nil && now < idle.until ? idle.gpus.subtracting(taken) : [] }

  private var machineReport: WorkerMessage {
    let running = leases.values.filter { $0.phase == .running }.map { ($0.lease, $0.held.gpus.map(\.id)) }
    return .machine(MachineReport(gpus: drain == nil ? machine : [], running: Dictionary(running) { $1 }))
  }

  private mutating func update(_ gpus: [LeasedGPUDocument], now: Int64, into effects: inout [WorkerEffect]) {
    guard !isMachineKnown || gpus != machine else { return }
    (machine, isMachineKnown) = (gpus, true)
    effects.append(.report(machineReport))
    for (id, entry) in leases {
      let isComplete = missing(of: entry).isEmpty
      leases[id]?.incompleteSince = isComplete ? nil : entry.incompleteSince ?? now
    }
  }

  private mutating func drain(for reason: String?, now: Int64, into effects: inout [WorkerEffect]) {
    guard reason != drain else { return }
    drain = reason
    if isMachineKnown { effects.append(.report(machineReport)) }
    guard let reason else { return }
    for (id, entry) in leases.sorted(by: { $0.key < $1.key }) where !entry.isOver {
      end(id, reason: reason, failed: true, now: now, into: &effects)
    }
  }

  /// The GPUs of a lease that the machine does not have any more.
  private func missing(of entry: Entry) -> [String] {
    entry.held.gpus.map(\.id).filter { id in !machine.contains { $0.id == id } }
  }

  private mutating func stopIncomplete(now: Int64, into effects: inout [WorkerEffect]) {
    for (id, entry) in leases.sorted(by: { $0.key < $1.key }) {
      guard let since = entry.incompleteSince, now - since >= Self.patience, !entry.isOver else { continue }
      let reason = "the machine has lost \(missing(of: entry).joined(separator: " and "))"
      end(id, reason: reason, failed: true, now: now, into: &effects)
    }
  }

  // MARK: Commands

  private mutating func prepare(_ lease: WorkerLease, now: Int64, into effects: inout [WorkerEffect]) {
    func answer(_ outcome: LeaseOutcome) {
      effects.append(.report(.lease(lease.lease, outcome)))
    }
    do throws(LeaseProblem) { try lease.check(now: now) } catch { return answer(.failed(reason: error.description)) }
    if let drain { return answer(.failed(reason: drain)) }
    let known = entry(of: lease.lease) ?? lease.after.flatMap(entry)
    if let known, known.phase != .closed {
      if known.isOver { return answer(.busy(reason: "what ran before is being wiped")) }
      if known.lease == lease.lease { return change(known, to: lease, into: &effects) }
      guard known.held.gpus.count == lease.gpus else {
        return answer(.failed(reason: "the lease before it has other GPUs"))
      }
      if known.held.next != lease { keep(lease, after: known.held.id, into: &effects) }
      return
    }
    guard isMachineKnown else { return answer(.busy(reason: "the worker is still looking for the machine's GPUs")) }
    let suitable = machine.filter { lease.among.contains($0.id) }
    guard suitable.count >= lease.gpus else {
      return answer(.failed(reason: "the machine has \(suitable.count) of the GPUs, and the lease needs \(lease.gpus)"))
    }
    let taken = taken
    let free = suitable.filter { !taken.contains($0.id) }
    guard free.count >= lease.gpus else {
      return answer(.busy(reason: "\(free.count) of the GPUs are free, and the lease needs \(lease.gpus)"))
    }
    var held = HeldLease(lease: lease, gpus: Array(free.prefix(Int(lease.gpus))))
    held.folder = known?.held.id
    leases[held.id] = Entry(held: held, phase: .starting(notBefore: nil))
    effects += [.keep(held), .start(held)]
  }

  /// A known lease keeps its GPUs, whatever else the node says of it.
  private mutating func change(_ entry: Entry, to lease: WorkerLease, into effects: inout [WorkerEffect]) {
    var held = entry.held
    held.lease = lease
    let hasNewSetup = entry.held.lease.setup != lease.setup || entry.held.lease.isPaused != lease.isPaused
    switch entry.phase {
    case .wiping, .closed: preconditionFailure("a lease that is over is changed")
    case .running where !hasNewSetup: effects.append(.report(prepared(held)))
    case .starting where !hasNewSetup: break
    case .running, .starting:
      leases[held.id]?.phase = .starting(notBefore: nil)
      leases[held.id]?.exits = 0
    }
    guard held != entry.held else { return }
    leases[held.id]?.held = held
    effects.append(.keep(held))
    if hasNewSetup { effects.append(.start(held)) }
  }

  private mutating func stop(_ lease: String, now: Int64, into effects: inout [WorkerEffect]) {
    guard let id = folder(of: lease), let entry = leases[id] else {
      let former = leases.first { $0.value.held.next?.lease == lease }?.key
      if let former { keep(nil, after: former, into: &effects) }
      return effects.append(.report(.lease(lease, .stopped(reason: nil))))
    }
    switch entry.phase {
    // The node has changed its mind about a failure; it hears of the end when there is nothing left.
    case .wiping(let reason, _): leases[id]?.phase = .wiping(reason: reason, failed: false)
    case .closed: effects.append(.report(.lease(lease, .stopped(reason: nil))))
    case .starting, .running:
      // What is ended early must not run on until the next lease begins.
      if entry.held.next != nil, now >= entry.held.lease.endMs { return goOn(id, into: &effects) }
      end(id, reason: "the node has stopped it", failed: false, now: now, into: &effects)
    }
  }

  // MARK: Leases that go on

  private mutating func keep(_ next: WorkerLease?, after id: String, into effects: inout [WorkerEffect]) {
    guard var held = leases[id]?.held else { return }
    held.next = next
    leases[id]?.held = held
    effects.append(.keep(held))
  }

  /// Ends a lease whose machine goes on in the next one.
  private mutating func goOn(_ id: String, into effects: inout [WorkerEffect]) {
    guard let entry = leases[id], let next = entry.held.next else { return }
    effects.append(.report(.lease(entry.lease, .stopped(reason: "it continues in the next lease"))))
    leases[id]?.held.folder = id
    leases[id]?.held.next = nil
    // From here on it is the next lease, with the setup of the former one until that is changed.
    leases[id]?.held.lease = next
    leases[id]?.held.lease.setup = entry.held.lease.setup
    leases[id]?.held.lease.isPaused = entry.held.lease.isPaused
    guard let entry = leases[id] else { return }
    if next.setup == entry.held.lease.setup { effects.append(.keep(entry.held)) }
    change(entry, to: next, into: &effects)
  }

  // MARK: Course of a lease

  private func prepared(_ held: HeldLease) -> WorkerMessage {
    .lease(held.lease.lease, .prepared(held.gpus))
  }

  private mutating func started(_ held: HeldLease, now: Int64, into effects: inout [WorkerEffect]) {
    guard let entry = leases[held.id], entry.isStarting, entry.held.lease.setup == held.lease.setup else { return }
    leases[held.id]?.phase = .running
    leases[held.id]?.runsSince = now
    leases[held.id]?.tries = Self.laterTries
    effects.append(.report(prepared(entry.held)))
  }

  private mutating func startFailed(_ held: HeldLease, reason: String, now: Int64, into effects: inout [WorkerEffect]) {
    // What was started with an older setup says nothing about the one that is wanted now.
    guard let entry = leases[held.id], entry.isStarting, entry.held.lease.setup == held.lease.setup else { return }
    guard entry.tries > 0 else { return end(held.id, reason: reason, failed: true, now: now, into: &effects) }
    leases[held.id]?.tries -= 1
    startLater(held.id, exits: entry.exits, now: now)
  }

  /// Who has paid for a disk comes before those who have not fetched their files. The oldest go first.
  private mutating func makeRoom(for held: HeldLease, now: Int64, into effects: inout [WorkerEffect]) {
    guard leases[held.id]?.isStarting == true else { return }
    let over = leases.values.filter(\.isOver)
    guard let oldest = over.map({ ($0.held.fetchEndMs ?? 0, $0.held.id) }).min(by: <) else {
      return startFailed(held, reason: "the machine has no room for the lease's disk", now: now, into: &effects)
    }
    if over.allSatisfy({ $0.phase == .closed }) { discard(oldest.1, into: &effects) }
    startLater(held.id, exits: 0, now: now)
  }

  /// A renter may end the container from inside, and the kernel does when its memory is used up: it starts again.
  private mutating func exited(_ id: String, now: Int64) {
    guard let entry = leases[id], entry.phase == .running else { return }
    startLater(id, exits: now - entry.runsSince > Self.longestWait ? 0 : entry.exits, now: now)
  }

  private mutating func startLater(_ id: String, exits: Int, now: Int64) {
    leases[id]?.exits = exits + 1
    leases[id]?.phase = .starting(notBefore: now + min(Self.firstWait << Int64(min(exits, 16)), Self.longestWait))
  }

  // MARK: The end

  private mutating func stopOverdue(now: Int64, into effects: inout [WorkerEffect]) {
    for (id, entry) in leases.sorted(by: { $0.key < $1.key }) {
      if entry.phase == .closed, entry.held.fetchEndMs ?? 0 <= now { discard(id, into: &effects) }
      guard entry.held.lease.endMs <= now, !entry.isOver else { continue }
      if let next = entry.held.next, next.endMs > now {
        goOn(id, into: &effects)
        continue
      }
      end(id, reason: "its time is over", failed: false, now: now, into: &effects)
    }
  }

  private mutating func end(_ id: String, reason: String, failed: Bool, now: Int64, into effects: inout [WorkerEffect])
  {
    leases[id]?.phase = .wiping(reason: reason, failed: failed)
    guard var held = leases[id]?.held, let span = held.lease.fetchMs else { return effects.append(.wipe(id)) }
    held.fetchEndMs = min(now, held.lease.endMs) + min(span, .max / 2)
    leases[id]?.held = held
    effects += [.keep(held), .close(id)]
  }

  private mutating func discard(_ id: String, into effects: inout [WorkerEffect]) {
    leases[id]?.held.fetchEndMs = nil
    leases[id]?.phase = .wiping(reason: "its /workspace is wiped", failed: false)
    effects.append(.wipe(id))
  }

  private mutating func wiped(_ id: String, into effects: inout [WorkerEffect]) {
    guard var entry = leases[id], case .wiping(let reason, let failed) = entry.phase else { return }
    effects.append(.report(.lease(entry.lease, failed ? .failed(reason: reason) : .stopped(reason: reason))))
    // The node asks for it again, and it gets GPUs of its own.
    if let next = entry.held.next { effects.append(.report(.lease(next.lease, .stopped(reason: nil)))) }
    (entry.phase, entry.held.gpus, entry.held.next) = (.closed, [], nil)
    leases[id] = entry.held.fetchEndMs == nil ? nil : entry
    if entry.held.fetchEndMs != nil { effects.append(.keep(entry.held)) }
  }
}

extension WorkerCore.Entry {
  /// The id of the lease that has the machine now.
  var lease: String { held.lease.lease }
  var isStarting: Bool {
    if case .starting = phase { true } else { false }
  }
  var isOver: Bool { !isStarting && phase != .running }
}
