import Market
import NodeMetrics

/// The node's features. Each is created after those that it depends on.
struct Features {
  /// Settings and metrics are needed before any feature exists. `config` shows the settings in this order.
  static let types: [any NodeFeature.Type] = [
    NoticeRuntime.self, SupplyDriver.self, LeaseRuntime.self, LedgerRuntime.self, WalletRuntime.self,
    LightningRuntime.self, AutomaticPayments.self, StandingRuntime.self, RelayRuntime.self, PathFinder.self,
    PortMappingFeature.self, SpendingLimit.self, TokenBook.self,
    TagTimeouts.self, Portfolio.self, MarketFeature.self, OrderFeature.self,
    PurchaseFeature.self, EvidenceFeature.self, KeyFeature.self, JobFeature.self, WorkspaceFeature.self,
    ServiceFeature.self, RunnerFeature.self, JoiningFeature.self, BackupFeature.self, RestoreFeature.self,
    TeamFeature.self, RentalFeature.self, PauseFeature.self, DeskFeature.self, ActivityFeature.self, RestFeature.self,
    MachineFeature.self,
  ]
  static let settingsSections = types.flatMap { $0.settingsSections }
  static let metrics = NodeMetricsCatalog.kernel + types.flatMap { $0.metrics }

  /// They stop in reverse order.
  let all: [any NodeFeature]
  let tokens: TokenBook
  let rest: RestFeature

  init(_ context: NodeContext) async throws {
    let notices = try NoticeRuntime(context)
    let ledger = try await LedgerRuntime(context)
    tokens = try TokenBook(context, ledger: ledger)
    let market = MarketFeature(node: context.node, ledger: ledger, gate: await CatchUpGate(node: context.node))
    let relays = try await RelayRuntime(context, ledger: ledger) { [isServer = context.isServer] in
      $0.relayLimits(isServer: isServer)
    }
    let paths = PathFinder(context, relays: relays)
    let leases = await LeaseRuntime(context, ledger: ledger, paths: paths, tokens: tokens)
    let wallet = try await WalletRuntime(context, ledger: ledger)
    let lightning = await LightningRuntime(context, ledger: ledger)
    let payments = await AutomaticPayments(deposits: wallet, lightning: lightning)
    let portfolio = Portfolio(leases: leases)
    let standing = try await StandingRuntime(context, leases: leases, spotIndex: market.spotIndex, gate: market.gate)
    let spending = SpendingLimit(context, ledger: ledger)
    let tags = try await TagTimeouts(node: context.node, standing: standing, tokens: tokens)
    let orders = OrderFeature(
      standing: standing, payments: payments, tokens: tokens, tags: tags, spending: spending, gate: market.gate)
    let jobs = JobFeature(directory: context.directory, bills: await JobBills(leases: leases))
    let services = ServiceFeature(directory: context.directory)
    let workspaces = WorkspaceFeature(directory: context.directory, leases: leases)
    let claimNotices = await ClaimNotices(portfolio: portfolio)
    let backups = BackupFeature(context, ledger: ledger)
    let restores = RestoreFeature(leases: leases, context: context)
    await notices.follow([
      LeaseNotices(leases: leases), wallet, lightning, claimNotices, jobs, services, workspaces, market, backups,
      restores, SpeedWatch(leases: leases), BookingNotices(leases: leases),
    ])
    rest = await RestFeature(
      context, gate: market.gate, payments: payments, sources: [standing, relays, ledger, wallet, jobs, services])
    all = [
      leases, ledger, wallet, lightning, payments, relays, standing.supply, standing, notices, tokens, portfolio,
      market, tags, orders, paths, spending,
      RentalFeature(leases: leases),
      MachineFeature(rentals: RentalFeature(leases: leases), directory: context.directory),
      PortMappingFeature(context, relays: relays),
      try await PurchaseFeature(orders: orders, payments: payments),
      EvidenceFeature(portfolio: portfolio),
      KeyFeature(node: context.node, ledger: ledger, wallet: wallet, lightning: lightning),
      jobs,
      workspaces,
      services,
      backups,
      restores,
      RunnerFeature(directory: context.directory, logger: context.logger),
      JoiningFeature(node: context.node, directory: context.directory),
      TeamFeature(context, tokens: tokens),
      await PauseFeature(context),
      DeskFeature(portfolio: portfolio),
      try await ActivityFeature(context, ledger: ledger, notices: notices),
      rest,
    ]
  }
}

extension ConfigurationSource {
  /// The source of all features' settings.
  package init(flags: [String: [String]], environment: [String: String], path: String, genesis: Genesis) {
    self.init(flags: flags, environment: environment, path: path, genesis: genesis, sections: Features.settingsSections)
  }
}

extension NodeInstruments {
  /// The instruments of a node with all features.
  package convenience init() { self.init(metrics: Features.metrics) }
}
