import Hummingbird

/// The node's HTTP API: a fixed table of routes, served on a Unix socket that only the node's user can open, and on TCP
/// to clients that ``HTTPAccess`` accepts.
///
/// The folders beside this file are the topics. Each adds its routes in an extension of this type, and its documents in
/// one of ``DocumentBuilder``.
struct APIServer: Sendable {
  /// The largest body of a request in bytes.
  static let maximumBodyBytes = 64 << 10

  let runtime: NodeRuntime
  let status: StatusSource
  let events: EventHub
  let keyedOrders: KeyedOrders
  let tokens: TokenBook
  /// The node's leases; without them there are no routes for them.
  let leases: (any LeaseDesk)?
  /// The same for its accounts.
  var ledger: LedgerRuntime?
  /// The same for its wallet.
  var wallet: WalletRuntime?
  let standing: StandingRuntime
  let dashboard = DashboardRequests()
  let requestStop: @Sendable () -> Void
  var spotIndex: SpotIndexSource { standing.spotIndex }

  /// The routes behind their middleware.
  ///
  /// - Parameter access: who may use the API; nil on the Unix socket, which only the node's user can open.
  func router(access: HTTPAccess?) -> Router<BasicRequestContext> {
    let table = RouteTable(routes(in: Router(context: BasicRequestContext.self), access: access))
    let router = Router(context: BasicRequestContext.self, options: .autoGenerateHeadEndpoints)
    router.add(middleware: RequestMetricsMiddleware(instruments: status.operations.instruments))
    if access != nil { router.add(middleware: BrowserRulesMiddleware()) }
    router.add(middleware: QueryMiddleware())
    router.add(middleware: ProblemMiddleware())
    if let access { router.add(middleware: AccessMiddleware(access: access)) }
    router.add(middleware: TokenMiddleware(tokens: tokens))
    router.add(middleware: MethodMiddleware(table: table))
    if access != nil { router.add(middleware: JSONMiddleware()) }
    return routes(in: router, access: access)
  }

  private func routes(in router: Router<BasicRequestContext>, access: HTTPAccess?) -> Router<BasicRequestContext> {
    addSiteRoutes(router, access: access)
    addOperationRoutes(router)
    let api = router.group("v1")
    addOrderRoutes(api)
    addStandingRoutes(api)
    addEventRoutes(api)
    addBookRoutes(api)
    addProfileRoutes(api)
    addTradeRoutes(api)
    if let leases { addLeaseRoutes(api, leases) }
    addRentingRoutes(api)
    addJobRoutes(api)
    if let ledger {
      addPaymentMethodRoutes(api, ledger)
      addMoneyRoutes(api, ledger)
      addInvoiceRoutes(api, ledger)
      addClaimRoutes(api, ledger.portfolio)
    }
    if let wallet { addWalletRoutes(api, wallet) }
    addQuoteRoutes(api)
    addMarketDataRoutes(api)
    addSuggestedPriceRoutes(api)
    addRecordRoutes(api)
    addKeyRoutes(api)
    addTokenRoutes(api)
    addNodeRoutes(api)
    addPingRoutes(api)
    addNoticeRoutes(api)
    addVerificationRoutes(api)
    return router
  }
}
