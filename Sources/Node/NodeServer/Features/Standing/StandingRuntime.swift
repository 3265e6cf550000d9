import Coordination
import Logging
import Market
import MarketData
import NodeAPI
import NodeCore
import NodeFiles
import ServiceLifecycle
import Standing
import Supplying
import WorkerProtocol

/// Gathers the inputs of the supply core: settings, prices and power events. It also tells the worker where idle work
/// may run.
actor StandingRuntime {
  private static let savingMilliseconds: TimeSpan = 60_000

  let leases: LeaseRuntime
  let source: ConfigurationSource
  let directory: DataDirectory
  let calendar = LocalCalendar()
  let clock: NodeClock
  private let spotIndex: SpotIndexSource
  let gate: CatchUpGate
  let supply: SupplyDriver

  var settings: StandingSettings
  private var policy: OfferPolicy
  var journal: StandingJournal
  var curve = PolledValue<PriceCurve>()
  var earnings = PolledValue<IdleEarnings>()
  private(set) var machine: WorkerMachine
  /// The ids of the GPUs that a power event would take from leases.
  private(set) var interruptibleGPUs: Set<String> = []
  /// Why the last changes were not all made.
  private(set) var trouble: String?
  private var saved: (journal: StandingJournal, time: Timestamp)
  private var indexFollowedAt = Timestamp.zero
  /// Whether the node had caught up at the last step.
  private var hasRecentPrices = false
  /// Changes of offers run one after the other: two at once would offer the same hours.
  let turns = TaskQueue()
  var dailyEarnings = DailyEarnings()

  init(_ context: NodeContext, leases: LeaseRuntime, spotIndex: SpotIndexSource, gate: CatchUpGate) async throws {
    self.gate = gate
    self.leases = leases
    self.spotIndex = spotIndex
    source = context.configuration
    directory = context.directory
    clock = context.clock
    settings = context.settings.section()
    policy = context.settings.section()
    machine = WorkerMachine(source.genesis)
    let file = StandingJournal.file(in: directory)
    var journal = try file.load() ?? StandingJournal()
    if context.origin == .copied, !settings.offers.isEmpty {
      let lastEntry = await context.node.read { core, _ in core.feeds.head(of: core.own).time }
      journal.record.noteRestore(lastEntry: lastEntry, now: context.clock.now)
      try file.save(journal)
    }
    self.journal = journal
    saved = (journal, clock.now)
    supply = try await SupplyDriver(context, ledger: leases.ledger, standing: journal.record)
    // Before the first trade. If a report cannot be written, the first step says so.
    try? followEvent(now: clock.now)
    await node.handle(.supply(.policy(inputs.effectivePolicy)))
    await withholdTakenGPUs()
  }

  var node: NodeRuntime { leases.node }
  var genesis: Genesis { source.genesis }
  /// Whether there is a worker and nobody knows what it has now.
  var isWorkerAway: Bool { leases.worker.map { !$0.isConnected || !machine.isKnown } ?? false }
  var devices: [GPUClassIndex: [GPUUseDocument]] { isWorkerAway ? [:] : machine.usesByClass }

  /// What keeps the machine or some of its GPUs off the market, a sentence each.
  var machineTroubles: [String] {
    let problems = machine.problems.filter { $0.kind != .machineWarning }.map(\.message)
    guard case .interrupted(let reason) = machine.availability.state else { return problems }
    return ["No new offers are being placed: \(reason)"] + problems
  }

  /// Takes the owner's new settings, and returns when the offers follow them.
  func go(by new: StandingSettings, _ newPolicy: OfferPolicy? = nil) async {
    (curve, earnings) = await polled(for: new, isForced: true)
    (settings, policy) = (new, newPolicy ?? policy)
    await step()
  }

  /// The end of the current power event.
  var shedUntil: Timestamp? { journal.meter.event.map { $0.untilMs ?? .maximum } }

  private func idleEarnings(_ settings: StandingSettings, polled: IdleEarnings?) -> IdleEarnings {
    let kept = settings.earningsSource == nil ? nil : journal.idleEarnings
    return polled ?? kept.flatMap { IdleEarnings($0, genesis: genesis) } ?? settings.earnings
  }

  var situation: Situation { inputs.situation }
  var inputs: SupplyInputs { inputs(settings, curve: curve.value, earnings: earnings.value) }

  func inputs(_ settings: StandingSettings, curve: PriceCurve?, earnings: IdleEarnings?) -> SupplyInputs {
    var situation = Situation(genesis: genesis, calendar: calendar)
    let gpus = machine.idsByClassIndex
    situation.offers = settings.offers
    situation.tariff = settings.tariff
    situation.tariff?.curve = curve ?? PriceCurve()
    situation.watts = gpus.compactMapValues { journal.meter.watts(of: $0, isIdle: false) }
    situation.idleWatts = gpus.compactMapValues { journal.meter.watts(of: $0, isIdle: true) }
    situation.overheadWatts = settings.overheadWatts
    situation.idleEarnings = idleEarnings(settings, polled: earnings)
    situation.followed = journal.followed
    situation.hasRecentPrices = hasRecentPrices

    var inputs = SupplyInputs(pricing: situation, policy: policy)
    let sellable = machine.sellable
    if leases.worker != nil { inputs.machine = MachineStock(gpus: sellable.gpus, availability: sellable.availability) }
    inputs.cluster = sellable.cluster
    let shedMachines = journal.meter.event?.machines?.map { MachineName($0) }
    if takenBack.isEmpty {
      inputs.powerEvent = shedUntil.map { PowerEvent(until: $0, machines: shedMachines.map(Set.init)) }
    }
    return inputs
  }

  /// The spot index of some classes at any time since `start`. There is none if the store cannot be read.
  func index(of classes: [GPUClassIndex], since start: Timestamp) async
    -> @Sendable (GPUClassIndex, Timestamp) -> Price?
  {
    let names = classes.map { genesis.gpuClass(at: $0).id }
    let first = SpotIndex.moment(atOrBefore: start) - SpotIndex.windowMilliseconds
    let history: PriceHistory
    do {
      history = try await node.prices(of: names, from: first, until: clock.now)
    } catch {
      node.logger.error("cannot read past prices from the database", metadata: ["error": "\(error)"])
      return { _, _ in nil }
    }
    return { [genesis, spotIndex] in
      spotIndex.points(of: genesis.gpuClass(at: $0).id, at: [SpotIndex.moment(atOrBefore: $1)], in: history)[0].price
    }
  }

  func save() throws {
    if journal != saved.journal { try StandingJournal.file(in: directory).save(journal) }
    saved = (journal, clock.now)
  }

  // MARK: A step

  func step(isUrgent: Bool = true) async {
    try? await turns.run {
      do { try await self.takeStep(isUrgent: isUrgent) } catch { await self.complain("\(error)") }
    }
  }

  private func complain(_ reason: String) {
    if trouble == nil {
      leases.logger.warning("could not update offers to match the standing offers", metadata: ["why": "\(reason)"])
    }
    trouble = reason
  }

  private func takeStep(isUrgent: Bool) async throws {
    let gpusBefore = machine.sellable.gpus
    machine = await leases.machine
    interruptibleGPUs = await leases.interruptibleGPUs
    let now = clock.now
    journal.idleEarnings = settings.earningsSource == nil ? nil : earnings.text ?? journal.idleEarnings
    if leases.worker != nil { journal.meter.note(devices, in: situation, at: now) }
    // A report that cannot be written must not keep offers from being withdrawn.
    let eventUpdate = Result { try followEvent(now: now) }
    if !takenBack.isEmpty || !machine.takenBack.isEmpty { await withholdTakenGPUs() }
    let isInformed = curve.source == settings.curve && earnings.source == settings.earningsSource
    if isInformed || journal.meter.event != nil { allowIdleWork(now: now) }
    let hadRecentPrices = hasRecentPrices
    hasRecentPrices = await node.read { core, _ in CatchUpGate.Requirement.recentPrices.isMet(by: core) }
    let hasJustCaughtUp = hasRecentPrices && !hadRecentPrices
    if hasJustCaughtUp { indexFollowedAt = .zero }
    let isIndexDue = abs(now - indexFollowedAt) >= SupplyCore.planningMilliseconds
    if !settings.offers.isEmpty, isUrgent || isIndexDue || machine.sellable.gpus != gpusBefore,
      await node.read({ core, _ in core.state == .running })
    {
      indexFollowedAt = now
      await followIndex()
    }

    var inputs = inputs
    inputs.arePricesKnown = isInformed
    inputs.isUrgent = isUrgent || hasJustCaughtUp
    inputs.ledger = await LedgerActor.run { [leases] in
      leases.isRestored ? LedgerSupply(leases.ledger.core, now: leases.clock.now) : nil
    }
    if !takenBack.isEmpty { inputs.leasesOnOwnersGPUs = await leases.schedule(freeing: takenBack).holders }
    let outcome = await carryOut(.reconcile(inputs))
    journal.meter.event?.withdrawnGpuSeconds += outcome.withdrawnGPUSeconds
    try eventUpdate.get()
    if let failure = outcome.failure { throw failure }
    guard outcome.hasPlanned else { return }
    let hasNewPrices = journal.followed != saved.journal.followed || journal.idleEarnings != saved.journal.idleEarnings
    if hasNewPrices || abs(now - saved.time) >= Self.savingMilliseconds { try save() }
    trouble = nil
  }

  private func withholdTakenGPUs() async {
    machine = await LedgerActor.run { [leases, takenBack] in
      let inUse = leases.schedule(freeing: takenBack).ownersGPUsInUse(at: leases.clock.now)
      let isKnown = leases.machine.takenBack == takenBack && leases.machine.availability.ownersGPUsInUse == inUse
      if !isKnown { leases.changeMachine { $0.takeBack(takenBack, inUse: inUse) } }
      return leases.machine
    }
  }

  private func allowIdleWork(now: Timestamp) {
    guard machine.uses.contains(where: \.hasIdleWork) else { return }
    let slot = genesis.slot(containing: now)
    let stocks = machine.sellable.cluster
    var allowed: [MachineName: [GPUClassIndex: Int64]] = [:]
    for (situation, machines) in situation.machineGroups {
      let counts = situation.idleGPUs(at: now)
      for name in machines {
        let maintenance = (stocks?[name]?.availability ?? machine.availability).maintenance
        if !maintenance.contains(where: { $0.start <= slot && slot < $0.end }) { allowed[name] = counts }
      }
    }

    let ids = devices.flatMap { gpuClass, all in
      Dictionary(grouping: all) { MachineName(ofGPU: $0.id) }.flatMap { name, gpus in
        let count = Int(allowed[name]?[gpuClass] ?? 0) - gpus.count { $0.use == .lease }
        let candidates = gpus.filter { $0.hasIdleWork && $0.use != .lease && !machine.isWithheld($0.id) }
        return candidates.prefix(max(0, count)).map(\.id)
      }
    }
    leases.worker?.send(.allowIdleWork(gpus: ids))
  }

  /// The supplies of the machines that the power event concerns.
  func shedSupplies() async -> [MachineName: Supply] {
    await currentSupplies().filter { journal.meter.event?.concerns($0.key) == true }
  }
}
