import Leases
import Market
import NodeCrypto
import WorkerCore
import WorkerProtocol

/// The real worker core with virtual containers. It records what each lease could really compute.
final class Machine {
  /// What the owner and the hardware decide.
  struct Condition {
    var wishes = OwnerWishes()
    var lostGPUs: Set<String> = []
    /// Whether containers fail to start.
    var isBroken = false
  }

  let gpus: [LeasedGPUDocument]
  private(set) var condition = Condition()
  /// When the condition last changed, or the worker stopped or started.
  private(set) var changedAt: Timestamp
  /// The times in which the worker was down.
  private(set) var outages: [Period] = []
  /// The times in which a GPU was missing.
  private(set) var degradedTimes: [Period] = []
  private unowned let owner: Owner
  /// Nil while the worker is down.
  private var core: WorkerCore?
  private var life = 0
  /// After a failure it takes a free GPU to show that the machine works again.
  private var awaitsTrial = false
  private var meters = LeaseMeters()
  private var records: [WorkerLeaseID: HeldLease] = [:]
  private var containers: [WorkerLeaseID: HeldLease] = [:]
  /// By the worker's id, and that id for each lease.
  private var contents: [WorkerLeaseID: ModelContainer] = [:]
  private var workerIDs: [TradeID: WorkerLeaseID] = [:]
  private var computedUntil = Timestamp.zero
  private var accountedUntil = Timestamp.zero

  init(gpus count: Int, of owner: Owner) {
    self.owner = owner
    gpus = (0..<count).map { LeasedGPUDocument(id: "GPU-\($0)", name: "NVIDIA H100 80GB HBM3", memoryMib: 81_559) }
    changedAt = owner.world.time
    start()
  }

  private var world: World { owner.world }
  var isRunning: Bool { core != nil }

  /// How many GPUs could be leased now.
  var workingGPUs: Int64 {
    isRunning && !condition.isBroken && !awaitsTrial && condition.wishes.drainReason == nil
      ? Int64(gpus.count - condition.lostGPUs.count) : 0
  }

  /// The slots that planned maintenance touches.
  var maintenance: [Period] {
    condition.wishes.maintenance.map { Period(since: $0.startMs, until: $0.endMs) }
  }

  /// The GPUs that a lease's container finds; nil if it cannot be reached.
  func visibleGPUs(of trade: TradeID) -> [LeasedGPUDocument]? {
    let id = WorkerLeaseID(trade)
    guard isRunning, let held = containers.values.first(where: { $0.lease.lease == id }) else { return nil }
    return held.gpus.filter { !condition.lostGPUs.contains($0.id) }
  }

  func container(of trade: TradeID) -> ModelContainer? {
    runTasks()
    return workerIDs[trade].flatMap { contents[$0] }
  }

  func change(_ body: (inout Condition) -> Void) {
    account()
    let wasWhole = condition.lostGPUs.isEmpty
    body(&condition)
    if wasWhole, !condition.lostGPUs.isEmpty { degradedTimes.append(Period(since: world.time, until: .maximum)) }
    if !wasWhole, condition.lostGPUs.isEmpty { degradedTimes[degradedTimes.count - 1].until = world.time }
    changedAt = world.time
    handle(.owner(condition.wishes))
    let present = gpus.filter { !condition.lostGPUs.contains($0.id) }.map { ObservedGPU(document: $0) }
    handle(.gpus(GPUObservation(gpus: present, driver: nil, startedMs: world.time)))
  }

  // MARK: The process

  func start() {
    guard core == nil else { return }
    core = WorkerCore()
    if !outages.isEmpty { outages[outages.count - 1].until = world.time }
    meters.stop(except: Set(containers.values.map(\.lease.lease)))
    handle(.kept(records.sorted { $0.key < $1.key }.map(\.value)))
    change { _ in }
    after(1000) { self.owner.node?.leases.connectWorker() }
    tick()
  }

  func stop(losingPower: Bool) {
    guard isRunning else { return }
    handle(.timer)
    core = nil
    outages.append(Period(since: world.time, until: .maximum))
    life += 1
    changedAt = world.time
    if losingPower {
      containers = [:]
      for content in contents.values { content.stop() }
    }
    owner.node?.leases.loseWorker()
  }

  func loseDisk() {
    stop(losingPower: true)
    account()
    containers = [:]
    records = [:]
    contents = [:]
    meters = LeaseMeters()
  }

  /// A real worker ticks every second. Leases begin and end on whole minutes, so those are the ticks that matter.
  private func tick() {
    after(.minute - world.time.sinceEpoch % .minute) { [self] in
      handle(.timer)
      tick()
    }
  }

  private func after(_ milliseconds: TimeSpan, _ act: @escaping () -> Void) {
    world.after(milliseconds) { [self, life] in if self.life == life { act() } }
  }

  // MARK: Events and effects

  func handle(_ event: WorkerEvent) {
    account()
    var effects: [WorkerEffect] = []
    core?.handle(event, now: world.time, into: &effects)
    guard let delivered = core?.delivered else { return }
    let (changed, hasSwitched) = meters.advance(delivered, samples: [:], now: world.time)
    switch event {
    case .nodeConnected: report(meters.meters)
    case .timer: report(changed)
    default: if hasSwitched { report(changed) }
    }
    for effect in effects { carryOut(effect) }
  }

  private func report(_ meters: [WorkerLeaseID: LeaseMeter]) {
    owner.node?.leases.receive(.meters(MeterReport(meters: meters, machine: "", uses: nil)))
  }

