import Accounts
import Channels
import Coordination
import Dispatch
import Gossip
import Leases
import Logging
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import ProviderTerms
import Records
import ServiceLifecycle
import Settlement
import Store
import Synchronization

/// The ledger's core with its I/O around it, as ``NodeRuntime`` is for the core of the node. Other features carry
/// out what concerns machines and wallets.
@LedgerActor
final class LedgerRuntime {
  private static let tick = Duration.seconds(5)
  /// The shortest time between two timers in milliseconds.
  private static let shortestWait: TimeSpan = 5
  /// How long the node stays connected with a provider that was asked about, or keeps trying.
  private static let interestMilliseconds: TimeSpan = 60_000
  /// Up to so many wanted peers are listed again after every event.
  private static let fewPeers = 64

  let node: NodeRuntime
  let identity: Identity
  let clock: NodeClock
  let logger: Logger
  let configuration: ConfigurationSource
  /// Signals after each event.
  let changes = ChangeSignal()
  private let isStoreCopied: Bool

  private var observers: [@LedgerActor (LedgerUpdate) -> Void] = []
  /// The providers that a buyer has asked about, and when last.
  private var interests: [NodeID: Timestamp] = [:]
  /// Connects to a node by any path, and returns when it has greeted or cannot be reached.
  private(set) var meet: @Sendable (NodeID) async -> Void = { _ in }
  private(set) var core: LedgerCore
  var service: ServiceLog
  private(set) var settings: MoneySettings
  let payments: PaymentTracker
  /// The deposits that the node's profile offers to take.
  private(set) var depositTerms: ChannelTerms?
  private var limits = CreditLimits()
  private var renterCount: RenterCount
  private var hasStarted = false
  private var mayHaveChangedAccounts = true
  private var hasNotedRestore = false
  private var wantedPeers: [NodeID] = []
  private var isPeerUpdateDue = false
  private var timerDeadline = Timestamp.maximum
  private var isStopped = false

  /// Reads what was stored.
  init(_ context: NodeContext) async throws {
    let (trades, formerKeys) = await context.node.read { core, _ in (core.ownTrades, core.predecessors(of: core.own)) }
    node = context.node
    identity = context.identity
    clock = context.clock
    logger = context.logger
    configuration = context.configuration
    settings = context.settings.section()
    renterCount = RenterCount(limit: context.settings.renters)
    isStoreCopied = context.origin == .copied
    payments = try PaymentTracker(directory: context.directory, logger: logger)
    let policy = payments.effectivePolicy(settings.policy, now: clock.now)
    service = ServiceLog(try node.store.services())
    let stored = try node.store.ledgerRows()
    let rows = stored.compactMap { row in
      StoredRow.Kind(rawValue: row.kind).map { StoredRow($0, key: row.key, bytes: row.bytes) }
    }
    core = LedgerCore(
      identity: identity, formerKeys: formerKeys, network: node.genesis.networkID, currency: node.genesis.currency,
      policy: policy, rows: rows, trades: trades, now: clock.now)
    let unreadable = stored.count - rows.count + core.storeFaults.count
    if unreadable > 0 {
      logger.error(
        "some lease or account records are unreadable; fetching them again from the counterparties",
        metadata: ["count": "\(unreadable)", "why": "\(core.storeFaults.first?.description ?? "an unknown kind")"])
    }
    await node.observe { [weak self] in self?.nodeUpdated($0) }
  }

  func observe(_ observer: @escaping @LedgerActor (LedgerUpdate) -> Void) { observers.append(observer) }

  func dial(with meet: @escaping @Sendable (NodeID) async -> Void) { self.meet = meet }

  // MARK: Input

  /// Gives the core an event.
  nonisolated func post(_ event: LedgerEvent) { LedgerActor.post { self.handle(event) } }

  @WriterActor private func nodeUpdated(_ update: NodeUpdate) {
    switch update {
    case .beginning:
      let limits = LedgerActor.sync { [core = node.core] in self.start(core) }
      // Before the first timer, at which the node may forget those trades.
      node.pinReceipts(of: LedgerActor.sync { self.claimedLeases })
      node.handle(.creditLimits(limits))
    case .greeted(let peer, let delivery): post(.greeted(peer, delivery))
    case .heard(.relay, _), .heard(.streamRequest, _), .disconnected, .wrote: break
    case .heard(let message, let peer):
      for event in node.core.ledgerEvents(for: message, from: peer) { post(event) }
    case .profile(let profile): post(.profile(profile))
    case .settled(let trades): LedgerActor.post { self.settled(trades) }
    case .foundOwnEntry: LedgerActor.post { self.noteRestore() }
    case .restChanged(.resting): LedgerActor.post { self.rest() }
    case .restChanged(.waking): post(.resting(false))
    case .restChanged(.awake): break
    }
  }

