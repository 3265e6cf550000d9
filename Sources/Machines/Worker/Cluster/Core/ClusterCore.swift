import Market
import WorkerCore
import WorkerProtocol

/// What happens to the worker of a cluster.
enum ClusterEvent: Sendable {
  /// The cluster says this about a machine, or with nil that it is gone. The owner's own pods have `foreignGPUs` of it.
  case machine(MachineName, MachineFacts?, foreignGPUs: Int = 0)
  /// A machine has shown that it runs.
  ///
  /// - Parameter silenceMs: after how long without such a sign it counts as having been away.
  case signOfLife(MachineName, silenceMs: TimeSpan = 40_000)
  /// What the drivers in a lease's container report, by the ids of its GPUs.
  case sampled(MachineName, [String: GPUSample])
  /// What the owner's files say, for the cluster or for one machine.
  case owner(OwnerWishes, MachineName?)
  /// The owner wants a trial on each machine.
  case trialsRequested
  /// The trial that ``ClusterEffect/trial(_:_:gpus:)`` started has ended.
  case tried(MachineName, [CheckFinding], gpus: [String])
  case command(WorkerCommand)
  /// Something has happened to a lease of a machine.
  case lease(MachineName, WorkerEvent)
  /// Time has passed; due once a second.
  case timer
}

/// What the worker of a cluster wants done.
enum ClusterEffect: Equatable, Sendable {
  /// Tell the node, after the meters that have changed.
  case report(lease: WorkerLeaseID, LeaseOutcome)
  /// Keep, start, close or wipe a lease, as on a single machine.
  case lease(MachineName, WorkerEffect)
  /// Run a trial lease. Comes back as ``ClusterEvent/tried(_:_:gpus:)``.
  case trial(MachineName, MachineFacts, gpus: [LeasedGPUDocument])
  /// Write down a machine's last trial; nil when it has failed.
  case saveTrial(MachineName, PassedTrial?)
  case saveMeters(MachineName, LeaseMeters)
  /// Give these findings to the owners who have asked for trials.
  case answerOwner([CheckFinding])
}

/// Decides for a cluster what ``WorkerCore`` decides for one machine. It has one of those for each machine, and adds what
/// concerns several: where a command goes, how many trials run at once, and that a group fails as a whole.
struct ClusterCore: Sendable {
  /// How often running meters are written, in milliseconds.
  private static let meterSavingMs: TimeSpan = 60_000

  let settings: ClusterSettings
  var members: [MachineName: ClusterMember] = [:]
  var wishes = OwnerWishes()
  var trials = TrialQueue()
  /// The meters that the node has not been told of.
  var changedMeters: [WorkerLeaseID: LeaseMeter] = [:]
  /// Whether what the machines can sell, or what their GPUs do, has changed since the node was told.
  var hasNewStatus = true
  var hasNewUses = true
  /// The machine of each lease that the node has asked for.
  private var homes: [WorkerLeaseID: MachineName] = [:]

  init(_ settings: ClusterSettings) { self.settings = settings }

  /// Handles one event and appends the effects.
  ///
  /// - Complexity: O(machines) for the timer, idle work and the cluster's own files; O(1) for all other events.
  mutating func handle(_ event: ClusterEvent, now: Timestamp, into effects: inout [ClusterEffect]) {
    switch event {
    case .machine(let name, let facts, let foreignGPUs):
      update(name, to: facts, foreignGPUs: foreignGPUs, now: now, into: &effects)
    case .signOfLife(let name, let silenceMs): meter(name, silenceMs: silenceMs, now: now, into: &effects)
    case .sampled(let name, let samples):
      members[name]?.samples.merge(samples) { $1 }
      hasNewUses = true
    case .owner(let wishes, let name): follow(wishes, for: name, now: now, into: &effects)
    case .trialsRequested: requestTrials(now: now, into: &effects)
    case .tried(let name, let findings, let gpus): finishTrial(on: name, findings, gpus: gpus, now: now, into: &effects)
    case .command(let command): obey(command, now: now, into: &effects)
    case .lease(let name, let event):
      tell(name, event, now: now, into: &effects)
      // Which GPUs count as unhealthy or as the owner's depends on which are free.
      observe(name, now: now, into: &effects)
    case .timer:
      for name in members.keys.sorted() { tell(name, .timer, now: now, into: &effects) }
      forgetWhatIsOver()
      answerOwnerIfDone(into: &effects)
    }
    startTrials(into: &effects)
  }