  private func carryOut(_ effect: WorkerEffect) {
    switch effect {
    case .report(let message): owner.node?.leases.receive(message)
    case .keep(let held):
      if let former = records[held.id], former.fetchEndMs != nil, former.lease.lease != held.lease.lease,
        held.lease.after == nil
      {
        handOverDisk(from: former, to: held)
      }
      records[held.id] = held
      if let trade = held.lease.lease.trade { workerIDs[trade] = held.id }
      handOverContainer(to: held)
    case .start(let held): after(300) { self.startContainer(held) }
    case .wipe(let id):
      records[id] = nil
      contents[id] = nil
      removeContainer(id)
    case .close(let id), .reduce(let id, _): removeContainer(id)
    case .check(let scope): after(500) { self.check(scope) }
    case .announce(.interrupted, let id): contents[id]?.warn(at: world.time)
    case .announce(.draining, _), .answerOwner: break
    }
  }

  private func deal(of held: HeldLease) -> Deal? { held.lease.lease.trade.flatMap(world.deal) }
  private func isOver(_ held: HeldLease) -> Bool { deal(of: held).map { owner.openLease($0) == nil } == true }

  /// An extension takes over a running container. If that happens late, it also gets the time since its start.
  private func handOverContainer(to held: HeldLease) {
    guard let running = containers[held.id], running.lease.lease != held.lease.lease else { return }
    containers[held.id]?.lease.lease = held.lease.lease
    guard let former = deal(of: running), let next = deal(of: held) else { return }
    next.computed = next.computed.union(former.computed.part(from: next.terms.start))
    former.computed = former.computed.part(to: next.terms.start)
  }

  /// Only the same workspace may get a disk, and only once the rental before is over.
  private func handOverDisk(from former: HeldLease, to held: HeldLease) {
    let isSameWorkspace =
      deal(of: former)?.renter === deal(of: held)?.renter && held.lease.setup.diskKey != nil
      && former.lease.setup.diskKey == held.lease.setup.diskKey
    world.require(
      isSameWorkspace && isOver(former), .ownDisk,
      "lease \(held.lease.lease.short(10)) gets the disk of \(former.lease.lease.short(10))")
    world.count(.keptDiskResumed)
    contents[held.id]?.isKept = true
    workerIDs = workerIDs.filter { $0.value != held.id }
  }

  /// Now and then, a new disk needs the room of one that a workspace has left.
  private func shortage(for held: HeldLease) -> DiskShortage? {
    let left = records.values.filter { record in
      record.fetchEndMs != nil && record.lease.setup.diskKey != nil && owner.node != nil && isOver(record)
    }
    guard contents[held.id] == nil, let victim = left.map(\.id).min(), world.happens(oneIn: 8) else { return nil }
    world.count(.keptDiskEvicted)
    return DiskShortage(missingBytes: 1, holdings: [victim: DiskShortage.Holding(bytes: 1, isReduced: true)])
  }

  private func startContainer(_ held: HeldLease) {
    if let shortage = shortage(for: held) {
      after(2000) { self.handle(.timer) }
      return handle(.startFailed(held, .noDiskSpace(shortage)))
    }
    guard !condition.isBroken || containers[held.id] != nil else {
      awaitsTrial = true
      after(2000) { self.handle(.timer) }
      return handle(.startFailed(held, .other("the engine fails")))
    }
    account()
    let isResumed = containers[held.id]?.lease.isPaused == true && !held.lease.isPaused
    if isResumed { deal(of: held)?.resumptions += 1 }
    containers[held.id] = held
    contents[held.id] = contents[held.id] ?? ModelContainer()
    contents[held.id]?.start(command: held.lease.setup.command, isPaused: held.lease.isPaused)
    if held.lease.isPaused { world.count(.pause) }
    world.log(
      "  \(owner) \(held.lease.isPaused ? "pauses" : "runs") lease \(held.lease.lease.short(12)) on \(held.gpus.count) GPUs"
    )
    handle(.started(held))
  }

  private func removeContainer(_ id: WorkerLeaseID) {
    after(300) { [self] in
      account()
      contents[id]?.stop()
      if let held = containers.removeValue(forKey: id) {
        world.log("  \(owner) removes lease \(held.lease.lease.short(12))")
      }
      handle(.containerRemoved(id))
      handle(.wiped(id))
    }
  }

  private func check(_ scope: CheckScope) {
    var result = MachineCheckResult(findings: [], fingerprint: "")
    if case .trial(let gpus) = scope {
      result.triedGPUs = gpus
      if awaitsTrial { changedAt = world.time }
      if condition.isBroken || !gpus.isEmpty { awaitsTrial = condition.isBroken }
      if condition.isBroken { result.findings = [CheckFinding("engine", .failed, "it starts no container")] }
    }
    handle(.checked(result))
  }

  private func runTasks() {
    let since = exchange(&computedUntil, with: world.time)
    for content in contents.values where content.isRunning && !content.isPaused {
      content.compute(from: since, to: world.time)
    }
  }

  /// Credits the leases with the time since the last change.
  private func account() {
    runTasks()
    let since = exchange(&accountedUntil, with: world.time)
    for held in containers.values where since < world.time && !held.lease.isPaused {
      let working = held.gpus.count { !condition.lostGPUs.contains($0.id) }
      let block = GPUBlock(gpus: Int64(working), start: since, end: world.time)
      deal(of: held)?.computed.append(block)
    }
  }
}
