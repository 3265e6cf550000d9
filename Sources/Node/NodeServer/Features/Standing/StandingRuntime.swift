import Coordination
import Logging
import Market
import MarketData
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import ServiceLifecycle
import Standing
import WorkerProtocol

/// Carries out what standing offers, the price of power and power events call for: changes offers, and tells the worker
/// where idle work may run.
actor StandingRuntime {
  private static let planningMilliseconds: Int64 = 5000
  private static let savingMilliseconds: Int64 = 60_000

  let leases: LeaseRuntime
  let source: ConfigurationSource
  let directory: DataDirectory
  let calendar = LocalCalendar()
  let clock: NodeClock
  private let spotIndex: SpotIndexSource
  private let suspender: OfferSuspender
  private let reseller: Reseller

  var settings: StandingSettings
  private var policy: OfferPolicy
  private var imposed: OfferPolicy?
  var journal: StandingJournal
  var curve = PolledValue<PriceCurve>()
  var earnings = PolledValue<IdleEarnings>()
  var supplies: [MachineName: Supply] = [:]
  private(set) var machine: WorkerMachine
  /// Why the last changes were not all made.
  private(set) var trouble: String?
  private var saved: (journal: StandingJournal, time: Timestamp)
  private var planned = Timestamp.zero
  /// Changes of offers run one after the other: two at once would offer the same hours.
  private let turns = TaskQueue()
  var dailyEarnings = DailyEarnings()

  init(_ context: NodeContext, leases: LeaseRuntime, spotIndex: SpotIndexSource) async throws {
    self.leases = leases
    self.spotIndex = spotIndex
    source = context.configuration
    directory = context.directory
    clock = context.clock
    settings = context.settings.section()
    policy = context.settings.section()
    machine = WorkerMachine(source.genesis)
    suspender = try OfferSuspender(node: leases.node, directory: directory, logger: leases.logger)
    reseller = Reseller(ledger: leases.ledger)
    let journal = try StandingJournal.file(in: directory).load() ?? StandingJournal()
    self.journal = journal
    saved = (journal, clock.now)
    await imposePolicy()
    if context.origin == .copied { try await noteRestore() }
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
    if new != settings { forgetChanges() }
    (settings, policy) = (new, newPolicy ?? policy)
    await step()
  }

  private func forgetChanges() {
    for name in supplies.keys { supplies[name]?.forgetChanges() }
  }

  /// Whether a standing offer has placed an order.
  func keeps(_ order: OrderID) -> Bool { journal.offers[order.hex] != nil }

  /// Cancels an order for the owner, including a suspended offer.
  func cancel(_ order: OrderID) async throws {
    guard await mayHaveSuspendedOffers, await isOwnOffer(order) else {
      _ = try await node.submit(.cancel(order)).get()
      return
    }
    // Between two steps, so that an offer cannot be suspended, and later come back, while it is being cancelled.
    try await turns.run { [suspender] in try await suspender.cancel(order) }
  }

  /// The offers that the node has placed by itself, and that a new order of the owner's would displace.
  func offersGivingWay(to command: OrderCommand) async throws -> [OrderID] {
    guard case .place(.offer(let offer), _, _) = command, leases.worker != nil else { return [] }
    let relisted = try leases.supply.relistedOffers()
    return await node.read { core, now in core.offersGivingWay(to: offer, relisted: relisted, now: now) }
  }

  /// Suspends those offers, and returns them. An owner who offers the machine again after a drain must not be refused
  /// because the node has done so first.
  func makeRoom(for command: OrderCommand) async throws -> [OrderID] {
    let offers = try await offersGivingWay(to: command)
    if !offers.isEmpty { try await turns.run { [suspender] in try await suspender.makeRoom(bySuspending: offers) } }
    return offers
  }

  private func isOwnOffer(_ order: OrderID) async -> Bool {
    await node.read { core, now in core.ownOrderState(order, now: now)?.order.side == .offer }
  }

  /// The end of the current power event.
  var shedUntil: Timestamp? { journal.meter.event.map { $0.untilMs.map { .zero + $0 } ?? .maximum } }

  /// The machines that the power event is limited to; nil if it concerns all, or there is none.
  private var shedMachines: [MachineName]? { journal.meter.event?.machines?.map { MachineName($0) } }

  private func idleEarnings(_ settings: StandingSettings, polled: IdleEarnings?) -> IdleEarnings {
    let kept = settings.earningsSource == nil ? nil : journal.idleEarnings
    return polled ?? kept.flatMap { IdleEarnings($0, genesis: genesis) } ?? settings.earnings
  }

  var situation: Situation { situation(settings, curve: curve.value, earnings: earnings.value) }

  func situation(_ settings: StandingSettings, curve: PriceCurve?, earnings: IdleEarnings?) -> Situation {
    var situation = Situation(genesis: genesis, calendar: calendar)
    let gpus = machine.idsByClassIndex
    situation.offers = settings.offers
    situation.machine = leases.worker == nil ? nil : machine.sellable.gpus ?? [:]
    situation.tariff = settings.tariff
    situation.tariff?.curve = curve ?? PriceCurve()
    situation.watts = gpus.compactMapValues { journal.meter.watts(of: $0, isIdle: false) }
    situation.idleWatts = gpus.compactMapValues { journal.meter.watts(of: $0, isIdle: true) }
    situation.overheadWatts = settings.overheadWatts
    situation.idleEarnings = idleEarnings(settings, polled: earnings)
    situation.minimumPrices = policy.minimumPrices
    situation.attributes = machine.availability.addingDriver(to: policy.attributes)
    situation.followed = journal.followed
    if let shedUntil, shedMachines == nil { situation.shedUntil = shedUntil }
    situation.cluster = machine.sellable.cluster.map(plannedMachines)
    return situation
  }

  private func plannedMachines(_ stocks: [MachineName: MachineStock]) -> [MachineName: PlannedMachine] {
    var planned: [MachineName: PlannedMachine] = [:]
    for (name, stock) in stocks where !stock.availability.isDown {
      let attributes = stock.availability.addingDriver(to: policy.attributes)
      planned[name] = PlannedMachine(gpus: stock.gpus ?? [:], attributes: attributes)
    }
    for name in shedMachines ?? [] { planned[name]?.shedUntil = shedUntil ?? .zero }
    return planned
  }

  /// The spot index of some classes at any time since `start`.
  func index(of classes: [GPUClassIndex], since start: Timestamp) async
    -> @Sendable (GPUClassIndex, Timestamp) -> Price?
  {
    let names = classes.map { genesis.gpuClass(at: $0).id }
    let first = SpotIndex.moment(atOrBefore: start) - SpotIndex.windowMilliseconds
    let (tape, withheld) = await node.read { core, now in
      (core.ledger.tape, core.withheldTrades(of: names, from: first, until: now))
    }
    return { [genesis, spotIndex] in
      spotIndex.points(
        of: genesis.gpuClass(at: $0).id, at: [SpotIndex.moment(atOrBefore: $1)], tape: tape, withheld: withheld)[0]
        .price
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
    let sellableBefore = machine.sellable
    machine = await leases.machine
    let hasMachineChanged = machine.sellable != sellableBefore
    if hasMachineChanged { forgetChanges() }
    let (now, before) = (clock.now, shedUntil)
    journal.idleEarnings = settings.earningsSource == nil ? nil : earnings.text ?? journal.idleEarnings
    if leases.worker != nil { journal.meter.note(devices, in: situation, at: now) }
    try followEvent(now: now)
    let isInformed = curve.source == settings.curve && earnings.source == settings.earningsSource
    if isInformed || journal.meter.event != nil { allowIdleWork(now: now) }
    await imposePolicy()
    // Before anything is suspended or relisted, which must leave the hours under claims alone.
    let isSupplyReady = leases.supply.isReady
    if isSupplyReady { try await reseller.step() }
    try await leases.supply.savePlacements()
    guard isUrgent || hasMachineChanged || shedUntil != before || abs(now - planned) >= Self.planningMilliseconds else {
      return
    }
    if let shedUntil { try await withdrawUnsold(until: shedUntil, now: now) }
    guard isSupplyReady else { return }
    if machine.cluster != nil { await leases.supply.moveStrandedLeases() }
    try await followMachine()
    guard isInformed, leases.worker == nil || machine.isKnown else { return }
    planned = now
    let hasStandingOffers = !settings.offers.isEmpty || !journal.offers.isEmpty || !journal.placing.isEmpty
    if hasStandingOffers || leases.supply.hasHoursToRelist { try await plan() }
    try await leases.supply.savePlacements()
    if journal.offers != saved.journal.offers || journal.followed != saved.journal.followed
      || journal.lostSpan != saved.journal.lostSpan
      || journal.idleEarnings != saved.journal.idleEarnings || abs(now - saved.time) >= Self.savingMilliseconds
    {
      try save()
    }
    trouble = nil
  }

  /// A node whose worker was removed from the settings still brings back what it had suspended.
  private var mayHaveSuspendedOffers: Bool {
    get async { await suspender.isInUse || leases.worker != nil }
  }

  /// Comes before planning, so that offers placed by hand get their hours back before a standing offer takes them.
  private func followMachine() async throws {
    guard await mayHaveSuspendedOffers else { return }
    try adoptPlacedOffers()
    try await suspender.followMachine(standing: Set(journal.offers.keys.compactMap { OrderID(hex: $0) }))
  }

  /// Finds the offers that were under way when the node stopped or its store failed.
  func adoptPlacedOffers() throws {
    for (key, number) in journal.placing {
      if let placed = try Digest(hex: key).flatMap({ try node.store.orderKey($0) }) {
        journal.offers[placed.order.hex] = number
      }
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

  /// Holds all offers to the owner's policy, to the floor of idle work and to the power event.
  func imposePolicy() async {
    let earnings = idleEarnings(settings, polled: earnings.value)
    var policy = policy
    for gpuClass in genesis.gpuClassIndices {
      policy.idlePrices[gpuClass] = earnings[gpuClass].map(Price.init)
    }
    let shedEnd = shedUntil.map { genesis.slot(startingFrom: $0) }
    policy.shedUntil = shedMachines == nil ? shedEnd : nil
    for name in shedMachines ?? [] { policy.shedMachines[name] = shedEnd }
    guard policy != imposed else { return }
    imposed = policy
    await node.handle(.supply(.policy(policy)))
  }

  private func withdrawUnsold(until: Timestamp, now: Timestamp) async throws {
    let start = genesis.slot(startingFrom: now)
    let end = genesis.slot(startingFrom: until)
    for (name, supply) in await shedSupplies() {
      for change in supply.withdrawals(before: end) {
        let id = try await node.submit(change.command(on: name)).get()
        let unsold = supply.unsold(of: id, in: SlotRange(start: min(start, end), end: end))
        journal.meter.event?.withdrawnGpuSeconds += unsold * genesis.slotMilliseconds / 1000
      }
    }
  }

  /// The supplies of the machines that the power event concerns.
  func shedSupplies() async -> [MachineName: Supply] {
    await currentSupplies().filter { journal.meter.event?.concerns($0.key) == true }
  }
}
