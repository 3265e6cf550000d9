import Coordination
import HTTPTypes
import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Store

/// Placing, amending, cancelling and explaining orders.
struct OrderFeature: NodeFeature {
  private static let standingWarning =
    "a standing offer keeps these hours on sale and will undo this change; use `standing` to change it"

  private static let catchUpWarning =
    "the node is catching up with the market, and matches this order once it has caught up"

  /// The preference of a program that needs only an order's id.
  private static let minimalAnswer: String = "return=minimal"

  private static let longestWaitMs: Int = 10_000

  /// The kind of the problem with which a bid is refused while its deposit is on its way.
  static let pendingDeposit = "deposit"

  let leases: LeaseRuntime
  private let gate: CatchUpGate
  private let node: NodeRuntime
  private let standing: StandingRuntime
  private let payments: AutomaticPayments
  private let tokens: TokenBook
  private let tags: TagTimeouts
  let spending: SpendingLimit
  let keyedOrders: KeyedOrders
  private let demands: DemandResolver
  let quotes: QuoteRoutes

  init(
    standing: StandingRuntime, payments: AutomaticPayments, tokens: TokenBook, tags: TagTimeouts,
    spending: SpendingLimit, gate: CatchUpGate
  ) {
    self.gate = gate
    self.standing = standing
    self.payments = payments
    self.tokens = tokens
    self.tags = tags
    self.spending = spending
    leases = standing.leases
    node = leases.node
    keyedOrders = KeyedOrders(runtime: node)
    demands = DemandResolver(node: node)
    quotes = QuoteRoutes(payments: payments, gate: gate, paths: standing.leases.paths)
  }

  func addRoutes(to routes: inout Routes) {
    quotes.addRoutes(to: &routes)
    routes.add(API.preview) { request in
      let order = try await request.body()
      return try await OrderPreview(leases: leases, confirmAboveMicros: spending.confirmAboveMicros).document(
        for: order)
    }
    routes.addResponse(API.placeOrder) { request in try await place(request) }
    routes.addList(API.orders) { request in
      let filter = try OrderFilter(request, in: node.genesis)
      guard try request.isOwnScope() else {
        let open = await BookRoutes(node: node).openOrderIDs { filter.includes($0, canTrade: true) }
        return Listing(try request.page(of: open, id: \.hex)) { ids in
          await node.document { ids.compactMap($0.openOrder) }
        }
      }
      let before = try request.query("before").map { text in
        guard let id = OrderID(hex: text) else { throw Problem.notInList(text) }
        return id
      }
      return Listing(try await filter.ownOrders(of: node, limit: request.limit() ?? .max, before: before)) { ids in
        await leases.ledger.markingLapses(in: node.document { ids.compactMap($0.ownOrder) }).map(tokens.marked)
      }
    }
    routes.add(API.order) { request in
      let id = try await identifier(request)
      if let waitMs = try request.number("wait_ms", allowed: 0...Self.longestWaitMs) {
        await node.waitUntil(atMost: .milliseconds(waitMs)) { $0.hasOutcome(id) }
      }
      return try await leases.ledger.markingLapses(in: [document(of: id)])[0]
    }
    routes.add(API.cancelOrders) { request in
      try tokens.requireTrading()
      let filter = try OrderFilter(try await request.body(), in: node.genesis)
      return try await cancel(filter.ownOrders(of: node))
    }
    routes.add(API.cancelOrder) { request in
      let id = try await identifier(request)
      try await refuseUnlessChangeable(id)
      try await standing.cancel(id)
      var answer = try await document(of: id)
      if await standing.keeps(id) { answer.warnings = [Self.standingWarning] }
      return answer
    }
    routes.add(API.amendOrder) { request in
      let id = try await identifier(request)
      try await refuseUnlessChangeable(id)
      return try await amendOrderOrReplacements(id, by: try await request.body())
    }
    routes.add(API.checkOrder) { request in try await check(try await request.body()) }
    routes.add(API.checkAmendment) { request in
      let id = try await identifier(request)
      let change = try await request.body()
      return try await check(targets(of: change, to: id)[0], by: change)
    }
    routes.add(API.why) { request in
      let id = try await identifier(request)
      let answer = await WriterActor.run {
        let explanation = node.explain(id)
        return node.document { $0.why(id, explanation: explanation) }
      }
      guard let answer else {
        throw Problem.notFound("order \(id) is not open; `orders` shows what happened to it")
      }
      return answer
    }
  }

