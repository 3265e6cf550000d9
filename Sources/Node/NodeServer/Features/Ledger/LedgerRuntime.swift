import Accounts
import Channels
import Dispatch
import Gossip
import Leases
import Logging
import Market
import NodeCore
import NodeCrypto
import NodeFiles
import Profiles
import Records
import ServiceLifecycle
import Settlement
import Store
import Synchronization

/// The ledger's core with its I/O around it, as ``NodeRuntime`` is for the core of the node. What concerns machines is
/// passed on to ``LeaseRuntime``, which shares the queue.
final class LedgerRuntime: @unchecked Sendable {
  private static let tick = Duration.seconds(5)
  /// The shortest time between two timers in milliseconds.
  private static let shortestWait: Int64 = 5

  let node: NodeRuntime
  let identity: Identity
  let queue = DispatchQueue(label: "p2pnode.ledger")
  /// Set once, before the first event.
  weak var leases: LeaseRuntime?
  /// Set once, before the ledger starts.
  weak var wallet: WalletRuntime?
  let logger: Logger
  /// The latest checks of what providers have reported for claims.
  let audits = Mutex<[ClaimID: Portfolio.Audit]>([:])
  private let isStoreCopied: Bool

  /// The properties below are used on the queue only.
  private(set) var core: LedgerCore
  var service: ServiceLog
  private(set) var settings: MoneySettings
  let payments: PaymentTracker
  /// The deposits that the node's profile offers to take.
  private(set) var depositTerms: ChannelTerms?
  private var limits = CreditLimits()
  private var hasStarted = false
  private var hasNotedRestore = false
  private var wantedPeers: [NodeID] = []
  private var timerDeadline = Timestamp.maximum
  private var isStopped = false

  /// Reads what was stored. To be called after the node has restored its feeds and before it begins.
  init(
    node: NodeRuntime, identity: Identity, settings: MoneySettings, origin: StoreOrigin, directory: DataDirectory,
    logger: Logger
  ) throws {
    self.node = node
    self.identity = identity
    self.logger = logger
    self.settings = settings
    isStoreCopied = origin == .copied
    payments = try PaymentTracker(directory: directory, logger: logger)
    let policy = payments.effectivePolicy(settings.policy, now: NodeRuntime.now)
    service = ServiceLog(try node.store.services())
    let stored = try node.store.ledgerRows()
    let rows = stored.compactMap { row in
      StoredRow.Kind(rawValue: row.kind).map { StoredRow($0, key: row.key, bytes: row.bytes) }
    }
    let (trades, formerKeys) = node.queue.sync { (node.core.ownTrades, node.core.predecessors(of: node.own)) }
    core = LedgerCore(
      identity: identity, formerKeys: formerKeys, network: node.genesis.networkID, currency: node.genesis.currency,
      policy: policy, rows: rows, trades: trades, now: NodeRuntime.now)
    let unreadable = stored.count - rows.count + core.storeFaults.count
    if unreadable > 0 {
      logger.error(
        "some lease or account records are unreadable; fetching them again from the counterparties",
        metadata: ["count": "\(unreadable)", "why": "\(core.storeFaults.first?.description ?? "an unknown kind")"])
    }
  }

  var portfolio: Portfolio { Portfolio(ledger: self) }

  // MARK: Input, from any thread

  /// Starts the ledger, and returns the limits within which the node may begin to trade. On the node's queue only.
  func start(_ nodeCore: NodeCore) -> CreditLimits {
    queue.sync {
      for event in Self.keyEvents(nodeCore, watching: core.accounts.watchedKeys) { handle(event) }
      if isStoreCopied || !core.storeFaults.isEmpty { noteRestore() }
      handle(.feedRecovering(nodeCore.state == .recovering))
      if let profile = nodeCore.profile(of: node.own) { handle(.profile(profile)) }
      handle(.start)
      leases?.supply.leasesRestored()
      hasStarted = true
      takeUpProfiles(of: nodeCore)
      wallet?.start()
      return limits
    }
  }

  /// Catches up with the profiles that the node has restored, and brings its own up to date.
  private func takeUpProfiles(of nodeCore: NodeCore) {
    for provider in Set(core.providersWithoutProfile + [node.own]).sorted() {
      if let profile = nodeCore.profile(of: provider) { handle(.profile(profile)) }
    }
    if nodeCore.book.orders(ownedBy: node.own).contains(where: { $0.order.side == .offer }) { leases?.noteOffer() }
    leases?.publishListing()
  }

  /// Gives the core an event.
  func post(_ event: LedgerEvent) { queue.async { self.handle(event) } }

  /// Trades of this node have settled.
  func settled(_ trades: [SettledTrade]) {
    queue.async {
      self.change { core, effects in
        for event in trades.flatMap(\.events) { core.handle(event, now: NodeRuntime.now, into: &effects) }
      }
      self.wallet?.noteTrades(trades.map(\.sale))
      let unknown = trades.filter { $0.latestProfile == nil && $0.sale.terms.buyer == self.node.own }
      for provider in Set(unknown.map(\.sale.terms.provider)) { self.node.post(.fetchProfile(provider)) }
    }
  }

