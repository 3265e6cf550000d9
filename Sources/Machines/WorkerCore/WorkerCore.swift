import Market
import WorkerProtocol

/// Decides which lease gets which GPUs, and what is started, stopped, wiped and checked. Events go in with the time in
/// milliseconds since 1970, and effects come out.
///
/// | from | event | to |
/// |---|---|---|
/// | nothing | `prepare`, with enough free GPUs; a lease kept from before a restart | starting |
/// | starting | started with the setup that is wanted | running |
/// | starting | start failed several times; another program uses its GPU | wiping |
/// | running | `prepare` with another setup or a pause; its container has ended | starting |
/// | starting, running | `stop`; its time is over; a GPU is missing for too long; the machine is drained; aborted | wiping |
/// | wiping | wiped | closed, or nothing if `/workspace` is not to be fetched |
/// | closed | `prepare` of the same lease, of one after it, or of one that resumes it | starting |
/// | closed | the time to fetch is over; a lease needs the room | wiping |
///
/// A lease holds its GPUs until its container is gone. One that has a successor is not wiped: the successor takes it over.
package struct WorkerCore: Sendable {
  package enum Phase: Equatable {
    /// Its container is being started, or waits until the given time for the next attempt.
    case starting(notBefore: Timestamp?)
    case running
    /// It is over. The node gets this outcome when it is wiped.
    case wiping(LeaseOutcome)
    /// Only `/workspace` is left.
    case closed
  }

  package struct Entry {
    package var held: HeldLease
    package var phase: Phase
    /// Whether the renter may have something in it to lose.
    package var hasRun = false
    /// How often its container has ended by itself in a row.
    var exits = 0
    var runsSince: Timestamp = 0
    var failedStarts = 0
    /// Since when one of its GPUs is missing; nil while all are there.
    var incompleteSince: Timestamp?
    /// When and how it ends, once it has had its ``DrainNotice``.
    var drain: (endMs: Timestamp, outcome: LeaseOutcome)?
  }

  /// How long a container waits before it starts again, in milliseconds. The wait doubles each time.
  static let firstWait: TimeSpan = 500
  static let longestWait: TimeSpan = 60_000
  /// How long a GPU may be missing before its lease fails. Reloading the driver can bring it back.
  package static let timeout: TimeSpan = 300_000
  /// How often a start is tried again. A lease that has run has more to lose, and waits some five minutes.
  static let firstTries = 2
  static let laterTries = 11
  /// How long the node's permission for idle work lasts. A node that is away cannot say that power has become expensive.
  private static let idlePermission: TimeSpan = 30_000
  private static let maximumPrefetchImages = 16

  /// By the names of their folders.
  package var leases: [WorkerLeaseID: Entry] = [:]
  package var machine = MachineState()
  private(set) var idleAllowed: Set<String> = []
  private(set) var idleUntilMs: Timestamp = 0
  package private(set) var prefetchImages: [String] = []
  /// What the machine can sell, as of the last event.
  package private(set) var status = MachineStatus(.testing)
  var lastReport: MachineReport?

  package init() {}

  /// Handles one event and appends the effects.
  package mutating func handle(_ event: WorkerEvent, now: Timestamp, into effects: inout [WorkerEffect]) {
    machine.noteHeld(taken, now: now)
    switch event {
    case .kept(let leases): takeUp(leases, now: now, into: &effects)
    case .unreadable(let folders): machine.unreadable = folders
    case .gpus(let observation): observe(observation, now: now)
    case .gpusUnknown: machine.assumePresent(sortedLeases.flatMap(\.held.gpus))
    case .owner(let wishes): follow(wishes, now: now, into: &effects)
    case .trialRequested: machine.health.requestTrial()
    case .internetProbed(let warning): machine.noteInternet(warning: warning)
    case .checked(let result):
      machine.noteMeasured(result)
      if machine.health.finish(result, now: now) { effects.append(.answerOwner(result.findings)) }
    case .nodeConnected: lastReport = nil
    case .command(let command): obey(command, now: now, into: &effects)
    case .started(let held): started(held, now: now, into: &effects)
    case .startFailed(let held, let failure): startFailed(held, failure, now: now, into: &effects)
    case .exited(let id): exited(id, now: now)
    case .aborted(let id, let outcome):
      if leases[id]?.isOver == false { end(id, as: outcome, now: now, into: &effects) }
    case .containerRemoved(let id): releaseGPUs(of: id)
    case .wiped(let id): wiped(id, into: &effects)
    case .erasureRequested(let id): if leases[id]?.phase == .closed { discard(id, into: &effects) }
    case .timer:
      stopOverdue(now: now, into: &effects)
      stopIncomplete(now: now, into: &effects)
      stopDrained(now: now, into: &effects)
      startWaiting(now: now, into: &effects)
    }
    startDueCheck(now: now, into: &effects)
    status = machine.status(held: taken, now: now)
    reportChanges(into: &effects)
  }

  /// The leases whose time is billed, in any order. Only their meters run, so a node that has forgotten a pause or a
  /// notice cannot bill it.
  package var delivered: [Entry] {
    leases.values.filter { entry in
      let isFree = entry.held.lease.isPaused || entry.held.lease.isInterrupted
      return !entry.isOver && entry.incompleteSince == nil && !isFree
    }
  }

  package var sortedLeases: [Entry] { sortedLeases { _ in true } }

  /// A cluster's timer asks this of every machine each second, and nearly always finds nothing to sort.
  func sortedLeases(where isIncluded: (Entry) -> Bool) -> [Entry] {
    leases.values.filter(isIncluded).sorted { $0.held.id < $1.held.id }
  }

  /// What the machine has of a lease.
  package func entry(of lease: WorkerLeaseID) -> Entry? { leases.values.first { $0.lease == lease } }

  private mutating func takeUp(_ kept: [HeldLease], now: Timestamp, into effects: inout [WorkerEffect]) {
    for held in kept {
      let isOver = held.fetchEndMs != nil
      let phase: Phase = isOver ? .wiping(.stopped(reason: "it is over")) : .starting(notBefore: nil)
      leases[held.id] = Entry(held: held, phase: phase, hasRun: true)
      effects.append(isOver ? .close(held.id) : .start(held))
    }
    stopOverdue(now: now, into: &effects)
  }

  private mutating func follow(_ wishes: OwnerWishes, now: Timestamp, into effects: inout [WorkerEffect]) {
    machine.wishes = wishes
    guard let refusal = drainRefusal else { return }
    for entry in sortedLeases where !entry.isOver { drain(entry, as: refusal, now: now, into: &effects) }
  }

  private var drainRefusal: LeaseOutcome? {
    machine.wishes.drainReason.map { .failed(reason: "the machine is drained: \($0)") }
  }

  // MARK: Commands

  private mutating func obey(_ command: WorkerCommand, now: Timestamp, into effects: inout [WorkerEffect]) {
    switch command {
    case .prepare(let lease):
      guard let refusal = prepare(lease, now: now, into: &effects) else { return }
      effects.append(.report(.lease(lease.lease, refusal)))
    case .stop(let lease): stop(lease, now: now, into: &effects)
    case .interrupt(let lease, let endMs):
      guard let entry = entry(of: lease), !entry.isOver else { return }
      var interrupted = entry.held.lease
      interrupted.interrupt(atMs: endMs)
      change(entry, to: interrupted, into: &effects)
    case .allowIdleWork(let gpus):
      idleAllowed = Set(gpus)
      idleUntilMs = now + Self.idlePermission
    case .prefetch(let images):
      let valid = images.filter { (try? LeaseSetupDocument(image: $0).check()) != nil }
      prefetchImages = Array(valid.prefix(Self.maximumPrefetchImages))
    case .measure: machine.health.requestMeasurement()
    case .router, .unknown: break
    }
  }

  /// - Returns: why the lease does not start; nil when it is accepted.
  private mutating func prepare(_ lease: WorkerLease, now: Timestamp, into effects: inout [WorkerEffect])
    -> LeaseOutcome?
  {
    do throws(LeaseProblem) {
      try lease.check(now: now)
    } catch {
      if case .setup = error { return .unrunnable(reason: error.description) }
      return .failed(reason: error.description)
    }
    if let drainRefusal { return drainRefusal }
    let known = entry(of: lease.lease) ?? lease.after.flatMap(entry)
    guard let known else { return placeNew(lease, now: now, into: &effects) }
    guard known.phase != .closed else { return place(lease, inFolder: known.held.id, now: now, into: &effects) }
    if known.isOver { return .busy(reason: "what ran before is being wiped") }
    if known.lease == lease.lease {
      change(known, to: lease, into: &effects)
      return nil
    }
    guard known.held.gpus.count == lease.gpus else { return .failed(reason: "the lease before it has other GPUs") }
    if known.held.next != lease { keep(lease, after: known.held.id, into: &effects) }
    return nil
  }

  /// Starts a lease on a kept disk if there is a suitable one, and otherwise on a new one.
  private mutating func placeNew(_ lease: WorkerLease, now: Timestamp, into effects: inout [WorkerEffect])
    -> LeaseOutcome?
  {
    let kept = (lease.resumes ?? []).compactMap(entry).first {
      $0.held.fetchEndMs != nil && $0.held.hasRoom(for: lease)
    }
    if let kept, kept.phase != .closed { return .busy(reason: "its earlier disk is being closed") }
    return place(lease, inFolder: kept?.held.id, now: now, into: &effects)
  }

  /// Chooses GPUs for a lease that has none, and starts it.
  private mutating func place(
    _ lease: WorkerLease, inFolder folder: WorkerLeaseID?, now: Timestamp, into effects: inout [WorkerEffect]
  ) -> LeaseOutcome? {
    guard let gpus = machine.gpus else { return .busy(reason: "the worker is still looking for the machine's GPUs") }
    let suitable = gpus.filter { lease.among.contains($0.id) }
    guard suitable.count >= lease.gpus else {
      return .failed(reason: "the machine has \(suitable.count) of the GPUs, and the lease needs \(lease.gpus)")
    }
    let taken = taken
    let id = folder ?? lease.lease
    let free = suitable.filter { !taken.contains($0.id) && machine.obstacle(to: $0, for: id) == nil }
    guard free.count >= lease.gpus else {
      return .busy(reason: "\(free.count) of the GPUs are free, and the lease needs \(lease.gpus)")
    }
    var held = HeldLease(lease: lease, gpus: GPUPlacement.choose(Int(lease.gpus), from: free).map(\.document))
    held.folder = folder
    held.promisedDiskBytes = leases[id]?.held.promisedDiskBytes ?? lease.minimumDiskBytes
    // The node has just supplied what the unreadable record said.
    let wasUnreadable = machine.unreadable.contains { $0.id == id }
    machine.unreadable.removeAll { $0.id == id }
    if lease.hasFiles, folder == nil, !wasUnreadable { held.filesLostMs = now }
    leases[id] = Entry(held: held, phase: .starting(notBefore: nil), hasRun: wasUnreadable)
    effects += [.keep(held), .start(held)]
    return nil
  }

  /// A known lease keeps its GPUs, whatever else the node says of it.
  private mutating func change(_ entry: Entry, to lease: WorkerLease, into effects: inout [WorkerEffect]) {
    var held = entry.held
    held.lease = lease
    let needsStart = !entry.held.runsLike(held)
    switch entry.phase {
    case .wiping, .closed: preconditionFailure("a lease that is over is changed")
    case .running where !needsStart:
      effects.append(.report(.lease(lease.lease, .prepared(held.gpus))))
      if lease.isInterrupted { effects.append(.announce(.interrupted, to: held.id)) }
    case .starting where !needsStart: break
    case .running, .starting:
      leases[held.id]?.phase = .starting(notBefore: nil)
      leases[held.id]?.exits = 0
    }
    guard held != entry.held else { return }
    leases[held.id]?.held = held
    effects.append(.keep(held))
    if needsStart { effects.append(.start(held)) }
  }

  private mutating func stop(_ lease: WorkerLeaseID, now: Timestamp, into effects: inout [WorkerEffect]) {
    guard let entry = entry(of: lease) else {
      let former = leases.first { $0.value.held.next?.lease == lease }?.key
      if let former { keep(nil, after: former, into: &effects) }
      return effects.append(.report(.lease(lease, .stopped(reason: nil))))
    }
    let id = entry.held.id
    switch entry.phase {
    // The node no longer counts it as a failure. It hears of the end when nothing is left.
    case .wiping(.failed(let reason)), .wiping(.unrunnable(let reason)), .wiping(.busy(let reason)):
      leases[id]?.phase = .wiping(.stopped(reason: reason))
    case .wiping: break
    case .closed: effects.append(.report(.lease(lease, .stopped(reason: nil))))
    case .starting, .running:
      // A lease that is ended early must not keep running until its successor begins.
      if entry.held.next != nil, now >= entry.held.lease.endMs { return handOver(id, into: &effects) }
      end(id, as: .stopped(reason: "the node has stopped it"), now: now, into: &effects)
    }
  }

  // MARK: Successors

  private mutating func keep(_ next: WorkerLease?, after id: WorkerLeaseID, into effects: inout [WorkerEffect]) {
    guard var held = leases[id]?.held else { return }
    held.next = next
    leases[id]?.held = held
    effects.append(.keep(held))
  }

  /// Ends a lease and gives its container to its successor.
  mutating func handOver(_ id: WorkerLeaseID, into effects: inout [WorkerEffect]) {
    guard var entry = leases[id], let next = entry.held.next else { return }
    effects.append(.report(.lease(entry.lease, .stopped(reason: "it continues in the next lease"))))
    // The entry describes the container as it runs, so that `change` sees what differs.
    let former = entry.held.lease
    entry.held.folder = id
    entry.held.next = nil
    entry.held.lease = next
    entry.held.lease.setup = former.setup
    entry.held.lease.isPaused = former.isPaused
    leases[id] = entry
    if next.setup == former.setup { effects.append(.keep(entry.held)) }
    change(entry, to: next, into: &effects)
  }
}

extension WorkerCore.Entry {
  /// The id of the lease that has the container now.
  package var lease: WorkerLeaseID { held.lease.lease }
  package var isStarting: Bool {
    if case .starting = phase { true } else { false }
  }
  package var isOver: Bool { !isStarting && phase != .running }
}