  /// `POST /v1/orders`: 201 for a new order, 200 for one that was placed before under the same key.
  private func place(_ request: RouteRequest<OrderRequest>) async throws -> Response {
    let asked = try await request.body()
    let key = try request.http.headers[.idempotencyKey].map {
      try IdempotencyKey($0, request: asked, token: Caller.token)
    }
    let isMinimal = request.prefers(Self.minimalAnswer)
    let (id, doubts) = try await place(asked, under: key, looksForMistakes: !isMinimal)
    let location: HTTPFields = [.location: "/v1/orders/\(id.hex)"]
    let status: HTTPResponse.Status = doubts == nil ? .ok : .created
    if isMinimal { return Response(status: status, headers: location + [.preferenceApplied: Self.minimalAnswer]) }
    var answer = try await document(of: id).repeatingFigures(of: asked.requirements)
    answer.gpusOnOffer = doubts?.gpusOnOffer
    answer.warnings = doubts.flatMap { $0.warnings.isEmpty ? nil : $0.warnings }
    var response = try Response.json(answer, status: status)
    response.headers += location
    return response
  }

  /// Places an order within the caller's budget, after the deposits that it needs.
  ///
  /// - Returns: no doubts for an order that was placed before under the same key.
  func place(_ asked: OrderRequest, under key: IdempotencyKey?, looksForMistakes: Bool = true) async throws -> (
    id: OrderID, doubts: DocumentBuilder.Doubts?
  ) {
    let (lease, token) = (try await extendedLease(of: asked), Caller.token)
    let label = try OrderLabel.ofCaller(tag: asked.tag)
    if let token, asked.resells != nil { throw Problem.token(token, "cannot resell hours") }
    if let label, label.tag != nil { await tags.renew(label) }
    if asked.side == .bid, lease == nil { await leases.waitForRelistings(of: Set(asked.gpuClasses)) }
    let ticket = key?.digest.hex ?? Hex.encode(Sodium.randomBytes(count: 16))
    defer { spending.release(ticket) }
    var found = DocumentBuilder.Doubts()
    func read() async -> Result<OrderCommand, Problem> {
      do throws(Problem) {
        var command = try await placing(asked)
        if case .place(let body, _, _) = command { try await spending.reserve(body, ticket: ticket) }
        if let token { try await tokens.reserve(command, ticket: ticket, for: token) }
        let prepayment = try await prepay(for: command)
        // Times that count from now have moved on. What the bid can cost has not.
        if prepayment.hasWaited { command = try await placing(asked) }
        let displaced = try await makeRoom(for: command)
        if looksForMistakes { found = await doubts(about: command) }
        found.warnings += Self.warnings(displacing: displaced) + prepayment.warnings
        return .success(command)
      } catch { return .failure(error) }
    }
    let outcome =
      if let key { await keyedOrders.place(key, label: label, read) } else {
        await keyedOrders.place(label: label, read)
      }
    // A token's bid must not take over one of the owner's machines by chance.
    if case .placed(let id) = outcome, asked.extends != nil || token != nil { leases.extend(lease, by: id) }
    if case .placed(let id) = outcome, let trade = asked.resells.flatMap({ TradeID(hex: $0) }) {
      await leases.ledger.handle(.sublet(id, of: trade))
    }
    if let token { tokens.conclude(ticket, of: token, outcome) }
    if case .known(let id) = outcome { return (id, nil) }
    return (try outcome.order(), found)
  }

