import Accounts
import ChainClient
import Channels
import Coordination
import Dispatch
import EVM
import Files
import Leases
import Logging
import Market
import NodeAPI
import NodeCrypto
import NodeFiles
import ProviderTerms
import ServiceLifecycle
import Settlement
import Synchronization
import WalletKeys

/// Runs the node's wallets against the chain in its settings. Without a chain it does nothing.
///
/// Rounds block while they wait for the RPC server, so they have a queue of their own. Everything else reads ``view``.
actor WalletRuntime {
  /// The wallets as they were after the last round.
  struct View: Sendable {
    let settings: WalletSettings
    /// The wallet of the node's present key.
    let wallet: WalletCore
    /// The wallets of replaced keys that still have something to move.
    let former: [WalletCore]
    /// What needs the owner's attention, with the wallet that it concerns.
    let problems: [(problem: WalletProblem, wallet: EVMAddress)]
  }

  private struct Wallet {
    var core: WalletCore
    let storage: WalletStorage
    var nextRound = Timestamp.zero
    var isEmptied = false
    var problems: [WalletProblem] = []
  }

  /// How often the wallet of a replaced key is looked at once it is empty. Somebody may still send money to it.
  private static let emptiedPauseMilliseconds: TimeSpan = 3_600_000

  let ledger: LedgerRuntime
  let clock: NodeClock
  let logger: Logger
  let backupFile: StateFile<BackupDocument>
  /// What the node is about to buy.
  private let purchases = Mutex<[DepositedHours]>([])
  /// The key of the node's present wallet, then those of replaced identities.
  private let keys: [WalletKey]
  private let files: WalletFiles
  private let executor = QueueExecutor(label: "p2pnode.wallet")
  private let published = Mutex<View?>(nil)

  private var settings: WalletSettings?
  private var chain: FailoverChain?
  private var wallets: [Wallet] = []
  private var isRunning = false
  private var timerDeadline = Timestamp.maximum

  /// Reads what the wallets have stored, since the ledger needs to know its cover when it starts.
  init(_ context: NodeContext, ledger: LedgerRuntime) async throws {
    self.ledger = ledger
    clock = context.clock
    logger = context.logger
    files = WalletFiles(directory: context.directory)
    backupFile = context.directory.backupFile
    let own = WalletKey(of: context.identity, network: context.node.genesis.networkID)
    keys = [own] + (try files.formerKeys(of: context.identity))
    configure(context.settings.optionalSection())
    await ledger.observe { self.ledgerUpdated($0) }
  }

  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }
  nonisolated var node: NodeRuntime { ledger.node }

  /// The wallets as they were after the last round; nil without a chain.
  nonisolated var view: View? { published.withLock { $0 } }

  nonisolated var isOn: Bool { view != nil }

  nonisolated func planner() async -> (any AutomaticPayment)? {
    guard let view else { return nil }
    let demand = await LedgerActor.run { ledger.core.walletDemand(now: clock.now) }
    return DepositPlanner(wallet: view.wallet, demand: demand) { [words = text(view)] in words.sentence($0) }
  }

  // MARK: Input, without waiting for a round

  nonisolated func cover(_ planned: [PlannedPurchase]) {
    let deposits = planned.deposits
    let before = purchases.withLock { exchange(&$0, with: deposits) }
    if !deposits.allSatisfy(before.contains) { wake() }
  }

  private nonisolated func post(_ body: @escaping @Sendable (isolated WalletRuntime) -> Void) {
    executor.queue.async { self.assumeIsolated(body) }
  }

  private nonisolated func ledgerUpdated(_ update: LedgerUpdate) {
    switch update {
    case .started:
      post { wallet in
        wallet.isRunning = true
        wallet.runDueRounds()
      }
    case .traded(let sales):
      if isOn, sales.contains(where: { $0.terms.provider != node.own }) { wake() }
    case .needsWallet: wake()
    default: break
    }
  }

  /// Has the chain read as soon as the pace allows.
  nonisolated func wake() {
    let now = clock.now
    post { $0.hurry(since: now) }
  }

  /// Leaves the wallets to the identity that is about to take over, which moves their money to its own.
  nonisolated func bequeath(to successor: NodeID) throws {
    guard view != nil || keys.count > 1 else { return }
    try files.seal(keys, for: successor)
  }

  /// What the ledger needs, without what the node is about to buy.
  nonisolated func ledgerDemand() async -> WalletDemand {
    let demand = await LedgerActor.run { ledger.core.walletDemand(now: clock.now) }
    return await node.read { core, _ in demand.completed(by: core) }
  }

  // MARK: Rounds

  private func configure(_ new: WalletSettings?) {
    if new?.connection.asset != settings?.connection.asset {
      wallets = new.map(openWallets) ?? []
      ledger.post(.walletsClosed)
    }
    if new?.connection != settings?.connection {
      chain = new.map(\.connection).map {
        FailoverChain(endpoint: $0.endpoint, fallbacks: $0.fallbacks, asset: $0.asset, finality: $0.finality)
      }
    }
    settings = new
    for index in wallets.indices {
      wallets[index].core.apply(new?.policy ?? WalletPolicy())
      wallets[index].nextRound = .zero
      ledger.post(.wallet(wallets[index].core.report(isFresh: false)))
    }
    publish()
  }

  private func openWallets(_ settings: WalletSettings) -> [Wallet] {
    let asset = settings.connection.asset
    let present = EVMAddress(of: keys[0])
    return keys.map { key in
      let address = EVMAddress(of: key)
      let storage = WalletStorage(file: files.memory(of: address, asset, logger: logger), logger: logger)
      let core = WalletCore(
        key: key, asset: asset, policy: settings.policy, successor: address == present ? nil : present,
        memory: storage.saved)
      return Wallet(core: core, storage: storage)
    }
  }

  /// Begins to send everything to an address, or with nil stops that. Returns once that is on disk.
  func withdraw(to address: EVMAddress?) throws {
    guard var core = wallets.first?.core else { return }
    core.withdraw(to: address, now: clock.now)
    try wallets[0].storage.save(core.memory)
    wallets[0].core = core
    publish()
    wake()
  }

  /// One round serves all who have asked before it began.
  private func hurry(since asked: Timestamp) {
    for index in wallets.indices where !wallets[index].isEmptied && wallets[index].core.roundStart <= asked {
      wallets[index].nextRound = min(wallets[index].nextRound, wallets[index].core.earliestRound)
    }
    runDueRounds()
  }

  private func runDueRounds() {
    guard isRunning, let chain else { return }
    // A clock that was set back must not put the next round off.
    let latest = clock.now + Self.emptiedPauseMilliseconds
    for index in wallets.indices where wallets[index].nextRound <= clock.now || wallets[index].nextRound > latest {
      runRound(of: &wallets[index], on: chain)
    }
    publish()
    guard let due = wallets.map(\.nextRound).min(), due != timerDeadline else { return }
    timerDeadline = due
    let pause = min(max(0, due - clock.now), settings?.policy.pollMilliseconds ?? 0)
    executor.queue.asyncAfter(deadline: .now() + .milliseconds(Int(pause))) {
      self.assumeIsolated { wallet in
        guard wallet.timerDeadline == due else { return }
        wallet.timerDeadline = .maximum
        // Waking asks for a round, which sets the timer again.
        if !wallet.node.isResting { wallet.runDueRounds() }
      }
    }
  }

  private func runRound(of wallet: inout Wallet, on chain: FailoverChain) {
    let host = Host(runtime: self, storage: wallet.storage)
    let before = wallet.core.memory.transactions
    let formerFallback = chain.activeFallback
    wallet.core.runRound(on: chain, host: host, now: clock.now)
    if let fallback = chain.activeFallback, fallback != formerFallback {
      logger.warning("the wallet's RPC server has failed; using a fallback server", metadata: ["host": "\(fallback)"])
    }
    log(wallet.core.memory.transactions.filter { !before.contains($0) })
    let now = clock.now
    let demand = host.demand(after: wallet.core.report(isFresh: false))
    wallet.problems = wallet.core.problems(demand, now: now)
    wallet.isEmptied = wallet.core.successor != nil && wallet.core.isEmptied(demand)
    let pause = wallet.isEmptied ? Self.emptiedPauseMilliseconds : wallet.core.pause(now: now)
    wallet.nextRound = max(now + pause, wallet.core.earliestRound)
  }

  private func log(_ transactions: [TransactionRecord]) {
    for record in transactions {
      let metadata: Logger.Metadata = [
        "kind": "\(record.subject.kind)", "state": "\(record.state)", "hash": "\(record.hash)",
        "amount": "\(Decimal.format(micros: record.micros))",
      ]
      logger.log(level: record.state == .failed ? .warning : .notice, "wallet transaction", metadata: metadata)
    }
  }

  private func publish() {
    var view: View?
    if let settings, let present = wallets.first {
      let former = wallets.dropFirst().filter { !$0.isEmptied }
      let problems = ([present] + former).flatMap { wallet in wallet.problems.map { ($0, wallet.core.address) } }
      view = View(settings: settings, wallet: present.core, former: former.map(\.core), problems: problems)
    }
    published.withLock { $0 = view }
    LedgerActor.post { [ledger, terms = view?.wallet.publishedTerms] in
      ledger.publishDepositTerms(terms)
      // A wait for a deposit depends on both the accounts and this view.
      ledger.changes.signal()
    }
  }

  private struct Host: WalletHost {
    let runtime: WalletRuntime
    let storage: WalletStorage

    func demand(after report: WalletReport) -> WalletDemand {
      let ledger = runtime.ledger
      let needed = LedgerActor.sync {
        ledger.handle(.wallet(report))
        return ledger.core.walletDemand(now: ledger.clock.now)
      }
      var demand = WriterActor.sync { needed.completed(by: ledger.node.core) }
      for purchase in runtime.purchases.withLock({ $0 }) { demand.add(purchase) }
      return demand
    }

    func save(_ memory: WalletMemory) { storage.saveOrWarn(memory) }
  }
}

nonisolated extension WalletRuntime: NodeFeature {
  static let settingsSections: [any SettingsSection.Type] = [WalletSettings.self]

  func apply(_ settings: NodeSettings) async {
    post { wallet in
      wallet.configure(settings.optionalSection())
      wallet.runDueRounds()
    }
    // The owner usually checks the wallet right after changing its settings. A round that is under way may take longer.
    let wanted: WalletSettings? = settings.optionalSection()
    await ledger.changes.waitUntil(atMost: .seconds(2)) { view?.settings == wanted }
  }

  func run() async throws {
    try? await gracefulShutdown()
    post { $0.isRunning = false }
  }
}
