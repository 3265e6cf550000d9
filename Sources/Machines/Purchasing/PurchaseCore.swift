import Market
import NodeAPI
import NodeCrypto

/// Takes one confirmed purchase as far as it gets within a request.
///
/// Each attempt places its bid under a key of its own, which the store keeps with the bid. So a repeated request finds
/// the attempts that were made, even after a crash, and continues from there.
///
/// A provider replaces its offers after an early end or a firm sale. A purchase that falls between the old
/// offer and the new one plans again.
package struct PurchaseCore: Sendable {
  package enum Event: Sendable {
    case requested
    /// The attempt has placed no bid before.
    case noBid
    case plans(PurchasePlans)
    case paused
    /// Instead of a pause: the confirmed provider has just sold such hours to another buyer, so they will not be back.
    case soldToRival
    /// The bid was not placed, because a wallet has yet to pay ahead.
    case awaitingPayment
    case invalidBid(reason: String)
    case bid(BidStatus)
  }

  package enum Effect: Sendable {
    /// Follows the bid that the attempt has placed, if there is one.
    case findBid(attempt: Int)
    case plan(PurchaseRequest)
    case pause(milliseconds: TimeSpan)
    /// Stores what a new machine is to run, and then places the bid and follows it.
    case placeBid(OrderRequest, PurchaseTerms, attempt: Int)
    /// Ends the parts of a chain that has failed.
    case cancel(leases: [TradeID], thenReply: PurchaseOutcome)
    case reply(PurchaseOutcome)
  }

  private static let mostRefusals = 3
  private static let mostPauses = 4
  private static let pauseMs: TimeSpan = 1000

  private let order: PurchaseOrder
  private let isWithdrawn: Bool
  private let slotMs: TimeSpan
  private var chain: ChainPurchase?
  /// The plan of the last bid.
  private var plan: PurchasePlan?
  private var attempt = 0
  private var pauseCount = 0
  private var hasLostRace: Bool = false
  private var wasTooEarly: Bool = false
  /// Whether the offer that the last bid has missed may still be in the book.
  private var mustPause = false
  /// The providers that are not asked again.
  private var refusals: [(provider: NodeID, reason: String)] = []
  /// What the present attempt has yet to plan, and why its first request has found nothing.
  private var requests: ArraySlice<PurchaseRequest> = []
  private var shortage: String?

  package init(_ order: PurchaseOrder, isWithdrawn: Bool, slotMs: TimeSpan, proposalMs: TimeSpan) {
    self.order = order
    self.isWithdrawn = isWithdrawn
    self.slotMs = slotMs
    chain = ChainPurchase(order, isWithdrawn: isWithdrawn, leadMs: proposalMs + slotMs)
  }

  package mutating func handle(_ event: Event, now: Timestamp) -> Effect {
    if let effect = chain?.handle(event, now: now) { return effect }
    switch event {
    case .requested:
      return .findBid(attempt: 0)
    case .noBid, .paused:
      guard !isWithdrawn else { return reply(PurchaseOutcome(.failed, reason: "the purchase was withdrawn")) }
      guard refusals.count < Self.mostRefusals else { return reply(PurchaseOutcome(.failed, reason: nil)) }
      if exchange(&mustPause, with: false) { return .pause(milliseconds: Self.pauseMs) }
      requests = freshRequests[...]
      shortage = nil
      return planNext()
    case .soldToRival:
      hasLostRace = true
      return reply(PurchaseOutcome(.failed, reason: "another renter has just taken the machine"))
    case .plans(let found):
      guard let plan = found.plans.first(where: { order.terms.allows($0.terms, now: now, slotMs: slotMs) }) else {
        shortage = shortage ?? found.reason ?? "the price, the start or the terms have changed"
        return planNext()
      }
      self.plan = plan
      return .placeBid(plan.terms.bid(for: order.request, slotMs: slotMs), plan.terms, attempt: attempt)
    case .awaitingPayment:
      let provider = IdentifierPrefix.short((plan?.terms ?? order.terms).provider)
      let money = plan?.quote.isPaidByLightning == true ? "Lightning payment to" : "deposit with"
      return reply(PurchaseOutcome(.waiting, reason: "the \(money) \(provider) is not confirmed yet"))
    case .invalidBid(let reason):
      return reply(PurchaseOutcome(.failed, reason: reason))
    case .bid(let status):
      return follow(status, now: now)
    }
  }

  /// Other providers are asked only if the confirmed one has no plan that the terms allow.
  private var freshRequests: [PurchaseRequest] {
    var anywhere = order.request
    anywhere.chains = false
    anywhere.avoidedProviders = (anywhere.avoidedProviders ?? []) + refusals.map(\.provider.hex)
    // More cover than at the time of the plan must not make the lease longer than was confirmed.
    if anywhere.atMostMicros != nil { anywhere.atMostMicros = order.terms.totalMicros }
    let isPinned = order.request.extends != nil || order.request.provider != nil
    guard !isPinned else { return refusals.isEmpty ? [anywhere] : [] }
    var confirmed = anywhere
    confirmed.provider = order.terms.provider.hex
    return [confirmed, anywhere]
  }

  private mutating func planNext() -> Effect {
    if let request = requests.popFirst() { return .plan(request) }
    guard refusals.isEmpty, pauseCount < Self.mostPauses else {
      return reply(PurchaseOutcome(.failed, reason: shortage))
    }
    pauseCount += 1
    return .pause(milliseconds: Self.pauseMs)
  }

  private mutating func follow(_ status: BidStatus, now: Timestamp) -> Effect {
    let provider = status.provider ?? order.terms.provider
    let name = "provider \(IdentifierPrefix.short(provider))"
    var outcome = status.outcome(machineCount: Int(order.request.machineCount), now: now)
    if outcome.state == .waiting { outcome.reason = "\(name) has not answered yet" }
    guard outcome.state == .failed else { return reply(outcome) }
    if status.hasLostRace { hasLostRace = true }
    if status.wasTooEarly { wasTooEarly = true }
    // From a firm sale until the replacement, the provider declines bids for its interruptible offer.
    let mayBeOutdated = order.terms.interruptionNoticeMs != nil && status.wasRejected && !status.isBarred
    let mayAskAgain = mayBeOutdated ? attempt < Self.mostPauses : attempt == 0 && status.hasMissedOffer
    mustPause = mayAskAgain && mayBeOutdated
    if !mayAskAgain { refusals.append((provider, "\(name) \(status.refusal)")) }
    attempt += 1
    // Even after the last refusal: an earlier request may have counted fewer, and bought with a further bid.
    return .findBid(attempt: attempt)
  }

  private func reply(_ outcome: PurchaseOutcome) -> Effect {
    var reasons = refusals.map(\.reason)
    // After a refusal, that is why nothing else was found.
    if let reason = outcome.reason, outcome.state != .failed || reasons.isEmpty { reasons.append(reason) }
    var explained = outcome
    explained.reason = reasons.isEmpty ? nil : reasons.joined(separator: "; ")
    if outcome.state == .failed, hasLostRace { explained.lostRace = true }
    if outcome.state == .failed, wasTooEarly { explained.wasTooEarly = true }
    return .reply(explained)
  }
}