  /// Makes the deposits and prepayments that a bid needs.
  ///
  /// - Returns: the warnings for the order, and whether time has passed.
  private func prepay(for command: OrderCommand) async throws(Problem) -> (warnings: [String], hasWaited: Bool) {
    guard case .place(.bid(let bid), let isApart, _) = command, payments.isOn else {
      return ([], false)
    }
    // The best offer may be missing. The wallets cover the resting bid once the book is whole.
    guard await !waitsForCatchUp(command) else { return ([], false) }
    if let refusal = await node.refusal(ofTrying: command) {
      throw Problem(refusal)
    }
    switch await payments.prepay(for: bid, isApart: isApart) {
    case .notNeeded: return ([], false)
    case .made: return ([], true)
    case .failed(let provider, let reason)
    where bid.timeInForce.isImmediate && bid.requirements.demands.providers == [provider]:
      // The provider would ignore the bid, and its public record would get the blame.
      throw .badOrder("provider \(provider.short()) needs payment in advance. \(reason)")
    case .refused(let reason), .failed(_, let reason):
      return (["The best offer needs payment in advance. \(reason)"], false)
    case .pending(let purchase):
      let money = if case .deposit = purchase { "deposit with" } else { "Lightning payment to" }
      let waiting = "The \(money) \(purchase.provider.short()) is not confirmed yet"
      guard bid.timeInForce.isImmediate else { return (["\(waiting). The bid can buy from it afterwards."], true) }
      throw Problem(
        status: .serviceUnavailable, kind: Self.pendingDeposit, title: waiting,
        detail: "nothing was bought; try again in a moment")
    }
  }

  private func makeRoom(for command: OrderCommand) async throws(Problem) -> [OrderID] {
    do {
      return try await standing.makeRoom(for: command)
    } catch {
      throw Problem.notNow("The offer was not placed", "\(error)")
    }
  }

  private static func warnings(displacing offers: [OrderID]) -> [String] {
    guard !offers.isEmpty else { return [] }
    let ids = offers.map { $0.short(10) }.joined(separator: ", ")
    return [
      "this offer replaces the hours of these suspended offers, which the node had relisted automatically: \(ids)"
    ]
  }

  /// The lease that a bid extends; nil for none.
  private func extendedLease(of request: OrderRequest) async throws -> TradeID? {
    guard let text = request.extends, text != OrderRequest.newMachine else { return nil }
    guard let lease = await leases.rentedLease(withID: text), request.side == .bid else {
      throw Problem.badRequest(
        "extends is \"\(text.excerpt)\", but it must be the id of a lease that this node rents, and only a bid can "
          + "have it")
    }
    return lease.id
  }

  /// What looks like a mistake in an order. It is worked out before the order is in the book, where it would be compared
  /// with itself.
  @WriterActor private func doubts(about command: OrderCommand, isSublet: Bool = false) -> DocumentBuilder.Doubts {
    guard case .place(let body, _, _) = command else { return DocumentBuilder.Doubts() }
    var doubts = node.document { $0.doubts(about: body, isSublet: isSublet) }
    if node.core.isPaused { doubts.warnings.append("trading is paused, so this order trades only after `resume`") }
    if waitsForCatchUp(command) { doubts.warnings.append(Self.catchUpWarning) }
    return doubts
  }

  /// Whether the core would hold back the order's matching until the book is whole.
  @WriterActor private func waitsForCatchUp(_ command: OrderCommand) -> Bool {
    guard case .place(_, _, let placement) = command, !placement.allowsPartialMarket else { return false }
    return !node.core.hasWholeBook
  }

  /// `POST /v1/check`: refuses what would be refused, and places nothing.
  private func check(_ request: OrderRequest) async throws -> OrderCheckDocument {
    let command = try await placing(request)
    let displaced = await standing.offersGivingWay(to: command)
    let refusal = await node.refusal(ofTrying: command)
    if let refusal, displaced.isEmpty || !refusal.isAboutOpenGPUs { throw Problem(refusal) }
    let ownDoubts = await doubts(about: command, isSublet: request.resells != nil).warnings
    var warnings = Self.warnings(displacing: displaced)
    if case .place(.bid(let bid), let isApart, _) = command {
      let pieces = await quotes.quote(bid, QuoteOptions(isApart: isApart)).cheapest.pieces
      warnings += pieces.deliveryWarnings + pieces.creditWarnings
    }
    return OrderCheckDocument(doubts: ownDoubts, warnings: warnings)
  }