  /// The leases whose hours claims have. A lender is no party to them, and needs their receipts for its evidence.
  var claimedLeases: [TradeID] { core.accounts.claims.files.values.compactMap(\.claim.hours?.lease) }

  /// Returns the limits within which the node may begin to trade.
  private func start(_ nodeCore: NodeCore) -> CreditLimits {
    for event in nodeCore.keyEvents(watching: core.accounts.watchedKeys) { handle(event) }
    if isStoreCopied || !core.storeFaults.isEmpty { noteRestore() }
    handle(.feedRecovering(nodeCore.state == .recovering))
    if let profile = nodeCore.profile(of: node.own) { handle(.profile(profile)) }
    handle(.start)
    hasStarted = true
    for provider in Set(core.providersWithoutProfile).sorted() {
      if let profile = nodeCore.profile(of: provider) { handle(.profile(profile)) }
    }
    announce(.started)
    return limits
  }

  private func settled(_ trades: [NewTrade]) {
    handle(trades.flatMap(\.events))
    announce(.traded(trades.map(\.sale)))
    let unknown = trades.filter { $0.latestProfile == nil && $0.sale.terms.buyer == node.own }
    for provider in Set(unknown.map(\.sale.terms.provider)) { node.post(.fetchProfile(provider)) }
  }

  private func rest() {
    interests = [:]
    handle(.resting(true))
  }

  /// Takes the owner's new settings.
  func apply(money: MoneySettings) {
    // A worker is only taken on or given up by a restart.
    let hasWorker = settings.policy.hasWorker
    settings = money
    settings.policy.hasWorker = hasWorker
    refreshPolicy()
    announce(.termsChanged)
  }

  /// Puts the deposits that the wallet takes into the node's profile.
  func publishDepositTerms(_ terms: ChannelTerms?) {
    guard terms != depositTerms else { return }
    depositTerms = terms
    publishTerms()
  }

  /// Has the node's profile brought up to date with what the wallets take.
  func publishTerms() { announce(.termsChanged) }

  /// Connects with providers that a buyer asks about.
  func connect(to providers: Set<NodeID>) {
    for provider in providers { interests[provider] = clock.now }
    updatePeers()
  }

  func read<Value: Sendable>(_ body: @Sendable (AccountCore) -> Value) -> Value { body(core.accounts) }

  /// A copy of the accounts, for work that would hold up the queue. An event that arrives while the copy exists has to
  /// copy the account that it changes, so frequent questions use ``read(_:)``.
  var snapshot: AccountCore { core.accounts }

  /// All accounts, or none if the core has had no event since the last call.
  func takeAccountUpdates() -> [AccountDocument] {
    exchange(&mayHaveChangedAccounts, with: false) ? core.accounts.documents() : []
  }

  /// What a node may buy that this one has never dealt with; nil until the ledger has started.
  var strangerAllowance: CreditLimits.Allowance? { hasStarted ? limits.otherBuyers : nil }

  func handle(_ event: LedgerEvent) { change { $0.handle(event, now: clock.now, into: &$1) } }

  private func handle(_ events: [LedgerEvent]) {
    change { core, effects in
      for event in events { core.handle(event, now: clock.now, into: &effects) }
    }
  }

  /// Gives the core an event or a command, and carries out the effects.
  func change<Value>(_ body: (inout LedgerCore, inout [LedgerEffect]) throws -> Value) rethrows -> Value {
    mayHaveChangedAccounts = true
    var effects: [LedgerEffect] = []
    defer {
      for effect in effects { perform(effect) }
      let changed = core.takeChanges()
      if !changed.isEmpty { announce(.changed(changed)) }
      schedulePeerUpdate()
      scheduleTimer()
      changes.signal()
    }
    return try body(&core, &effects)
  }

  private func noteRestore() {
    guard !hasNotedRestore else { return }
    hasNotedRestore = true
    logger.notice("the database is new or restored; balances may be incomplete until compared with counterparties")
    handle(.restored)
  }

