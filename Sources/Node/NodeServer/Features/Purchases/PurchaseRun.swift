import Market
import MarketData
import NodeAPI
import NodeCore
import NodeCrypto
import Purchasing

/// Carries out the effects of a ``PurchaseCore`` for one request.
struct PurchaseRun: Sendable {
  /// How long a request waits for a provider's answer.
  private static let answerTimeout = Duration.seconds(5)
  /// A sale that is no older than this may have come after the plan.
  private static let raceMilliseconds: Int64 = 30_000

  let order: PurchaseOrder
  let key: IdempotencyKey
  let isWithdrawn: Bool
  let planner: PurchasePlanner
  let orders: OrderFeature
  let setups: PlannedSetups

  private var node: NodeRuntime { planner.leases.node }

  func advance() async throws -> PurchaseOutcome {
    var core = PurchaseCore(
      order, isWithdrawn: isWithdrawn, slotMs: node.genesis.slotMilliseconds)
    var event = PurchaseCore.Event.requested
    while true {
      switch core.handle(event, now: node.clock.now.milliseconds) {
      case .findBid(let attempt): event = try await findBid(under: key(of: attempt))
      case .plan(let request): event = .plans(try await planner.plans(for: request))
      case .pause(let milliseconds):
        event = try await pause(for: .milliseconds(milliseconds))
      case .placeBid(let bid, let plan, let attempt): event = try await place(bid, for: plan, under: key(of: attempt))
      case .reply(let outcome): return outcome
      }
    }
  }

  private func pause(for duration: Duration) async throws -> PurchaseCore.Event {
    let terms = order.terms
    let isNewFirmLease = order.request.extends == nil && terms.interruptionNoticeMs == nil
    let isSold = await node.read { core, now in
      let sales = core.ledger.tape.trades(of: terms.gpuClass, from: now - Self.raceMilliseconds, until: .maximum)
      return sales.contains { $0.buyer != core.own && $0.provider.hex == terms.provider }
    }
    if isNewFirmLease, isSold { return .soldToRival }
    try await Task.sleep(for: duration)
    return .paused
  }

  private func key(of attempt: Int) throws -> IdempotencyKey {
    try IdempotencyKey("purchase-\(key.digest.hex)-\(attempt)", request: order)
  }

  private func findBid(under key: IdempotencyKey) async throws -> PurchaseCore.Event {
    guard let earlier = try orders.keyedOrders.earlierOutcome(under: key)?.order() else { return .noBid }
    return .bid(try await follow(earlier))
  }

  private func place(_ bid: OrderRequest, for plan: PurchasePlan, under key: IdempotencyKey) async throws
    -> PurchaseCore.Event
  {
    if order.request.extends == nil { try await setups.add(for: order.request, plan, under: key) }
    do {
      let placed = try await orders.place(bid, under: key)
      return .bid(try await follow(placed.id))
    } catch let problem as Problem where problem.kind == OrderFeature.pendingDeposit {
      return .awaitingPayment(plan)
    } catch let problem as Problem where problem.status == .unprocessableContent {
      return .invalidBid(reason: problem.detail)
    }
  }

  // MARK: The provider's answer

  private func follow(_ bid: OrderID) async throws -> BidStatus {
    let isDecided: @Sendable (NodeCore) -> Bool = { $0.undecidedCount(of: bid) == 0 }
    await node.waitUntil(atMost: Self.answerTimeout, isDecided)
    let document = try await orders.document(of: bid)
    guard document.gpusTraded == 0 else { return BidStatus(document, leases: await leases(boughtWith: bid)) }

    let rejections = await node.read { core, _ in
      core.ledger.trades(of: bid).map { core.ledger[$0]?.rejection?.reason }
    }
    var status = BidStatus(document, leases: [], rejections: rejections)
    let provider = status.provider.flatMap { NodeID(hex: $0) }
    let account = await planner.leases.ledger.read { accounts in provider.map(accounts.document(of:)) }
    status.note(account)
    return status
  }

  private func leases(boughtWith bid: OrderID) async -> [LeaseDocument] {
    let trades = await node.read { core, _ in core.ledger.trades(of: bid).map(\.hex) }
    var found: [LeaseDocument] = []
    // The ledger learns of a trade a moment after the book.
    await planner.leases.ledger.changes.waitUntil(atMost: .seconds(1)) {
      found = []
      for trade in trades { found += await planner.leases.leases(matching: trade) }
      return found.count >= order.request.machineCount
    }
    return found
  }
}