  /// `POST /v1/orders/{id}/check`: the same for a change to one of our orders.
  private func check(_ id: OrderID, by request: AmendRequest) async throws -> OrderCheckDocument {
    var (before, body, warnings) = try await amended(id, by: request)
    if case let micros = body.totalMicros(in: node.genesis),
      micros > max(spending.confirmAboveMicros, before.body.totalMicros(in: node.genesis))
    {
      warnings.append("The order would then be for \(CostText.format(micros: micros)) \(node.genesis.currency).")
    }
    let refusal = await node.refusal(ofTrying: .amend(id, body, isApart: request.apart))
    if let refusal { throw Problem(refusal) }
    return await OrderCheckDocument(doubts: warnings, warnings: standing.keeps(id) ? [Self.standingWarning] : [])
  }

  /// Cancels orders together, in as few entries as hold them.
  private func cancel(_ ids: [OrderID]) async throws -> [OrderDocument] {
    let resales = Set(await node.read { core, _ in ids.filter(core.ownOffers.isResale) })
    // Between two steps of the supply core, so that no offer is suspended meanwhile.
    try await standing.turns.run {
      let suspended = await node.read { core, _ in ids.filter { core.resumption.suspendedOfferIndex(of: $0) != nil } }
      await withDiscardingTaskGroup { group in
        for id in Set(ids).subtracting(resales).subtracting(suspended) {
          group.addTask { _ = await node.submit(.cancel(id)) }
        }
      }
    }
    var answers: [OrderDocument] = []
    for id in ids {
      // That leaves the suspended offers, and those whose refusal is to be reported.
      if !resales.contains(id), await node.read({ core, now in core.mayTrade(id, now: now) }) {
        do { try await standing.cancel(id) } catch CommandRefusal.noSuchOrder, CommandRefusal.alreadyTraded {}
      }
      var answer = try await document(of: id)
      if resales.contains(id) { answer.warnings = [Self.resaleNote(id)] }
      if await standing.keeps(id) { answer.warnings = [Self.standingWarning] }
      answers.append(answer)
    }
    return answers
  }

  private static func resaleNote(_ id: OrderID) -> String {
    "offer \(id.short()) resells a renter's hours and is managed through its claim; see `holdings`"
  }

  private func refuseUnlessChangeable(_ id: OrderID) async throws {
    try tokens.requireTrading()
    guard tokens.isVisible(order: id) else { throw Problem(CommandRefusal.noSuchOrder(id)) }
    guard await node.read({ core, _ in core.ownOffers.isResale(id) }) else { return }
    throw Problem.notNow("The offer is a resale", Self.resaleNote(id))
  }

  /// The command that places what a request asks for.
  private func placing(_ request: OrderRequest) async throws(Problem) -> OrderCommand {
    if request.side == .offer { await leases.waitWhileMachineIsUndecided() }
    if request.dependsOnPresentBook { try await gate.waitForWholeBook(unless: request.acceptsPartialMarket) }
    let resolver = await demands.resolver(for: request.requirements)
    let command: OrderCommand
    do {
      let placement = try await placement(for: request)
      let lease = try await demands.applying(MachineDemand(request.requirements), to: resolver.resolve(request))
      let body = try lease.repeated(placement.leases, limits: node.genesis.limits)
      command = .place(body, isApart: request.apart ?? false, placement: placement)
    } catch {
      throw error.problem
    }
    if let id = request.resells, case .place(let body, _, _) = command { try await checkSublet(body, of: id) }
    return command
  }

  /// One of our orders as it is, what a change makes of it, and what looks like a mistake in the change.
  private func amended(_ id: OrderID, by request: AmendRequest) async throws -> (
    before: Order, body: OrderBody, warnings: [String]
  ) {
    let before = await node.read { core, now in core.ownOrderState(id, now: now)?.order }
    guard let before else { throw Problem(CommandRefusal.noSuchOrder(id)) }
    let resolver = await demands.resolver(for: request.requirements)
    let demand = try MachineDemand(request.requirements)
    if !demand.isEmpty { try await gate.wait(for: .wholeBook) }
    let changed = try resolver.resolve(request, of: before.body)
    // A change to its providers would cost a reduced bid its priority.
    let isOnlyReduced = demand.isEmpty && changed.isReduction(of: before.body)
    let body = isOnlyReduced ? changed : try await demands.applying(demand, to: changed)
    var warnings = await node.document { $0.doubts(about: body, amending: before.body) }
    if case .bid(let old) = before.body, case .bid(let new) = body,
      let doubt = demand.warning(aboutAmending: old, to: new)
    {
      warnings.append(doubt)
    }
    return (before, body, warnings)
  }

