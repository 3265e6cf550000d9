import Accounts
import Coordination
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement

/// Keeps the orders of tokens within their limits.
///
/// Each decision first counts the open orders again, and takes its turn. So no two of them spend the same money.
extension TokenBook {
  /// For how long a repeated request takes the place of one that a crash has left without an order.
  private static let repeatMilliseconds: TimeSpan = 3_600_000

  /// Refuses a request of a token that may only rent.
  func requireTrading() throws(Problem) {
    guard let name = Caller.token, try rules(of: name).mayTrade != true else { return }
    throw .token(name, "was not created with --trade, so it can only place bids whose time_in_force is fok or ioc")
  }

  /// Takes the most that an order can buy or sell out of a token's limits.
  func reserve(_ command: OrderCommand, ticket: String, for name: String) async throws(Problem) {
    guard case .place(let body, _, _) = command else { throw .token(name, "cannot resell hours") }
    let isWaiting = !body.timeInForce.isImmediate
    if isWaiting, body.side == .bid { try requireTrading() }
    try check(body, of: name)
    // An invalid price has no cost to compare.
    if let refusal = await runtime.refusal(ofTrying: command), case .order = refusal { throw Problem(refusal) }
    let genesis = runtime.genesis
    try await inTurn { [self] _ in
      var order = TokenOrder(ticket: ticket, timeMs: now, micros: body.maximumCostMicros(in: genesis))
      order.gpuSeconds =
        body.side == .offer ? Int64(body.gpus) * body.slotCount * genesis.slotMilliseconds.seconds : nil
      order.lastTradeMs = isWaiting ? lastTradeMs(of: body) : nil
      try change { store in
        let abandoned = store.undecidedOrders(of: name).filter { _, other in
          other.ticket == ticket && other.order == nil && now - other.timeMs < Self.repeatMilliseconds
        }
        try store.save(abandoned.map { TokenOrderLog.Record(token: name, number: $0, order: $1.void) })
      }
      try requireRoom(for: order.usage, of: name, as: "this bid")
      try change { store in
        try store.save([TokenOrderLog.Record(token: name, number: store.nextOrderNumber(of: name), order: order)])
      }
    }
  }

  /// Has `submit` amend an order of the present request's token, if that stays within its limits.
  func amend(_ id: OrderID, to body: OrderBody, by submit: @escaping @Sendable () async throws -> Void) async throws {
    guard let name = Caller.token else { return try await submit() }
    try check(body, of: name)
    try await inTurn { [self] standings in
      let present = await runtime.read { core, now in
        core.mayTrade(id, now: now) ? core.ownOrderState(id, now: now)?.order.body : nil
      }
      guard let present else { throw Problem(CommandRefusal.noSuchOrder(id)) }
      if body.side == .offer {
        guard body.gpus <= present.gpus, body.window.common(with: present.window) == body.window else {
          throw Problem.token(name, "cannot add GPUs or hours to an offer; place another offer for them")
        }
      } else if let standing = standings[id], !present.timeInForce.isImmediate {
        try requireRoom(
          for: TokenUsage(micros: standing.addedMicros(amendedTo: body, in: runtime.genesis)), of: name,
          as: "this change")
      } else {
        throw Problem.token(name, "cannot amend this bid; if it is still open, cancel it and place another")
      }
      try await submit()
    }
  }

  /// Cancels the open bids of a token whose budget no longer covers them.
  func enforceBudget(of name: String) async throws(Problem) {
    try await inTurn { [self] standings in
      var generous = try rules(of: name)
      generous.spendMicros += 1
      guard store.withLock({ $0.remaining(of: generous, nowMs: now) }).micros == 0 else { return }
      let bids = standings.filter { $1.isOpen && $1.body.side == .bid && self.name(ofBid: $0) == name }
      await runtime.withdraw(Array(bids.keys))
    }
  }

  /// Notes what has become of a request.
  func conclude(_ ticket: String, of name: String, _ outcome: KeyedOrders.Outcome) {
    let id: String?
    switch outcome {
    case .placed(let order), .known(let order): id = order.hex
    case .refused(.notDurableYet), .invalid, .otherRequest, .unreadable: return
    case .refused: id = nil
    }
    do {
      try change { store in
        let reserved = store.undecidedOrders(of: name).last { $0.order.ticket == ticket && $0.order.order == nil }
        guard let reserved else { return }
        var order = id == nil ? reserved.order.void : reserved.order
        order.order = id
        try store.save([TokenOrderLog.Record(token: name, number: reserved.number, order: order)])
      }
    } catch {
      // Its whole amount stays spent.
      runtime.logger.warning("could not save the outcome of a token's order", metadata: ["why": "\(error)"])
    }
  }

