import Market
import NodeAPI

extension PurchasePlans {
  /// The node dials each provider that it quotes, so it settles for a few plans.
  static let finalists: Int = 3

  /// The best plans that have no obstacle. Those with one count as skipped, and say why there may be none.
  package var shortlisted: PurchasePlans {
    var answer = self
    answer.skipped = plans.filter { $0.obstacle != nil }
    answer.plans = Array(plans.filter { $0.obstacle == nil }.prefix(Self.finalists))
    answer.reason = answer.plans.isEmpty ? answer.skipped.first?.obstacle ?? reason : nil
    return answer
  }
}

extension Candidate {
  /// The quote for as long as a budget lasts on this machine; nil if the request has no budget.
  package func resizing(_ plan: PurchasePlan, for request: PurchaseRequest, slotMs: TimeSpan)
    -> (question: QuoteRequest, span: BudgetSpan)?
  {
    let startMs = plan.quote.startMs
    guard let span = request.span(like: plan, freeMs: freeMs(from: startMs), slotMs: slotMs) else { return nil }
    var resized = question
    resized.startMs = startMs
    resized.withinMs = span.duration + slotMs
    resized.durationMs = span.duration
    return (resized, span)
  }
}

extension LeaseDocument {
  /// Why no extension can be bought; nil if one can.
  package var obstacleToExtending: String? {
    if isOver || isEnding { return "lease \(name) has ended" }
    if extendedBy != nil { return "lease \(name) has an extension already" }
    return interruptionMs == nil ? nil : "the provider is interrupting lease \(name)"
  }
}

extension PurchasePlan {
  /// Warns of a price above that of the lease which it extends, and refuses one above the limit.
  ///
  /// - Parameter defaultLimitMicros: the limit for the lease's class, which applies if the request has none.
  package mutating func comparePrice(
    with lease: LeaseDocument, for request: PurchaseRequest, defaultLimitMicros: Int64?
  ) {
    let price = "\(Decimal.format(micros: quote.priceMicros)) \(lease.currency) per GPU-hour"
    if quote.priceMicros > lease.priceMicros {
      warnings.append("The price has risen from \(Decimal.format(micros: lease.priceMicros)) to \(price).")
    }
    let limitMicros = request.priceMicros ?? max(lease.priceMicros, defaultLimitMicros ?? 0)
    guard quote.priceMicros > limitMicros else { return }
    let remedy = " To pay that much, add: at \(Decimal.format(micros: quote.priceMicros))"
    obstacle = "The price is now \(price), which is more than your limit." + (request.priceMicros == nil ? remedy : "")
  }
}