  /// The orders that a change applies to: the order itself, or those with which the node has replaced it. Never empty.
  private func targets(of request: AmendRequest, to id: OrderID) async throws -> [OrderID] {
    let replacements = await node.read { core, now in core.resumption.openReplacements(of: id, now: now) }
    guard replacements.count > 1 else { return [replacements.first ?? id] }
    for replacement in replacements {
      let (before, body, _) = try await amended(replacement, by: request)
      guard body.window != before.body.window else { continue }
      let ids = replacements.map { $0.short(10) }.joined(separator: ", ")
      throw Problem.notNow("The offer has been split", "to change its hours, amend one of its parts: \(ids)")
    }
    return replacements
  }

  /// An offer's id keeps working after the node has replaced the offer. The answer is then the first replacement.
  private func amendOrderOrReplacements(_ id: OrderID, by request: AmendRequest) async throws -> OrderDocument {
    do {
      return try await amend(id, by: request)
    } catch let refusal as CommandRefusal {
      guard await node.read({ core, _ in core.resumption.suspendedOfferIndex(of: id) != nil }) else { throw refusal }
    }
    // Between two steps of the supply core, so that no replacement is under way.
    return try await standing.turns.run {
      var answers: [OrderDocument] = []
      for target in try await targets(of: request, to: id) { answers.append(try await amend(target, by: request)) }
      return answers[0]
    }
  }

  /// Amends one of our orders; the answer says whether it kept its priority.
  private func amend(_ id: OrderID, by request: AmendRequest) async throws -> OrderDocument {
    let (before, body, warnings) = try await amended(id, by: request)
    let ticket = Hex.encode(Sodium.randomBytes(count: 16))
    defer { spending.release(ticket) }
    if !body.isReduction(of: before.body) { try await spending.reserve(body, replacing: id, ticket: ticket) }
    try await tokens.amend(id, to: body) { _ = try await node.submit(.amend(id, body, isApart: request.apart)).get() }
    var answer = try await document(of: id).repeatingFigures(of: request.requirements)
    let priority = await node.read { core, _ in core.book.order(id)?.priority }
    answer.keptPriority = priority.map { $0 == before.priority } ?? body.isReduction(of: before.body)
    answer.warnings = warnings.isEmpty ? nil : warnings
    if await standing.keeps(id) { answer.warnings = warnings + [Self.standingWarning] }
    return answer
  }

  func document(of id: OrderID) async throws -> OrderDocument {
    let found = await node.document { builder in
      builder.ownOrder(id) ?? builder.core.book.order(id).map { builder.order($0, state: nil) }
    }
    guard let found, tokens.isVisible(order: found.id) else {
      throw Problem.notFound("order \(id) was not found; `orders` lists your orders and `book` lists everyone's")
    }
    return tokens.marked(found)
  }

  /// The order that the path names by its id or the beginning of it.
  private func identifier(_ request: RouteRequest<some Any>) async throws -> OrderID {
    let text = try request.parameter("id").lowercased()
    if let id = OrderID(hex: text) { return id }
    let query = try IdentifierQuery("order", text)
    // One of our orders comes first, so that no stranger's can make its name ambiguous.
    let known = await node.read { core, _ in
      let own = core.ownOrders(in: query.range())
      return own.isEmpty ? core.restingOrders(expiringAfter: .zero) : own
    }
    return try query.only(among: known, hint: "`orders` lists your orders and `book` lists everyone's")
  }
}

extension CommandRefusal {
  /// Whether taking other offers off the market could lift it.
  fileprivate var isAboutOpenGPUs: Bool {
    switch self {
    case .policy(let violation): [OfferPolicy.Rule.worker, OfferPolicy.Rule.maximumOpenGPUs].contains(violation.rule)
    case .newcomer: true
    default: false
    }
  }
}

extension OrderDocument {
  /// The order with the figures that its request required, of which the signed bid keeps only the providers.
  fileprivate func repeatingFigures(of asked: RequirementsDocument?) throws(OrderError) -> OrderDocument {
    var order = self
    order.requirements = try MachineDemand(asked).added(to: requirements)
    return order
  }
}