  /// Takes up what an earlier run of the worker has kept of a machine.
  ///
  /// - Parameter alive: the leases whose pods have outlived that worker. Only those have earned the time in between.
  mutating func restore(
    _ name: MachineName, _ kept: KeptMachine, alive: Set<WorkerLeaseID>, now: Timestamp,
    into effects: inout [ClusterEffect]
  ) {
    var member = ClusterMember(meters: kept.meters, formerTrial: kept.trial)
    member.meters.stop(except: alive)
    member.hasUserNamespaces = kept.trial?.findings.contains(PodTrial.mapped) == true
    members[name] = member
    for held in kept.leases {
      homes[held.lease.lease] = name
      if let next = held.next { homes[next.lease] = name }
    }
    tell(name, .kept(kept.leases), now: now, into: &effects)
  }

  /// Where a lease is.
  func entry(of lease: WorkerLeaseID) -> (machine: MachineName, entry: WorkerCore.Entry)? {
    guard let name = homes[lease], let entry = members[name]?.core.entry(of: lease) else { return nil }
    return (name, entry)
  }

  // MARK: One machine

  /// Gives a machine's core an event, and takes what it wants.
  mutating func tell(_ name: MachineName, _ event: WorkerEvent, now: Timestamp, into effects: inout [ClusterEffect]) {
    var own: [WorkerEffect] = []
    members[name]?.core.handle(event, now: now, into: &own)
    for effect in own {
      switch effect {
      case .report(.machine(let report)):
        members[name]?.report = report
        hasNewStatus = true
      case .report(.lease(let lease, let outcome)):
        effects.append(.report(lease: lease, outcome))
        hasNewUses = true
      case .check(let scope): check(name, scope, now: now, into: &effects)
      case .answerOwner(let findings): trials.noteAnswer(of: name, findings)
      case .keep, .start, .announce: effects.append(.lease(name, effect))
      case .close(let id), .reduce(let id, _), .wipe(let id):
        effects.append(.lease(name, effect))
        failGroup(with: id, on: name, now: now, into: &effects)
      case .report(.meters), .report(.unknown): break
      }
    }
  }

  private mutating func update(
    _ name: MachineName, to facts: MachineFacts?, foreignGPUs: Int, now: Timestamp, into effects: inout [ClusterEffect]
  ) {
    if members[name] == nil, facts?.isLabelled == true {
      members[name] = ClusterMember()
      tell(name, .owner(wishes), now: now, into: &effects)
    }
    guard let member = members[name] else { return }
    guard member.facts != facts || member.foreignGPUs != foreignGPUs || member.core.machine.gpus == nil else { return }
    members[name]?.facts = facts
    members[name]?.foreignGPUs = foreignGPUs
    members[name]?.core.machine.health.requestPrerequisites()
    hasNewStatus = true
    observe(name, now: now, into: &effects)
    guard facts?.isReady != true else { return }

    // Nothing is billed from its last sign of life on. A lease that has run waits a few minutes for the machine, unless
    // the rest of its group would wait with it.
    members[name]?.meters.stop(except: [])
    for entry in member.core.sortedLeases where !entry.isOver {
      if !entry.hasRun {
        tell(name, .aborted(entry.held.id, .busy(reason: "its machine is not ready")), now: now, into: &effects)
      } else if entry.held.lease.setup.group != nil {
        tell(name, .aborted(entry.held.id, .failed(reason: "its machine has failed")), now: now, into: &effects)
      }
    }
  }

  private mutating func observe(_ name: MachineName, now: Timestamp, into effects: inout [ClusterEffect]) {
    guard let observation = members[name]?.observation(now: now) else { return }
    tell(name, .gpus(observation), now: now, into: &effects)
  }

  /// A renter has no use for part of a group. If the provider ends the rest, the renter owes nothing more for it.
  private mutating func failGroup(
    with id: WorkerLeaseID, on name: MachineName, now: Timestamp, into effects: inout [ClusterEffect]
  ) {
    guard let entry = members[name]?.core.leases[id], case .wiping(.failed) = entry.phase,
      let group = entry.held.lease.setup.group
    else { return }
    let outcome = LeaseOutcome.failed(reason: "another machine of its group has failed")
    for other in members.keys.sorted() {
      let leases = members[other]?.core.sortedLeases ?? []
      for sibling in leases where sibling.held.lease.setup.group == group {
        tell(other, .aborted(sibling.held.id, outcome), now: now, into: &effects)
      }
    }
  }

