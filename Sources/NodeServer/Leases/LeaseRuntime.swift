import Accounts
import Dispatch
import Gossip
import Leases
import Logging
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import ServiceLifecycle
import Settlement
import Store

/// The core of the leases with its I/O around it, as ``NodeRuntime`` is for the core of the node.
///
/// The core gets the leases whose provider has a worker. What is sold by hand is only shown.
final class LeaseRuntime: @unchecked Sendable {
  /// How long the queue sleeps at most: a clock that jumps shows itself then.
  private static let longestWait: Int64 = 10_000
  /// The shortest time between two timers in milliseconds.
  private static let shortestWait: Int64 = 5
  private static let mostDeliveries = 8192

  let node: NodeRuntime
  let accounts: AccountRuntime
  let supply: SupplyRuntime
  let keys: LeaseKeys
  let logs: LeaseLogs
  let logger: Logger
  /// The connection to this machine's worker; nil without one.
  let worker: WorkerLink?
  /// Opens the streams for checks and logs. Set once, before the first event.
  var opener: StreamOpener?
  /// Serves the streams of renters. Set once, before the first event.
  var server: StreamServer?

  /// The properties below are used on this queue only.
  var queue: DispatchQueue { accounts.queue }
  private(set) var core: LeaseCore
  private(set) var sales = SaleList()
  /// How the nodes deliver that have been connected since the start. For look-up only.
  private(set) var deliveries: [NodeID: Delivery] = [:]
  /// The leases that bids extend. Only needed where several leases could go on in what a bid buys.
  private var extensions: [OrderID: (lease: TradeID?, time: Timestamp)] = [:]
  /// The GPUs of this machine, as its worker knows them.
  private(set) var machine: WorkerMachine
  /// The providers that a buyer has asked about, and when first.
  private var interests: [NodeID: Timestamp] = [:]
  private var counterparties: [NodeID] = []
  private var timerDeadline = Timestamp.maximum
  private var isStopped = false

  /// - Parameter workerSocket: the path of the worker's socket; nil without a worker.
  init(accounts: AccountRuntime, directory: DataDirectory, workerSocket: String?, logger: Logger) throws {
    self.accounts = accounts
    supply = try SupplyRuntime(node: accounts.node, directory: directory, logger: logger)
    node = accounts.node
    self.logger = logger
    machine = WorkerMachine(node.genesis)
    keys = LeaseKeys(directory)
    logs = LeaseLogs(directory)
    worker = workerSocket.map { WorkerLink(path: $0, logger: logger) }
    core = LeaseCore(identity: accounts.identity, network: node.genesis.networkID)
    accounts.leases = self
  }

  var own: NodeID { node.own }

  // MARK: Input, from any thread

  /// Trades of this node have been settled, or were before its start.
  func settled(_ sales: [Sale]) {
    queue.async {
      for sale in sales { self.accounts.handle(.traded(sale.node(sale.terms.buyer == self.own ? .provider : .renter))) }
      for sale in sales { self.supply.sold(sale.trade, terms: sale.terms) }
      for sale in sales where self.sales.add(sale, now: NodeRuntime.now) { self.take(up: sale) }
      self.proceed()
    }
  }

  /// Takes the trades of this node that were settled before its start.
  func restore(_ sales: [Sale]) {
    settled(sales)
    queue.async { self.supply.leasesRestored() }
  }

  /// A peer is connected that says how it delivers.
  func greeted(_ node: NodeID, _ delivery: Delivery) {
    queue.async {
      // Anybody can greet under ever new keys.
      if self.deliveries.count >= Self.mostDeliveries { self.forgetStrangers() }
      self.deliveries[node] = delivery
      self.accounts.handle(.met(node))
      let sales = self.sales.with(node)
      guard !sales.isEmpty else { return }
      for sale in sales { self.take(up: sale) }
      self.handle(.met(node))
    }
  }

  /// A peer has sent a message about a lease.
  func heard(_ message: CounterpartyMessage, from node: NodeID) {
    switch message {
    case .lease(let bytes):
      queue.async {
        do throws(DocumentError) {
          self.handle(.received(try LeaseMessage(decoding: bytes), from: node))
        } catch {
          self.refuse(node, error)
        }
      }
    case .account(let bytes):
      queue.async {
        do throws(DocumentError) {
          self.accounts.handle(.received(try AccountMessage(decoding: bytes), from: node))
        } catch { self.refuse(node, error) }
      }
    case .streamRequest(let ticket): call(node, ticket)
    }
  }

  /// Gives the core an event. On the queue only.
  func handle(_ event: LeaseEvent) {
    var effects: [LeaseEffect] = []
    core.handle(event, now: NodeRuntime.now, into: &effects)
    perform(effects)
    proceed()
  }