  /// Counts the orders again, and then runs `body` before any other decision.
  func inTurn(_ body: @escaping @Sendable ([OrderID: OrderStanding]) async throws -> Void) async throws(Problem) {
    do {
      try await turns.run { try await body(try await self.recount()) }
    } catch {
      throw error as? Problem ?? Problem(error as? CommandRefusal ?? .storeFailing("\(error)"))
    }
  }

  private func check(_ body: OrderBody, of name: String) throws(Problem) {
    let rules = try rules(of: name)
    let classes = Set(body.gpuClasses.map { runtime.genesis.gpuClass(at: $0).id })
    if let allowed = rules.gpuClasses, let other = classes.subtracting(allowed).min() {
      let verb = body.side == .bid ? "buy" : "sell"
      throw .token(name, "cannot \(verb) \(other); allowed: \(allowed.joined(separator: ", "))")
    }
    guard body.side == .offer else { return }
    guard let selling = rules.selling else { throw .token(name, "was not created with --sell, so it cannot offer") }
    guard body.price.micros >= selling.lowestPriceMicros else {
      throw .token(name, "cannot sell for less than \(Decimal.format(micros: selling.lowestPriceMicros))")
    }
  }

  private func requireRoom(for wanted: TokenUsage, of name: String, as subject: String) throws(Problem) {
    let rules = try rules(of: name)
    let left = store.withLock { $0.remaining(of: rules, nowMs: now) }
    guard wanted.micros <= left.micros else {
      throw .token(
        name,
        "has \(Decimal.format(micros: Int64(left.micros))) \(runtime.genesis.currency) left, but \(subject) can cost up to "
          + Decimal.format(micros: Int64(wanted.micros)))
    }
    guard wanted.gpuSeconds <= left.gpuSeconds else {
      let hours = [left, wanted].map { Decimal.format(micros: Int64($0.gpuSeconds * 100 / 3600 * 10_000)) }
      throw .token(name, "may sell \(hours[0]) more GPU-hours, but this offer has \(hours[1])")
    }
  }

  private func lastTradeMs(of body: OrderBody) -> Timestamp {
    body.expiry + runtime.genesis.limits.proposalMilliseconds
  }

  /// Gives back what orders have not traded and what their leases have not cost, and follows the amendments of bids.
  private func recount() async throws(Problem) -> [OrderID: OrderStanding] {
    let records = store.withLock { store in
      store.tokens.keys.sorted().flatMap { name in
        store.undecidedOrders(of: name).map { TokenOrderLog.Record(token: name, number: $0, order: $1) }
      }
    }
    let ids = records.compactMap(\.order.id)
    guard !ids.isEmpty else { return [:] }
    let standings = await runtime.read { [labels = runtime.labels] core, now in
      ids.reduce(into: [OrderID: OrderStanding]()) { standings, id in
        standings[id] = OrderStanding(id, replacements: labels.replacements(of: id), in: core, now: now)
      }
    }
    let costs = await LedgerActor.run {
      standings.filter { $0.value.body.side == .bid }.mapValues { standing in
        standing.settled.map { ledger.core.cost(ofPurchase: $0, now: runtime.clock.now) }
      }
    }
    let changed = records.compactMap { record -> TokenOrderLog.Record? in
      guard let id = record.order.id, let standing = standings[id] else { return nil }
      var order = record.order
      let isWaiting = order.lastTradeMs != nil
      let spentMicros = costs[id]?.sum(\.micros) ?? 0
      if !standing.isOpen {
        order.micros = spentMicros
        order.gpuSeconds = order.gpuSeconds == nil ? nil : standing.tradedGPUSeconds
        order.lastTradeMs = isWaiting ? standing.settled.map(\.deadline).max() : nil
        order.isDecided = costs[id]?.allSatisfy(\.isFinal) ?? true
      } else if isWaiting {
        if standing.body.side == .bid { order.micros = spentMicros + standing.openMicros(in: runtime.genesis) }
        order.lastTradeMs = lastTradeMs(of: standing.body)
      }
      return order == record.order
        ? nil : TokenOrderLog.Record(token: record.token, number: record.number, order: order)
    }
    try change { try $0.save(changed) }
    return standings
  }
}