  /// Kubernetes still calls a pod on a dead machine running, so meters advance only when the machine shows that it runs.
  private mutating func meter(
    _ name: MachineName, silenceMs: TimeSpan, now: Timestamp, into effects: inout [ClusterEffect]
  ) {
    guard var member = members.removeValue(forKey: name) else { return }
    defer { members[name] = member }
    guard !member.isLost else { return }
    if let last = member.lastSignOfLifeMs, now - last > silenceMs { member.meters.stop(except: []) }
    member.lastSignOfLifeMs = now

    let (changed, hasSwitched) = member.meters.advance(member.core.delivered, samples: member.samples, now: now)
    changedMeters.merge(changed) { $1 }
    guard hasSwitched || !changed.isEmpty && now - member.metersSavedMs >= Self.meterSavingMs else { return }
    member.metersSavedMs = now
    member.samples = member.samples.filter { member.core.taken.contains($0.key) }
    effects.append(.saveMeters(name, member.meters))
  }

  private mutating func forgetWhatIsOver() {
    // A lease has at most one successor, so this many entries must include some that are over.
    guard homes.count > 2 * members.values.reduce(64, { $0 + $1.core.leases.count }) else { return }
    homes = homes.filter { lease, name in
      members[name]?.core.leases.values.contains { $0.lease == lease || $0.held.next?.lease == lease } ?? false
    }
  }

  // MARK: The owner and the node

  private mutating func follow(
    _ new: OwnerWishes, for name: MachineName?, now: Timestamp, into effects: inout [ClusterEffect]
  ) {
    if let name {
      guard members[name] != nil else { return }
      members[name]?.wishes = new
    } else {
      guard new != wishes else { return }
      wishes = new
      hasNewStatus = true
    }
    for affected in name.map({ [$0] }) ?? members.keys.sorted() {
      guard let own = members[affected]?.wishes else { continue }
      let combined = OwnerWishes(
        drainReason: wishes.drainReason ?? own.drainReason,
        maintenance: (wishes.maintenance + own.maintenance).sorted { $0.startMs < $1.startMs },
        problem: wishes.problem ?? own.problem)
      tell(affected, .owner(combined), now: now, into: &effects)
    }
  }

  private mutating func obey(_ command: WorkerCommand, now: Timestamp, into effects: inout [ClusterEffect]) {
    switch command {
    case .prepare(let lease): prepare(lease, now: now, into: &effects)
    case .stop(let lease):
      guard let name = homes[lease] else { return effects.append(.report(lease: lease, .stopped(reason: nil))) }
      tell(name, .command(command), now: now, into: &effects)
    case .interrupt(let lease, _):
      if let name = homes[lease] { tell(name, .command(command), now: now, into: &effects) }
    case .allowIdleWork(let gpus):
      let byMachine = Dictionary(grouping: gpus, by: MachineName.init(ofGPU:))
      for name in members.keys.sorted() {
        tell(name, .command(.allowIdleWork(gpus: byMachine[name] ?? [])), now: now, into: &effects)
      }
    case .measure:
      for name in members.keys.sorted() { tell(name, .command(command), now: now, into: &effects) }
    // Kubernetes downloads an image only for a pod.
    case .prefetch, .router, .unknown: break
    }
  }

  private mutating func prepare(_ lease: WorkerLease, now: Timestamp, into effects: inout [ClusterEffect]) {
    // A lease that has begun stays where it is.
    let present = entry(of: lease.lease).flatMap { $0.entry.phase == .closed ? nil : $0.machine }
    let name = present ?? MachineName(lease.machine ?? "")
    guard members[name] != nil else {
      return effects.append(.report(lease: lease.lease, .failed(reason: "no machine of the cluster has room for it")))
    }
    homes[lease.lease] = name
    tell(name, .command(.prepare(lease)), now: now, into: &effects)
  }
}

/// What the worker keeps on disk of one machine.
struct KeptMachine: Sendable {
  var leases: [HeldLease] = []
  var meters = LeaseMeters()
  var trial: PassedTrial?
}
