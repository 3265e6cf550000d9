import Hummingbird
import NodeAPI

/// The node's HTTP API: a fixed table of routes, served on a Unix socket that only the node's user can open, and on TCP
/// to clients that ``HTTPAccess`` accepts.
struct APIServer: Sendable {
  /// The largest body of a request in bytes.
  static let maximumBodyBytes = 64 << 10

  let operations: NodeOperations
  let reloader: ConfigurationReloader
  let dashboard = DashboardRequests()
  private let tokens: any TokenAuthority
  private let waker: any RequestWaker
  private let keyedRequests: KeyedRequests
  private(set) var routes = Routes()

  init(
    _ context: NodeContext, features: [any NodeFeature], tokens: any TokenAuthority, waker: any RequestWaker,
    log: NodeLog, requestStop: @escaping @Sendable () -> Void
  ) async {
    self.tokens = tokens
    self.waker = waker
    keyedRequests = KeyedRequests(node: context.node)
    operations = NodeOperations(context, features: features, log: log)
    reloader = ConfigurationReloader(
      source: context.configuration, settings: context.settings, operations: operations, log: log)
    let status = StatusSource(
      runtime: context.node, listen: context.listening.description, startedAt: context.clock.now, operations: operations
    )
    var sources: [any EventSource] = [status]
    for feature in features {
      feature.addRoutes(to: &routes)
      if let source = await feature.makeEventSource() { sources.append(source) }
    }
    EventRoutes(events: context.events, sources: sources, genesis: context.node.genesis).addRoutes(to: &routes)
    routes.add(API.status) { _ in await status.document() }
    routes.add(API.reloadSettings) { [reloader] _ in
      switch await reloader.reload() {
      case .refused(let reason): throw Problem.notNow("The settings were not reloaded", reason)
      case .applied(let needsRestart):
        var document = await status.document()
        document.needsRestart = needsRestart.isEmpty ? nil : needsRestart
        return document
      }
    }
    routes.add(API.stop) { _ in
      requestStop()
      return await status.document()
    }
  }

  /// The routes behind their middleware.
  ///
  /// - Parameter strangers: those of a TCP listener; nil on the Unix socket, which only the node's user can open.
  func router(strangers: HTTPStrangers?) -> Router<APIRequestContext> {
    let access = strangers?.access
    let rates = RequestRates()
    let connections = strangers.map { TokenConnections(tokens: tokens, strangers: $0, rates: rates) }
    let table = RouteTable(addingRoutes(to: Router(context: APIRequestContext.self), access: access))
    let router = Router(context: APIRequestContext.self, options: .autoGenerateHeadEndpoints)
    router.add(middleware: RequestMetricsMiddleware(instruments: operations.instruments))
    if access != nil { router.add(middleware: BrowserRulesMiddleware()) }
    router.add(middleware: QueryMiddleware())
    router.add(middleware: ProblemMiddleware())
    if let access {
      router.add(middleware: FailedLoginMiddleware(rates: rates))
      router.add(middleware: AccessMiddleware(access: access))
    }
    router.add(middleware: TokenMiddleware(tokens: tokens, connections: connections, routes: routes))
    router.add(middleware: MethodMiddleware(table: table))
    if access != nil { router.add(middleware: JSONMiddleware()) }
    return addingRoutes(to: router, access: access)
  }

  private func addingRoutes(to router: Router<APIRequestContext>, access: HTTPAccess?) -> Router<APIRequestContext> {
    let site = SiteRoutes(dashboard: dashboard, access: access)
    site.addFiles(to: router)
    OperationRoutes(operations: operations).addRoutes(to: router)
    var routes = routes
    site.addRoutes(to: &routes)
    for route in routes.entries {
      guard let method = HTTPRequest.Method(route.method.rawValue) else { preconditionFailure("an invalid method") }
      router.on(RouterPath("/v1/\(route.path)"), method: method) { [waker, keyedRequests] request, context in
        try await waker.respond(needing: route.need(of: request), waitingAtMost: route.longestWait) {
          try await keyedRequests.respond(to: request, context: context, by: route)
        }
      }
    }
    return router
  }
}
