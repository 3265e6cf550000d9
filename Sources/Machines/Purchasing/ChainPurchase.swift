import Market
import NodeAPI
import NodeCrypto

/// Buys the parts of a confirmed chain one after the other, each as an extension of the one before. If a part cannot be
/// had, it ends the others, which is free so soon after their sale.
///
/// Each part's bid has a key of its own, so a repeated request finds the earlier ones and continues from there.
struct ChainPurchase: Sendable {
  /// How long the later parts may take. It is well within the time for which the first is free to cancel.
  private static let patienceMs: TimeSpan = 300_000
  private static let pauseMs: TimeSpan = 100
  private static let mostPauses: Int = 30

  private let order: PurchaseOrder
  private let parts: [QuoteDocument.Part]
  private let isWithdrawn: Bool
  /// How far ahead a lease has to start for a bid that is placed now.
  private let leadMs: TimeSpan
  private var bought: [LeaseDocument] = []
  private var deadlineMs: Timestamp = .never
  private var pauseCount: Int = 0

  /// Nil unless the order is for a chain.
  init?(_ order: PurchaseOrder, isWithdrawn: Bool, leadMs: TimeSpan) {
    guard let parts = order.terms.parts, !parts.isEmpty else { return nil }
    self.order = order
    self.parts = parts
    self.isWithdrawn = isWithdrawn
    self.leadMs = leadMs
  }

  private var providerName: String { "provider \(IdentifierPrefix.short(order.terms.provider))" }

  mutating func handle(_ event: PurchaseCore.Event, now: Timestamp) -> PurchaseCore.Effect {
    switch event {
    case .requested, .paused, .soldToRival, .plans:
      return .findBid(attempt: bought.count)
    case .noBid:
      guard !isWithdrawn else { return fail("the purchase was withdrawn") }
      guard now < deadlineMs, !bought.contains(where: \.isOver) else { return fail("its first part could not be kept") }
      return .placeBid(bid(for: parts[bought.count], now: now), order.terms, attempt: bought.count)
    case .awaitingPayment:
      return wait("the payment to \(providerName) is not confirmed yet", now: now)
    case .invalidBid(let reason):
      return fail(reason)
    case .bid(let status):
      return follow(status, now: now)
    }
  }

  private func bid(for part: QuoteDocument.Part, now: Timestamp) -> OrderRequest {
    let terms = order.terms
    var bid = OrderRequest(side: .bid, gpuClasses: [terms.gpuClass], gpus: terms.gpus, priceMicros: part.priceMicros)
    bid.timeInForce = "fok"
    bid.requirements = terms.requirements ?? RequirementsDocument()
    bid.requirements?.providers = [terms.provider.hex]
    bid.requirements?.interruptible = nil
    bid.requirements?.minimumNoticeMs = nil
    if let region = order.request.region { bid.requirements?.regions = [region] }
    bid.partialMarket = order.request.partialMarket
    let continued = bought.last?.id.hex ?? order.request.extends
    bid.extends = continued ?? OrderRequest.newMachine
    // A new machine for now starts as soon as it can, since its planned start may have passed.
    bid.startMs = continued == nil && part.startMs < now + leadMs ? nil : part.startMs
    bid.endMs = part.endMs
    return bid
  }

  private mutating func follow(_ status: BidStatus, now: Timestamp) -> PurchaseCore.Effect {
    if bought.isEmpty { deadlineMs = status.placedMs + Self.patienceMs }
    let outcome = status.outcome(machineCount: 1, now: now)
    guard outcome.state != .waiting else { return wait("\(providerName) has not answered yet", now: now) }
    guard let lease = outcome.leases.first else {
      return fail("\(providerName) \(status.refusal)", hasLostRace: status.hasLostRace)
    }
    // A part that finds no setup to continue would get a new machine.
    if lease.setup == nil, !lease.byHand, !lease.isOver, now < deadlineMs {
      pauseCount += 1
      return pauseCount > Self.mostPauses
        ? wait("the first lease is not set up yet", now: now) : .pause(milliseconds: Self.pauseMs)
    }
    let hasLostMachine = !bought.isEmpty && lease.setup != nil && lease.rental == lease.id
    bought.append(lease)
    if hasLostMachine, now < deadlineMs {
      return fail("a part did not get the same machine, which has ended or gone to another of your bids")
    }
    guard bought.count == parts.count else { return .findBid(attempt: bought.count) }
    // An earlier request has given up before this answer arrived.
    if bought[0].isCancelled { return fail("\(providerName) has answered too late") }
    var done = PurchaseOutcome(.bought, leases: [bought[0]])
    done.laterLeases = Array(bought.dropFirst())
    return .reply(done)
  }

  private func wait(_ reason: String, now: Timestamp) -> PurchaseCore.Effect {
    let isOverdue = !bought.isEmpty && (now >= deadlineMs || isWithdrawn)
    return isOverdue ? fail(reason) : .reply(PurchaseOutcome(.waiting, reason: reason))
  }

  private func fail(_ reason: String, hasLostRace: Bool = false) -> PurchaseCore.Effect {
    var outcome = PurchaseOutcome(.failed, reason: bought.isEmpty ? reason : "\(reason); the other parts are cancelled")
    outcome.lostRace = hasLostRace
    return .cancel(leases: bought.reversed().filter { !$0.isOver }.map(\.id), thenReply: outcome)
  }
}