  /// An entry of the own feed has come back from a peer, so the store was an old one.
  func foundOwnEntry() { queue.async { self.noteRestore() } }

  /// Takes the owner's new settings.
  func apply(_ settings: MoneySettings) {
    queue.async {
      // A worker is only taken on or given up by a restart.
      let hasWorker = self.settings.policy.hasWorker
      self.settings = settings
      self.settings.policy.hasWorker = hasWorker
      self.refreshPolicy()
      self.leases?.publishListing()
    }
  }

  /// Puts the deposits that the wallet takes into the node's profile.
  func publishDepositTerms(_ terms: ChannelTerms?) {
    queue.async {
      guard terms != self.depositTerms else { return }
      self.depositTerms = terms
      self.leases?.publishListing()
    }
  }

  func onQueue<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
    await withCheckedContinuation { continuation in queue.async { continuation.resume(returning: body()) } }
  }

  /// Looks at the accounts on the queue.
  func read<Value: Sendable>(_ body: @escaping @Sendable (AccountCore) -> Value) async -> Value {
    await onQueue { body(self.core.accounts) }
  }

  /// A copy of the accounts, for work that would hold up the queue. An event that arrives while the copy exists has to
  /// copy the account that it changes, so frequent questions use ``read(_:)``.
  var snapshot: AccountCore { get async { await read { $0 } } }

  // MARK: On the queue

  /// What a node may buy that this one has never dealt with; nil until the ledger has started.
  var strangerAllowance: CreditLimits.Allowance? { hasStarted ? limits.otherBuyers : nil }

  func handle(_ event: LedgerEvent) { change { $0.handle(event, now: NodeRuntime.now, into: &$1) } }

  /// Changes the core, and carries out the effects.
  func change<Value>(_ body: (inout LedgerCore, inout [LedgerEffect]) throws -> Value) rethrows -> Value {
    var effects: [LedgerEffect] = []
    defer {
      for effect in effects { perform(effect) }
      updatePeers()
      scheduleTimer()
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
      if limits.otherBuyers == .any, new.otherBuyers != .any, core.accounts.strangerBudget.spentMicros > 0 {
        logger.warning("credit.strangers is almost used up; new strangers must pay in advance")
      }
      limits = new
      if hasStarted { node.post(.creditLimits(new)) }
      leases?.publishListing()
    case .lease(let effect): leases?.perform(effect)
    case .publish(let proof): node.post(.leaseBroken(proof))
    case .wakeWallet: wallet?.wake()
    case .needsSetup(let trade): leases?.setUpByDefault(trade)
    case .sold(let sale): leases?.supply.sold(sale.trade, terms: sale.terms)
    }
  }

  /// Tells the node with whom it has to stay connected.
  func updatePeers() {
    let wanted = core.wantedPeers + (leases?.interestingProviders() ?? [])
    guard wanted != wantedPeers else { return }
    wantedPeers = wanted
    node.post(.leasesOpen(with: wanted))
    node.relays?.post(.wanted(core.wantedPeers))
  }

  /// A clock that jumps is noticed at the next tick, which also fires the timer.
  private func scheduleTimer() {
    let now = NodeRuntime.now
    guard let due = core.nextWake, !isStopped, due < timerDeadline || timerDeadline < now else { return }
    timerDeadline = due
    queue.asyncAfter(deadline: .now() + .milliseconds(Int(max(Self.shortestWait, due - now)))) {
      guard self.timerDeadline == due, !self.isStopped else { return }
      self.fireTimer()
    }
  }

  private func fireTimer() {
    timerDeadline = .maximum
    handle(.timer)
  }

  /// What the feeds say of this node's former keys, and of the successors of other keys.
  private static func keyEvents(_ core: NodeCore, watching keys: [NodeID]) -> [LedgerEvent] {
    let isPartial = core.ownKeys.contains { (core.feeds.feed(of: $0)?.base ?? 0) > 0 }
    var events = [LedgerEvent.history(formerKeys: core.predecessors(of: core.own), isFeedPartial: isPartial)]
    for first in keys {
      let succession = core.succession(from: first)
      events += zip(succession, succession.dropFirst()).map { LedgerEvent.handedOver(from: $0, to: $1) }
    }
    return events
  }

  private func tick() async {
    let (watched, knownKeys) = await read { ($0.watchedKeys, $0.ownKeys) }
    let (events, trades, connected) = await node.read { core, _ in
      // After a restore, the former keys' trades arrive before anything says whose they are.
      let trades = core.ownKeys == knownKeys ? [] : core.ownTrades
      return (Self.keyEvents(core, watching: watched), trades, Set(core.peers.map(\.node)))
    }
    await onQueue {
      for event in events + trades.map({ .traded($0.sale, $0.receipt) }) { self.handle(event) }
      self.handle(.tick(connected: connected))
      if let wake = self.core.nextWake, wake <= NodeRuntime.now { self.fireTimer() }
      self.refreshPolicy()
      self.confirmReceivedPayments()
    }
  }
}

extension LedgerRuntime: Service {
  func run() async throws {
    try? await cancelWhenGracefulShutdown {
      while true {
        try await Task.sleep(for: Self.tick)
        await self.tick()
      }
    }
    await onQueue { self.isStopped = true }
  }
}
