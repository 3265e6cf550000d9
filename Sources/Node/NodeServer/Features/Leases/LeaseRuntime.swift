import Accounts
import Coordination
import Dispatch
import Gossip
import Leases
import Logging
import Market
import NodeCore
import NodeCrypto
import NodeFiles
import Records
import ServiceLifecycle
import WorkerProtocol

/// Carries out what the ledger wants done with machines: it drives the worker, checks rented machines, and keeps logs.
@LedgerActor
final class LeaseRuntime {
  /// How long a new offer waits for the machine. It is shorter than a client's timeout.
  private nonisolated static let offerTimeout = Duration.seconds(25)

  let node: NodeRuntime
  let ledger: LedgerRuntime
  let paths: PathFinder
  let tokens: TokenBook
  let context: NodeContext
  let clock: NodeClock
  let keys: LeaseKeys
  let logs: LeaseLogs
  /// The streams that follow logs, and those that ask a machine something.
  let logQuota = StreamQuota(limit: 32)
  let questionQuota = StreamQuota(limit: 16)
  let logFollowers = LeaseTasks()
  let logger: Logger
  /// The connection to this machine's worker; nil without one.
  let worker: WorkerLink?
  private let machineChanges = ChangeSignal()
  private let tickets: StreamTickets
  /// Opens the streams for shells, checks and logs.
  private(set) lazy var opener = StreamOpener(transport: context.transport, routes: self, tickets: tickets)
  /// Serves the streams of renters.
  private(set) lazy var server = StreamServer(
    gate: self, workerSocket: worker?.path, tickets: tickets,
    networkFile: NetworkFileServer(file: node.genesis.file, clock: clock), logger: logger)

  private(set) lazy var ender = LeaseEnder(leases: self)
  let relistings: Relistings
  private(set) lazy var idleStopper = IdleStopper(leases: self)

  var core: LeaseCore { ledger.core.leases }
  var sales: RecentSales { ledger.core.sales }
  /// The GPUs of this machine, as its worker knows them.
  private(set) var machine: WorkerMachine
  /// Whether all sales and ends from before the start have been reported.
  private(set) var isRestored = false
  /// This node's part of its profile as a provider.
  private var listing: ProviderListing
  /// The router's addresses that the worker has been given over its present connection.
  var reportedRouter: [String] = []

  init(_ context: NodeContext, ledger: LedgerRuntime, paths: PathFinder, tokens: TokenBook)
    async
  {
    self.context = context
    self.ledger = ledger
    self.paths = paths
    self.tokens = tokens
    node = context.node
    clock = context.clock
    logger = context.logger
    listing = ProviderListing(declared: context.settings.section())
    keys = LeaseKeys(context.directory)
    logs = LeaseLogs(context.directory)
    tickets = StreamTickets(node: node)
    relistings = Relistings(node: node)
    let socket = context.settings.worker
    machine = WorkerMachine(node.genesis, health: socket.map { MachineHealth(socket: $0, now: context.clock.now) })
    worker = socket.map { WorkerLink(path: $0, clock: context.clock, logger: context.logger) }

    // For a node that an earlier version made.
    do { try keys.prepare() } catch {
      logger.warning("the ssh key for rented machines could not be created", metadata: ["why": "\(error)"])
    }
    // Before the node begins to trade, so that it accepts nothing until the worker has reported.
    if worker != nil { reportMachine() }
    ledger.observe { self.ledgerUpdated($0) }
    node.acceptStream.set { [server] in server.accept($0.stream, from: $0.node) }
    await node.observe { self.nodeUpdated($0) }
    await node.handle(.delivering(worker == nil ? .byHand : .worker))
  }

  var own: NodeID { node.own }

  // MARK: Input

  @WriterActor private func nodeUpdated(_ update: NodeUpdate) {
    switch update {
    case .beginning:
      let hasOffer = node.core.book.orders(ownedBy: node.own).contains { $0.order.side == .offer }
      if hasOffer { LedgerActor.post { self.noteOffer() } }
    case .wrote(_, let operations) where operations.contains(where: \.placesOffer):
      LedgerActor.post { self.noteOffer() }
    case .heard(.streamRequest(let ticket), let renter): Task { await call(renter, ticket) }
    default: break
    }
  }

  private func ledgerUpdated(_ update: LedgerUpdate) {
    switch update {
    case .started:
      isRestored = true
      publishListing()
    case .termsChanged: publishListing()
    case .sold(let sale): reportSupply(.sold(sale.trade, sale.terms))
    case .cancelled(let sale): reportSupply(.leaseEnded(sale.trade, at: .zero))
    case .lease(let effect): perform(effect)
    case .counterparties, .traded, .needsSetup, .needsWallet, .callWallet, .changed: break
    }
  }

