import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Purchasing

/// Takes one confirmed purchase as far as it gets within a request.
///
/// Each attempt places its bid under a key of its own, which the store keeps with the bid. So a repeated request finds
/// the attempts that were made, even after a crash, and continues from there.
struct PurchaseRun: Sendable {
  private enum Attempt {
    case concluded(PurchaseOutcome)
    case refused(provider: String, reason: String)
  }

  private static let mostAttempts = 3
  /// How long a request waits for a provider's answer.
  private static let patience = Duration.seconds(5)

  let order: PurchaseOrder
  let key: IdempotencyKey
  let isWithdrawn: Bool
  let planner: PurchasePlanner
  let orders: OrderFeature
  let setups: PlannedSetups

  private var node: NodeRuntime { planner.leases.node }
  private var slotMs: Int64 { node.genesis.slotMilliseconds }

  func advance() async throws -> PurchaseOutcome {
    var refusers: [String] = []
    var reasons: [String] = []
    for number in 0..<Self.mostAttempts {
      let key = try IdempotencyKey("purchase-\(key.digest.hex)-\(number)", request: order)
      switch try await attempt(under: key, avoiding: refusers) {
      case .concluded(var outcome):
        // After a refusal, that is why nothing else was found.
        let isExplained = outcome.state == .failed && !reasons.isEmpty
        let all = isExplained ? reasons : reasons + [outcome.reason].compactMap { $0 }
        outcome.reason = all.isEmpty ? nil : all.joined(separator: "; ")
        return outcome
      case .refused(let provider, let reason):
        refusers.append(provider)
        reasons.append(reason)
      }
    }
    return PurchaseOutcome(.failed, reason: reasons.joined(separator: "; "))
  }

  private func attempt(under key: IdempotencyKey, avoiding refusers: [String]) async throws -> Attempt {
    if let earlier = try node.store.orderKey(key.digest) {
      guard earlier.request == key.request else { throw Problem.keyReused }
      return try await follow(earlier.order)
    }
    guard !isWithdrawn else { return .concluded(PurchaseOutcome(.failed, reason: "the purchase was withdrawn")) }
    let found = try await freshPlans(avoiding: refusers)
    guard let plan = found.plans.first else { return .concluded(PurchaseOutcome(.failed, reason: found.reason)) }
    let request = order.request
    if request.extends == nil { try await setups.add(for: request, plan, under: key) }
    do {
      let placed = try await orders.place(plan.terms.bid(for: request, slotMs: slotMs), under: key)
      return try await follow(placed.id)
    } catch let problem as Problem where problem.kind == OrderFeature.pendingDeposit {
      let provider = IdentifierPrefix.short(plan.terms.provider)
      let money = plan.quote.isPaidByLightning ? "Lightning payment to" : "deposit with"
      return .concluded(PurchaseOutcome(.waiting, reason: "the \(money) \(provider) is not confirmed yet"))
    } catch let problem as Problem where problem.status == .unprocessableContent {
      return .concluded(PurchaseOutcome(.failed, reason: problem.detail))
    }
  }

  /// The present plans that the confirmed terms allow. Other providers are asked only if the confirmed one has none.
  private func freshPlans(avoiding refusers: [String]) async throws -> PurchasePlans {
    var anywhere = order.request
    anywhere.avoidedProviders = (anywhere.avoidedProviders ?? []) + refusers
    var confirmed = anywhere
    confirmed.provider = order.terms.provider
    let isPinned = order.request.extends != nil || order.request.provider != nil
    var answer = PurchasePlans()
    guard !isPinned || refusers.isEmpty else { return answer }

    for request in isPinned ? [anywhere] : [confirmed, anywhere] where answer.plans.isEmpty {
      let found = try await planner.plans(for: request)
      let now = node.clock.now.milliseconds
      answer.plans = found.plans.filter { order.terms.allows($0.terms, now: now, slotMs: slotMs) }
      answer.reason = answer.reason ?? found.reason ?? "the price, the start or the terms have changed"
    }
    return answer
  }

  // MARK: The provider's answer

  private func follow(_ bid: OrderID) async throws -> Attempt {
    let isDecided: @Sendable (NodeCore) -> Bool = { $0.undecidedCount(of: bid) == 0 }
    await node.waitUntil(atMost: Self.patience, isDecided)
    let document = try await orders.document(of: bid)
    let provider = document.requirements?.providers?.first ?? order.terms.provider
    let name = "provider \(IdentifierPrefix.short(provider))"
    let hasTraded = document.gpusTraded != 0
    let leases = hasTraded ? await leases(boughtWith: bid) : []
    guard leases.count < order.request.machineCount else { return .concluded(PurchaseOutcome(.bought, leases: leases)) }

    // A provider that has died with the proposal may have accepted it. That matters until the lease would be over.
    let mayGetMore = document.state == .open || document.undecided != 0 || hasTraded
    if mayGetMore, node.clock.now.milliseconds < document.endMs {
      return .concluded(PurchaseOutcome(.waiting, reason: "\(name) has not answered yet"))
    }
    guard leases.isEmpty else { return .concluded(PurchaseOutcome(.bought, leases: leases)) }
    return .refused(provider: provider, reason: "\(name) \(await refusal(of: bid, by: provider))")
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

  private func refusal(of bid: OrderID, by provider: String) async -> String {
    let states = await node.read { core, _ in core.ledger.trades(of: bid).compactMap { core.ledger[$0]?.state } }
    let account = await planner.leases.ledger.read { accounts in NodeID(hex: provider).map(accounts.document(of:)) }
    if account?.buys == false { return "sells to you again once you have paid what you owe" }
    guard !states.isEmpty else { return "has just sold the machine or taken it off the market" }
    return states.contains(.rejected) ? "has declined" : "did not answer"
  }
}
