import HTTPTypes
import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeFiles
import Purchasing

/// Plans and carries out purchases, for `rent`, `extend`, jobs and the page alike.
struct PurchaseFeature: NodeFeature {
  private let orders: OrderFeature
  private let planner: PurchasePlanner
  private let setups: PlannedSetups

  init(orders: OrderFeature, payments: AutomaticPayments) async throws {
    self.orders = orders
    planner = PurchasePlanner(quotes: orders.quotes, leases: orders.leases, spending: orders.spending)
    setups = try await PlannedSetups(leases: orders.leases)
    await DeliveryReporter(payments.ledger)
  }

  private var leases: LeaseRuntime { orders.leases }

  func addRoutes(to routes: inout Routes) {
    let searches = RunningSearches(planner: planner)
    routes.add(API.planPurchase) { call in
      let reportsProgress = call.prefers(API.progressPreference)
      let request = try await permitted(call.body())
      try await checkTokenCovers(request.atMostMicros)
      return try await searches.plans(for: request, reportsProgress: reportsProgress)
    }
    routes.add(API.purchase) { call in
      var order = try await call.body()
      guard let text = call.http.headers[.idempotencyKey] else {
        throw Problem.badRequest("a purchase needs an Idempotency-Key, with which you can ask for its outcome again")
      }
      try check(chainOf: order.terms)
      // It is the same request with or without this.
      let isWithdrawn = exchange(&order.isWithdrawn, with: false)
      let key = try IdempotencyKey(text, request: order, token: Caller.token)
      order.request = try await permitted(order.request)
      let run = PurchaseRun(
        order: order, key: key, isWithdrawn: isWithdrawn, planner: planner, orders: orders, setups: setups)
      return try await run.advance()
    }
  }

  func run() async throws {
    await Periodic.run(every: .seconds(600)) { await setups.forgetExpired() }
  }

  private func check(chainOf terms: PurchaseTerms) throws {
    guard let parts = terms.parts else { return }
    let isGapless = zip(parts, parts.dropFirst()).allSatisfy { $0.endMs == $1.startMs }
    guard (2...Chain.maximumParts).contains(parts.count), isGapless else {
      throw Problem.badRequest(
        "terms.parts must be 2 to \(Chain.maximumParts) parts that follow each other without a gap")
    }
  }

  /// The bid would be refused too, but perhaps only after hours of waiting for a machine.
  private func checkTokenCovers(_ budgetMicros: Int64?) async throws {
    guard let budgetMicros, let name = Caller.token,
      let leftMicros = try? await leases.tokens.document(of: name).leftMicros,
      leftMicros < budgetMicros
    else { return }
    let left = "\(Decimal.format(micros: leftMicros)) \(leases.node.genesis.currency)"
    throw Problem.token(name, "has only \(left) left, so set a limit of at most that")
  }

  /// A request that is valid, and limited to what the caller's token may buy.
  private func permitted(_ asked: PurchaseRequest) async throws -> PurchaseRequest {
    do { try asked.check(in: leases.node.genesis) } catch { throw Problem.badRequest("\(error)") }
    try await setups.checkSize(of: asked)
    if let name = asked.workspace, !WorkspaceDocument.isName(name) {
      throw Problem.badRequest("workspace is \"\(name.excerpt)\"; allowed: \(WorkspaceFolder.allowedNames)")
    }
    guard let token = Caller.token else { return asked }
    guard asked.workspace == nil else { throw Problem.token(token, "cannot use a workspace") }
    guard let machines = asked.machines, let allowed = try? await leases.tokens.document(of: token).gpuClasses
    else { return asked }
    guard machines.flatMap(\.gpuClasses).contains(where: allowed.contains) else {
      throw Problem.token(token, "cannot buy these GPUs; it is limited to \(allowed.joined(separator: ", "))")
    }
    var request = asked
    for index in machines.indices { request.machines?[index].gpuClasses.removeAll { !allowed.contains($0) } }
    return request
  }
}
