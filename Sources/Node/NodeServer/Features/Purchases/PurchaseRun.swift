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
  private static let raceMilliseconds: TimeSpan = 30_000

  let order: PurchaseOrder
  let key: IdempotencyKey
  let isWithdrawn: Bool
  let planner: PurchasePlanner
  let orders: OrderFeature
  let setups: PlannedSetups

  private var node: NodeRuntime { planner.leases.node }

  func advance() async throws -> PurchaseOutcome {
    var core = PurchaseCore(
      order, isWithdrawn: isWithdrawn, slotMs: node.genesis.slotMilliseconds,
      proposalMs: node.genesis.limits.proposalMilliseconds)
    var event = PurchaseCore.Event.requested
    while true {
      switch core.handle(event, now: node.clock.now) {
      case .findBid(let attempt): event = try await findBid(under: key(of: attempt))
      case .plan(let request): event = .plans(try await planner.plans(for: request))
      case .pause(let milliseconds):
        event = try await pause(for: .milliseconds(milliseconds))
      case .placeBid(let bid, let terms, let attempt): event = try await place(bid, on: terms, attempt: attempt)
      case .cancel(let parts, let outcome): return await cancel(parts, after: outcome)
      case .reply(let outcome): return outcome
      }
    }
  }

  private func pause(for duration: Duration) async throws -> PurchaseCore.Event {
    let terms = order.terms
    let isNewFirmLease = order.request.extends == nil && terms.interruptionNoticeMs == nil && terms.parts == nil
    let isSold = await node.read { core, now in
      let sales = core.tradeTable.tape.trades(of: terms.gpuClass, from: now - Self.raceMilliseconds, until: .maximum)
      return sales.contains { $0.buyer != core.own && $0.provider == terms.provider }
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

  private func cancel(_ parts: [TradeID], after outcome: PurchaseOutcome) async -> PurchaseOutcome {
    var explained = outcome
    for part in parts {
      do {
        _ = try await planner.leases.end(part, as: LeaseNote(note: "a later part could not be bought"))
      } catch {
        explained.reason = "\(explained.reason ?? ""), except lease \(part.short()): \(error)"
      }
    }
    return explained
  }

  private func place(_ bid: OrderRequest, on terms: PurchaseTerms, attempt: Int) async throws -> PurchaseCore.Event {
    let key = try key(of: attempt)
    if bid.extends == OrderRequest.newMachine { try await setups.add(for: order.request, terms, under: key) }
    // Any refusal of a chain's later part has to cancel the earlier ones.
    let isLaterPart = terms.parts != nil && attempt > 0
    do {
      let placed = try await orders.place(bid, under: key)
      return .bid(try await follow(placed.id))
    } catch let problem as Problem where problem.kind == OrderFeature.pendingDeposit {
      return .awaitingPayment
    } catch let problem as Problem where problem.status == .unprocessableContent || isLaterPart {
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
      core.tradeTable.trades(of: bid).map { core.tradeTable[$0]?.rejection?.reason }
    }
    var status = BidStatus(document, leases: [], rejections: rejections)
    let provider = status.provider
    let account = await planner.leases.ledger.read { accounts in provider.map(accounts.document(of:)) }
    status.note(account)
    return status
  }

  private func leases(boughtWith bid: OrderID) async -> [LeaseDocument] {
    let trades = await node.read { core, _ in core.tradeTable.trades(of: bid).map(\.hex) }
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
