import Accounts
import Claims
import Hummingbird
import Leases
import Market
import NIOCore
import NodeAPI
import NodeCore
import NodeCrypto
import Profiles

/// Holdings and claims.
struct ClaimRoutes: Sendable {
  let portfolio: Portfolio

  private var ledger: LedgerRuntime { portfolio.ledger }
  private var node: NodeRuntime { portfolio.node }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.holdings) { _ in await portfolio.holdings() }
    routes.add(API.claims) { request in
      try await request.page(of: claims(request), id: \.id)
    }
    routes.addResponse(API.grantClaim) { request in
      let asked = try await request.body()
      let isDryRun = asked.dryRun
      let granted = try await portfolio.grant(draft(asked), isDryRun: isDryRun)
      var response = try Response.json(granted, status: isDryRun ? .ok : .created)
      if !isDryRun { response.headers[.location] = "/v1/claims/\(granted.id)" }
      return response
    }
    routes.add(API.claim) { request in try await portfolio.document(of: claim(request)) }
    routes.add(API.instructClaim) { request in
      let file = try await claim(request)
      let asked = try await request.body()
      guard (asked.askMicros != nil) == (asked.action == .reprice), (asked.node != nil) == (asked.action == .transfer)
      else {
        throw Problem.badRequest(
          "ask_micros is required for reprice and node is required for transfer; other actions take neither")
      }
      var transferee: NodeID?
      if let other = asked.node { transferee = try await party(other) }
      let ask = try asked.askMicros.map(askPrice)
      return try await portfolio.perform(ClaimAction(asked.action), on: file, ask: ask, transferee: transferee)
    }
  }

  private func claims(_ request: RouteRequest<some Any>) async throws -> [ClaimDocument] {
    let isAll = try !request.isOwnScope()
    guard let digits = request.query("provider") else { return await portfolio.claims(isAll: isAll) }
    let provider = try await ledger.counterparty(digits)
    await ledger.outlooks(of: [provider])
    await ledger.ask([provider], opens: false)
    let keys = await ledger.read { $0.keys(of: provider).map(\.hex) }
    let claims = await portfolio.claims(isAll: isAll).filter { keys.contains($0.provider) }
    if claims.isEmpty, provider != node.own, await node.read({ core, _ in core.peer(provider) == nil }) {
      throw Problem.notNow(
        "The provider does not answer", "node \(provider.short()) cannot be reached, so its offers to you are unknown")
    }
    return claims
  }

  private func claim(_ request: RouteRequest<some Any>) async throws -> ClaimFile {
    let query = try IdentifierQuery("claim", request.parameter("id"))
    let found = await portfolio.files(matching: query)
    try query.only(among: found.map(\.id), hint: "`holdings all` lists them")
    return found[0]
  }

  /// A lender or an investor. It may never have been seen, since it needs no feed.
  private func party(_ text: String) async throws -> NodeID {
    guard let other = NodeID(hex: text.lowercased()) else { return try await ledger.counterparty(text) }
    return await node.read { core, _ in core.currentKey(of: other) }
  }

  // MARK: Requests

  /// A machine of this node's cluster; nil without a name.
  private func machine(named text: String?) async throws -> MachineName? {
    guard let text else { return nil }
    guard await portfolio.leases.machine.cluster?[MachineName(text)] != nil else {
      throw Problem.badRequest("machine is \"\(text.excerpt)\"; allowed: one that `standing machines` lists")
    }
    return MachineName(text)
  }

  private func draft(_ request: ClaimRequest) async throws -> ClaimDraft {
    try request.checkFields()
    let start = try request.startMs.map { try time($0, "start_ms") }
    let end = try request.endMs.map { try time($0, "end_ms") }
    guard request.kind != .share else {
      let gpuClass = try request.gpuClass.map { node.genesis.gpuClass(at: try node.genesis.requireClass(named: $0)).id }
      let period = Period(since: max(start ?? .zero, node.clock.now), until: try required(end, "end_ms"))
      guard period.since < period.until, period.until - period.since <= Claim.Earnings.longestMilliseconds else {
        throw Problem.badRequest(
          "the period must end in the future and last at most ten years")
      }
      return .share(
        Claim.Earnings(period: period, gpuClass: gpuClass, machine: try await machine(named: request.machine)),
        investor: try await party(required(request.node, "node")),
        basisPoints: try required(request.basisPoints, "basis_points"), capMicros: request.capMicros,
        priceMicros: request.priceMicros ?? 0)
    }
    let sale = try await sale(try required(request.lease, "lease").lowercased())
    let provider = sale.terms.provider
    await node.waitForTerms(of: [provider])
    let terms = await node.read { core, _ in core.profile(of: provider)?.profile.terms?.resale }
    var selection = HoursSelection()
    selection.gpus = request.gpus
    selection.start = start
    selection.end = end
    let lot = Int64(node.genesis.limits.lotGPUs)
    if let gpus = request.gpus, gpus < 1 || gpus % lot != 0 {
      throw Problem.badRequest("gpus is \(gpus); allowed: \(lot) or more\(lot > 1 ? ", in multiples of \(lot)" : "")")
    }
    let ask = try request.askMicros.map(askPrice)
    guard request.kind == .pledge else {
      return .resale(sale.trade, selection, ask: try required(ask, "ask_micros"), terms: terms)
    }
    let loanMicros = try required(request.priceMicros, "price_micros")
    let loan = Claim.Loan(
      dueTime: try time(required(request.dueMs, "due_ms"), "due_ms"),
      warningBasisPoints: request.warningBasisPoints ?? ClaimRequest.defaultWarningBasisPoints)
    return .pledge(
      sale.trade, selection, lender: try await party(required(request.node, "node")), loan,
      loanMicros: loanMicros,
      debtMicros: request.capMicros ?? loanMicros, ask: ask, terms: terms)
  }

  private func sale(_ digits: String) async throws -> Sale {
    let query = try IdentifierQuery("lease", digits)
    let found = await LedgerActor.run { ledger.core.sales.matching(digits) }
    try query.only(among: found.map(\.trade), hint: "`leases` lists them")
    return found[0]
  }

  private func required<Value>(_ value: Value?, _ name: String) throws(Problem) -> Value {
    guard let value else { throw .badRequest("\(name) is required") }
    return value
  }

  private func time(_ milliseconds: Timestamp, _ name: String) throws(Problem) -> Timestamp {
    guard let time = UInt64(exactly: milliseconds.milliseconds).flatMap(Timestamp.init(wire:)) else {
      throw .badRequest("\(name) is \(milliseconds); allowed: 0 to \(Timestamp.maximum)")
    }
    return time
  }

  private func askPrice(_ micros: Int64) throws -> Price {
    do {
      try OrderRules.check(Price(micros: micros), genesis: node.genesis)
    } catch {
      throw Problem.badRequest(error.description)
    }
    return Price(micros: micros)
  }

}

extension ClaimRequest {
  /// Refuses a field that means nothing for the request's kind, since its sender expects it to have an effect.
  fileprivate func checkFields() throws(Problem) {
    let fields: [(name: String, isGiven: Bool, kinds: [ClaimDocument.Kind])] = [
      ("lease", lease != nil, [.resale, .pledge]), ("gpus", gpus != nil, [.resale, .pledge]),
      ("ask_micros", askMicros != nil, [.resale, .pledge]), ("node", node != nil, [.share, .pledge]),
      ("price_micros", priceMicros != nil, [.share, .pledge]), ("cap_micros", capMicros != nil, [.share, .pledge]),
      ("due_ms", dueMs != nil, [.pledge]), ("warning_basis_points", warningBasisPoints != nil, [.pledge]),
      ("basis_points", basisPoints != nil, [.share]), ("gpu_class", gpuClass != nil, [.share]),
      ("machine", machine != nil, [.share]),
    ]
    guard let misplaced = fields.first(where: { $0.isGiven && !$0.kinds.contains(kind) }) else { return }
    throw .badRequest("\(misplaced.name) does not apply to a \(kind.rawValue)")
  }
}
