import Accounts
import Dispatch
import Gossip
import Leases
import Logging
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import Profiles
import Records
import ServiceLifecycle
import Settlement
import Store
import WorkerProtocol

/// Carries out what the ledger wants done with machines: it drives the worker, checks rented machines, and keeps logs.
final class LeaseRuntime: @unchecked Sendable {
  /// How long a new offer waits for the machine. It is shorter than a client's timeout.
  private static let offerPatience = Duration.seconds(25)

  let node: NodeRuntime
  let ledger: LedgerRuntime
  let supply: SupplyRuntime
  let keys: LeaseKeys
  let logs: LeaseLogs
  /// The streams that follow logs, and those that ask a machine something.
  let logQuota = StreamQuota(limit: 32)
  let questionQuota = StreamQuota(limit: 16)
  let logFollowers = LeaseTasks()
  let logger: Logger
  /// The connection to this machine's worker; nil without one.
  let worker: WorkerLink?
  /// Opens the streams for checks and logs. Set once, before the first event.
  var opener: StreamOpener?
  /// Serves the streams of renters. Set once, before the first event.
  var server: StreamServer?

  /// The properties below are used on this queue only.
  var queue: DispatchQueue { ledger.queue }
  var core: LeaseCore { ledger.core.leases }
  var sales: RecentSales { ledger.core.sales }
  /// The GPUs of this machine, as its worker knows them.
  private(set) var machine: WorkerMachine
  /// This node's part of its profile as a provider.
  private var listing: ProviderListing
  /// The providers that a buyer has asked about, and when first.
  private var interests: [NodeID: Timestamp] = [:]

  /// - Parameter workerSocket: the path of the worker's socket; nil without a worker.
  init(
    ledger: LedgerRuntime, directory: DataDirectory, workerSocket: String?, declared: ProfileSettings, logger: Logger
  ) throws {
    listing = ProviderListing(declared: declared)
    self.ledger = ledger
    self.logger = logger
    node = ledger.node
    supply = try SupplyRuntime(node: node, directory: directory, logger: logger)
    machine = WorkerMachine(node.genesis, health: workerSocket.map { MachineHealth(socket: $0, now: NodeRuntime.now) })
    keys = LeaseKeys(directory)
    logs = LeaseLogs(directory)
    worker = workerSocket.map { WorkerLink(path: $0, logger: logger) }
    ledger.leases = self
    // Before the node begins to trade, so that it accepts nothing until the worker has reported.
    if worker != nil { supply.machineChanged(machine.sellable) }
  }

  var own: NodeID { node.own }

  // MARK: Input, from any thread

  /// A peer has sent a message about a lease or an account.
  func heard(_ message: CounterpartyMessage, from node: NodeID) {
    if case .streamRequest(let ticket) = message {
      call(node, ticket)
    } else {
      ledger.post(.received(message, from: node))
    }
  }

  /// A bid buys the hours after a lease.
  func extend(_ lease: TradeID?, by bid: OrderID) {
    // No bid is open for longer than the horizon.
    ledger.post(.extends(bid, lease: lease, expiry: NodeRuntime.now + node.genesis.limits.horizonMilliseconds))
  }

  /// Takes the owner's new settings.
  func declare(_ settings: ProfileSettings) {
    queue.async {
      self.listing.declared = settings
      self.publishListing()
    }
  }

  /// This node has an offer, so its profile should state its terms.
  func noteOffer() {
    queue.async {
      self.listing.hasOffered = true
      self.publishListing()
    }
  }

  func onQueue<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value { await ledger.onQueue(body) }

  /// Waits a while for a worker that is starting or running its trial lease, since scripts offer right after a start.
  func waitWhileMachineIsUndecided() async {
    guard worker != nil else { return }
    let deadline = ContinuousClock.now + Self.offerPatience
    while await onQueue({ self.machine.health?.isUndecided == true }), ContinuousClock.now < deadline {
      guard (try? await Task.sleep(for: .milliseconds(50))) != nil else { return }
    }
  }

  // MARK: On the queue

  /// Gives the core an event.
  func handle(_ event: LeaseEvent) { ledger.handle(.lease(event)) }

  /// Connects with providers that a buyer asks about.
  ///
  /// - Returns: since when each is being dialled.
  func ask(about providers: Set<NodeID>) -> [NodeID: Timestamp] {
    for provider in providers where interests[provider] == nil { interests[provider] = NodeRuntime.now }
    ledger.updatePeers()
    return interests.filter { providers.contains($0.key) }
  }

  /// The providers that a buyer has asked about lately, ascending.
  func interestingProviders() -> [NodeID] {
    let now = NodeRuntime.now
    interests = interests.filter { now < $0.value + Self.interestMilliseconds }
    return interests.keys.sorted()
  }

  /// Updates the machines and terms in this node's profile, if they have changed.
  func publishListing() {
    listing.deposits = ledger.depositTerms
    guard let strangers = ledger.strangerAllowance,
      let change = listing.takeChange(machine: machine, policy: ledger.settings.policy, strangers: strangers)
    else { return }
    node.updateProfile { change.apply(to: &$0) }
  }

  /// Lets a rented lease run the provider's own image, until its renter says something else.
  func setUpByDefault(_ trade: TradeID) {
    var authorized: [String] = []
    do { authorized = try keys.authorized() } catch {
      logger.error(
        "a lease starts without ssh keys, so you cannot log in to it",
        metadata: ["lease": "\(trade.short())", "why": "\(error)"])
    }
    handle(.setUp(Setup(trade: trade, revision: 1, keys: authorized)))
  }

  func perform(_ effect: LeaseEffect) {
    switch effect {
    case .prepare(let sale, let ids, let setup, let former, let isPaused):
      prepare(sale, on: ids, setup, after: former, isPaused: isPaused)
    case .stop(let trade): stop(trade)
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
      supply.leaseEnded(trade, terms: lease.sale.terms, at: min(time, NodeRuntime.now))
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
    let after = machine.sellable
    if after != before { supply.machineChanged(after) }
  }

  /// Notes what the GPUs do; nil leaves that as it is.
  func changeUses(to uses: [GPUUseDocument]?) {
    if let uses { machine.uses = uses }
  }
}

extension LeaseRuntime: Service {
  /// Keeps the connection to the worker until the node stops. Leases go on without the node.
  func run() async throws {
    guard let worker else { return }
    async let timing: Void = Periodic.run(every: .seconds(1)) {
      await self.onQueue { self.changeMachine { $0.health?.advance(to: NodeRuntime.now) } }
    }
    await cancelWhenGracefulShutdown {
      await worker.run(
        nodeIDs: { await self.node.read { core, _ in core.ownKeys.map(\.hex) } },
        report: { report, isFirst in self.queue.async { self.workerSaid(report, isFirst: isFirst) } },
        lost: { problem in
          self.queue.async { self.changeMachine { $0.health?.disconnected(problem, now: NodeRuntime.now) } }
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