  private func perform(_ effect: LedgerEffect) {
    switch effect {
    case .write(let rows, let token):
      let stored = rows.map { LedgerRow(kind: $0.kind.rawValue, key: $0.key, bytes: $0.bytes) }
      node.writer.keep(.ledger(stored)) {
        if let token { self.post(.written(token)) }
      }
    case .send(let message, let other): node.post(.tell(other, message))
    case .refuse(let other, let error):
      logger.warning(
        "rejected a message about a lease or an account", metadata: ["node": "\(other.short())", "why": "\(error)"])
    case .limits(let new):
      let givesCredit = core.accounts.policy.strangerMicros > 0 && core.accounts.strangerBudget.spentMicros > 0
      if limits.otherBuyers == .any, new.otherBuyers != .any, givesCredit {
        logger.warning("credit.strangers is almost used up; new strangers must pay in advance")
      }
      limits = new
      if hasStarted { node.post(.creditLimits(new)) }
      announce(.termsChanged)
    case .lease(let effect): announce(.lease(effect))
    case .publish(let proof): node.post(.leaseBroken(proof))
    case .wakeWallet: announce(.needsWallet)
    case .callWallet(let call): announce(.callWallet(call))
    case .needsSetup(let trade): announce(.needsSetup(trade))
    case .cancelled(let sale): announce(.cancelled(sale))
    case .sold(let sale):
      changeRenterCount { $0.noteSale(to: sale.terms.buyer) }
      announce(.sold(sale))
    }
  }

  private func changeRenterCount(_ change: (inout RenterCount) -> Void) {
    let before = renterCount.admitted
    change(&renterCount)
    // The count may have included renters that have left long ago.
    if before == nil { renterCount.recount { core.renters(now: clock.now) } }
    let admitted = renterCount.admitted
    guard admitted != before else { return }
    if before == nil { logger.warning("not selling to new renters, because the setting `renters` is reached") }
    node.post(.sellOnly(to: admitted))
  }

  private func announce(_ update: LedgerUpdate) {
    for observer in observers { observer(update) }
  }

  /// Listing the peers takes a pass over all renters. A provider with many of them has hundreds of events a second, so
  /// it does that once for several.
  private func schedulePeerUpdate() {
    guard wantedPeers.count > Self.fewPeers else { return updatePeers() }
    guard !exchange(&isPeerUpdateDue, with: true) else { return }
    LedgerActor.post(after: .milliseconds(50)) {
      self.isPeerUpdateDue = false
      if !self.isStopped { self.updatePeers() }
    }
  }

  /// Tells the node with whom it has to stay connected.
  private func updatePeers() {
    interests = interests.filter { clock.now < $0.value + Self.interestMilliseconds }
    let counterparties = core.wantedPeers
    let wanted = counterparties + interests.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map(\.key)
    guard wanted != wantedPeers else { return }
    wantedPeers = wanted
    node.post(.leasesOpen(with: wanted))
    announce(.counterparties(counterparties))
  }

  /// A clock that jumps is noticed at the next tick, which also fires the timer.
  private func scheduleTimer() {
    let now = clock.now
    guard let due = core.nextWake, !isStopped, due < timerDeadline || timerDeadline < now else { return }
    timerDeadline = due
    LedgerActor.post(after: .milliseconds(Int(max(Self.shortestWait, due - now)))) {
      guard self.timerDeadline == due, !self.isStopped else { return }
      self.fireTimer()
    }
  }

  private func fireTimer() {
    timerDeadline = .maximum
    handle(.timer)
  }

  private func tick() async {
    let (watched, knownKeys) = read { ($0.watchedKeys, $0.ownKeys) }
    let claimedLeases = core.claimedLeases
    let (events, connected) = await node.read { core, _ in
      let feedEvents = core.keyEvents(watching: watched) + core.tradeEvents(unknownTo: knownKeys)
      return (feedEvents + [.outages(of: claimedLeases, in: core)], Set(core.peers.map(\.node)))
    }
    guard !isStopped else { return }
    handle(events)
    handle(.tick(connected: connected))
    if let wake = core.nextWake, wake <= clock.now { fireTimer() }
    changeRenterCount { $0.recount { core.renters(now: clock.now) } }
    refreshPolicy()
    confirmReceivedPayments()
  }

  func run() async throws {
    await Periodic.run(every: Self.tick) { await self.tick() }
    isStopped = true
  }
}