  /// A bid buys the hours after a lease.
  nonisolated func extend(_ lease: TradeID?, by bid: OrderID) {
    // No bid is open for longer than the horizon.
    ledger.post(.extends(bid, lease: lease, expiry: clock.now + node.genesis.limits.horizonMilliseconds))
  }

  /// Takes the owner's new settings.
  func declare(_ settings: ProfileSettings) {
    listing.declared = settings
    publishListing()
  }

  /// This node has an offer, so its profile should state its terms.
  private func noteOffer() {
    listing.hasOffered = true
    publishListing()
  }

  /// Waits a while for a worker that is starting or running its trial lease, since scripts offer right after a start.
  nonisolated func waitWhileMachineIsUndecided() async {
    guard worker != nil else { return }
    await machineChanges.waitUntil(atMost: Self.offerTimeout) { await machine.health?.isUndecided != true }
  }

  /// Waits a moment for hours that this node has just given back, since a purchase should find them.
  nonisolated func waitForRelistings(of classes: Set<String>) async {
    guard relistings.isExpectingAny else { return }
    await relistings.wait(forClasses: classes, leadMs: core.rules.immediateMilliseconds)
  }

  /// Gives the core an event.
  func handle(_ event: LeaseEvent) { ledger.handle(.lease(event)) }

  /// Updates the machines and terms in this node's profile, if they have changed.
  private func publishListing() {
    listing.deposits = ledger.depositTerms
    listing.takesLightning = ledger.core.accounts.lightningStatus.issuesInvoices
    guard let strangers = ledger.strangerAllowance,
      let change = listing.takeChange(machine: machine, policy: ledger.settings.policy, strangers: strangers)
    else { return }
    node.updateProfile { change.apply(to: &$0) }
  }

  private func perform(_ effect: LeaseEffect) {
    switch effect {
    case .prepare(let sale, let ids, let setup, let former, let isPaused):
      prepare(sale, on: ids, setup, after: former, isPaused: isPaused)
    case .stop(let trade): sendAfterStart(.stop(lease: WorkerLeaseID(trade)))
    case .interrupt(let trade, let time): sendAfterStart(.interrupt(lease: WorkerLeaseID(trade), endMs: time))
    case .prefetch(let images): worker?.send(.prefetch(images: images))
    case .check(let ready, _): check(ready)
    case .look(let trade): look(at: trade)
    case .probe(let trade): probe(trade)
    case .askWhetherDone(let trade): askWhetherDone(trade)
    case .tell(let trade, let notice): tell(trade, notice)
    case .keep, .send, .booked, .refuse: preconditionFailure("the ledger carries these out itself")
    }
  }

  private func tell(_ trade: TradeID, _ notice: LeaseNotice) {
    guard let lease = core.lease(trade) else { return }
    if notice == .ready, lease.own == .renter {
      logs.forget(olderThan: core.rules.memoryMilliseconds, except: sales.trades)
      keepLog(of: lease)
    }
    if lease.own == .provider, let time = lease.endTime {
      reportSupply(.leaseEnded(trade, at: min(time, clock.now)))
    }
    logger.info("a lease has changed", metadata: ["lease": "\(trade.short())", "what": "\(notice.name)"])
  }

  // MARK: The worker

  /// Changes what is known of the machine, and tells the core if that changes what can be sold.
  func changeMachine(_ change: (inout WorkerMachine) -> Void) {
    let before = machine.sellable
    change(&machine)
    // Before offers go back on sale, so that they are not bought by an outdated profile.
    publishListing()
    if machine.sellable != before { reportMachine() }
    machineChanges.signal()
  }

  /// Reports reach the node's core in the order of the calls.
  func reportSupply(_ event: SupplyEvent) { WriterActor.post { [node] in node.handle(.supply(event)) } }

  private func reportMachine() {
    let sellable = machine.sellable
    reportSupply(.machineChanged(gpus: sellable.gpus, availability: sellable.availability, cluster: sellable.cluster))
  }

  /// Notes what the GPUs do; nil leaves that as it is.
  func changeUses(to uses: [GPUUseDocument]?) {
    if let uses { machine.uses = uses }
  }

  /// Keeps the connection to the worker until the node stops. Leases continue without the node.
  nonisolated func followWorker() async {
    guard let worker else { return }
    async let timing: Void = Periodic.run(every: .seconds(1)) {
      await LedgerActor.run { self.changeMachine { $0.health?.advance(to: self.clock.now) } }
      await self.reportCutOffRenters()
      await self.reportRouter()
    }
    await cancelWhenGracefulShutdown {
      await worker.run(
        nodeIDs: { await self.node.read { core, _ in core.ownKeys.map(\.hex) } },
        report: { report, isFirst in LedgerActor.post { self.workerSaid(report, isFirst: isFirst) } },
        lost: { problem in
          LedgerActor.post { self.changeMachine { $0.health?.disconnected(problem, now: self.clock.now) } }
        })
    }
    await timing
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