  func onQueue<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
    await accounts.onQueue(body)
  }

  /// Takes the owner's settings. On the queue only.
  func go(by rules: LeaseRules) { core.rules = rules }

  /// A bid buys the hours after a lease.
  func extend(_ lease: TradeID?, by bid: OrderID) {
    queue.async {
      // No bid is open for longer than the horizon.
      let (now, horizon) = (NodeRuntime.now, self.node.genesis.limits.horizonMilliseconds)
      self.extensions = self.extensions.filter { now - $1.time < horizon }
      self.extensions[bid] = (lease, now)
    }
  }

  /// Connects with providers that a buyer asks about. On the queue only.
  ///
  /// - Returns: since when each is being dialled.
  func ask(about providers: Set<NodeID>) -> [NodeID: Timestamp] {
    for provider in providers where interests[provider] == nil { interests[provider] = NodeRuntime.now }
    proceed()
    return interests.filter { providers.contains($0.key) }
  }

  private func forgetStrangers() {
    let parties = Set(sales.all.flatMap { [$0.terms.provider, $0.terms.buyer] })
    deliveries = deliveries.filter { parties.contains($0.key) }
  }

  // MARK: Leases

  /// Gives the core a sale that a worker delivers, unless it has it.
  private func take(up sale: Sale) {
    let isRenter = sale.terms.buyer == own
    guard core.lease(sale.trade) == nil else { return }
    var kept = LeaseRecord()
    do {
      if let stored = try node.store.lease(sale.trade) { kept = try LeaseMessage(decoding: stored.record).record }
    } catch {
      logger.error(
        "what was kept of a lease is not readable; the other party has it",
        metadata: ["lease": "\(sale.trade.short())", "why": "\(error)"])
    }
    // A buyer whose node knows no leases gets its machine by hand.
    let hasWorker =
      isRenter ? deliveries[sale.terms.provider] == .worker : worker != nil && deliveries[sale.terms.buyer] != .unknown
    guard hasWorker || kept != LeaseRecord() else { return }
    releaseIfEnded(sale, kept)
    var effects: [LeaseEffect] = []
    core.handle(.settled(sale, kept: kept), now: NodeRuntime.now, into: &effects)
    if isRenter, kept.setup == nil, sale.terms.end > NodeRuntime.now {
      core.handle(.setUp(firstSetup(of: sale)), now: NodeRuntime.now, into: &effects)
    }
    perform(effects)
  }

  /// What a rented lease runs until its renter says something else: the provider's own image, or all that the lease runs
  /// which it extends.
  private func firstSetup(of sale: Sale) -> Setup {
    let own = Setup(trade: sale.trade, revision: 1, keys: keys.authorized())
    let extended = core.leases.filter { lease in
      lease.sale.canGoOn(in: sale) && !lease.record.hasEnd && core.successor(of: lease.sale) == nil
    }
    let wanted = extensions[sale.terms.bid]
    let fitting = extended.filter { lease in wanted.map { $0.lease == lease.sale.trade } ?? true }
    guard let former = fitting.first, fitting.count == 1 else { return own }
    guard let setup = former.record.setup?.setup else { return own }
    return Setup(
      trade: sale.trade, revision: 1, image: setup.image, command: setup.command, environment: setup.environment,
      keys: setup.keys, continues: former.sale.trade)
  }

  /// What follows from every change: who has to stay connected, and when to look again.
  func proceed() {
    let now = NodeRuntime.now
    interests = interests.filter { now < $0.value + Self.interestMilliseconds }
    // Only a provider's hello tells whether it has a worker.
    let strangers = sales.open(at: now).map(\.terms.provider).filter { $0 != own && deliveries[$0] == nil }
    let open =
      Set(core.counterparties(now: now) + strangers + interests.keys).sorted() + core.uninformed
      + accounts.core.uninformed
    if open != counterparties {
      counterparties = open
      node.post(.leasesOpen(with: open))
    }
    schedule(now: now)
  }

  /// Releases the remaining hours of a lease whose record, which is on disk, says that it has ended.
  private func releaseIfEnded(_ sale: Sale, _ record: LeaseRecord) {
    guard let time = record.ends.map(\.end.time).min() else { return }
    // The machine stops as soon as there is an end, whatever time that names.
    supply.leaseEnded(sale.trade, terms: sale.terms, at: min(time, NodeRuntime.now))
  }

  private func schedule(now: Timestamp) {
    guard core.nextWake != nil || !counterparties.isEmpty, !isStopped else { return }
    let due = min(core.nextWake ?? .maximum, now + Self.longestWait)
    // A timer that fires too early sets the next one.
    guard due < timerDeadline || timerDeadline < now else { return }
    timerDeadline = due
    queue.asyncAfter(deadline: .now() + .milliseconds(Int(max(Self.shortestWait, due - now)))) {
      guard self.timerDeadline == due, !self.isStopped else { return }
      self.timerDeadline = .maximum
      self.handle(.timer)
    }
  }

  // MARK: Effects

  private func perform(_ effects: [LeaseEffect]) { for effect in effects { perform(effect) } }

  private func perform(_ effect: LeaseEffect) {
    switch effect {
    case .keep(let message, let revision):
      let lease = StoredLease(trade: message.trade, record: message.encoded())
      let charge = core.lease(message.trade).map { Charge($0.sale, message.record) }
      node.writer.keep(.lease(lease)) {
        self.queue.async {
          self.handle(.kept(message.trade, revision: revision))
          guard let charge else { return }
          self.accounts.handle(.charged(charge))
          self.releaseIfEnded(charge.sale, message.record)
        }
      }
    case .send(let message, let counterparty): node.post(.tell(counterparty, .lease(message.encoded())))
    case .prepare(let sale, let ids, let setup, let former, let isPaused):
      let among = ids.isEmpty ? machine.ids(of: sale.terms.gpuClass) : ids
      var lease = WorkerLease(
        lease: sale.trade.hex, gpus: Int64(sale.terms.gpus), among: among, endMs: sale.terms.end.milliseconds,
        setup: LeaseSetupDocument(setup), after: former?.hex)
      lease.fetchMs = core.rules.fetchMilliseconds
      lease.isPaused = isPaused ? true : nil
      worker?.send(WorkerCommand(prepare: lease))
    case .stop(let trade): worker?.send(WorkerCommand(stop: trade.hex))
    case .check(let ready, _): check(ready)
    case .look(let trade): look(at: trade)
    case .tell(let trade, let notice): tell(trade, notice)
    case .refuse(let counterparty, let error): refuse(counterparty, error)
    }
  }

  func refuse(_ node: NodeID, _ error: DocumentError) {
    logger.warning(
      "a message about a lease or an account was refused", metadata: ["node": "\(node.short())", "why": "\(error)"])
  }

  private func tell(_ trade: TradeID, _ notice: LeaseNotice) {
    guard let lease = core.lease(trade) else { return }
    if notice == .ready, lease.own == .renter {
      logs.forget(olderThan: SaleList.memoryMilliseconds, except: sales.all.map(\.trade))
      keepLog(of: trade)
    }
    logger.info("a lease has changed", metadata: ["lease": "\(trade.short())", "what": "\(notice.name)"])
  }

  // MARK: The worker

  private func metered(_ meters: [String: LeaseMeter], machine name: String) {
    let now = NodeRuntime.now
    for time in accounts.service.note(machine.idsByClass, machine: name, nowMs: now.milliseconds) {
      node.writer.keep(.service(time)) {}
    }
    var effects: [LeaseEffect] = []
    for (id, meter) in meters.sorted(by: { $0.key < $1.key }) {
      if let trade = TradeID(hex: id) { core.handle(.metered(trade, Usage(meter)), now: now, into: &effects) }
    }
    perform(effects)
  }

  /// Takes what the worker says. On the queue only.
  private func workerSaid(_ report: WorkerReportDocument, isFirst: Bool) {
    if let uses = report.uses { machine.uses = uses }
    if let meters = report.meters { return metered(meters, machine: report.machine ?? "") }
    if let gpus = report.gpus, let running = report.running {
      machine.update(gpus)
      supply.machineChanged(gpus: machine.ids(in: node.genesis).mapValues { Int64($0.count) })
      guard isFirst else { return proceed() }
      let leases = running.compactMap { id, gpus in TradeID(hex: id).map { ($0, machine.leased(gpus)) } }
      return handle(.workerConnected(running: Dictionary(leases) { $1 }))
    }
    guard let trade = report.lease.flatMap({ TradeID(hex: $0) }), let outcome = report.outcome else { return }
    switch outcome {
    case .prepared: handle(.worker(trade, .prepared((report.gpus ?? []).map(LeasedGPU.init))))
    case .busy: handle(.worker(trade, .busy))
    case .failed: handle(.worker(trade, .failed(report.reason ?? "")))
    case .stopped: handle(.worker(trade, .stopped))
    }
  }
}

extension LeaseRuntime: Service {
  /// Keeps the connection to the worker until the node stops. Leases go on without the node.
  func run() async throws {
    try? await cancelWhenGracefulShutdown {
      guard let worker = self.worker else { return try await gracefulShutdown() }
      await worker.run { report, isFirst in self.queue.async { self.workerSaid(report, isFirst: isFirst) } }
    }
    await onQueue { self.isStopped = true }
  }
}

extension LeaseNotice {
  fileprivate var name: String {
    switch self {
    case .ready: "ready"
    case .endsSoon: "ends soon"
    case .ended: "ended"
    case .failed: "failed"
    }
  }
}
