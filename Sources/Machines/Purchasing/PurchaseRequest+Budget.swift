import Market
import NodeAPI

/// A rental without a chosen end. It is one lease that is as long as its budget allows, and is ended early. Extending it
/// step by step would lose the machine to a sleeping laptop, or to a rival's booking.
extension PurchaseRequest {
  /// Machines are compared for this much time.
  private static let rankedMs: TimeSpan = 3_600_000

  /// Whether its end is open, so that booked hours must not cost anything by themselves.
  var needsBillingByUse: Bool { atMostMicros != nil || billedByUse }

  /// What follows for it from a provider that bills otherwise.
  var wholeWindowAdvice: String {
    atMostMicros == nil ? "so sleeping or stopping early would save nothing" : "so rent there for a fixed time"
  }

  /// The request by which offers are chosen and ranked.
  package var forRanking: PurchaseRequest {
    guard atMostMicros != nil else { return self }
    var request = self
    request.durationMs = min(durationMs, Self.rankedMs)
    // Holding a booking would cost more than the time used.
    request.startsNow = true
    return request
  }

  /// How much time to buy on a machine, and what limits it; nil without a budget.
  ///
  /// - Parameters:
  ///   - step: the plan for the time by which it was ranked.
  ///   - freeMs: for how long the machine is free from that plan's start.
  package func span(like step: PurchasePlan, freeMs: TimeSpan, slotMs: TimeSpan) -> BudgetSpan? {
    guard let atMostMicros else { return nil }
    func boughtMs(with micros: Int64) -> TimeSpan { Billing.milliseconds(boughtWith: micros, at: step.hourlyMicros) }
    let spans = [
      BudgetSpan(duration: durationMs.roundedUp(to: slotMs), limit: .duration),
      BudgetSpan(duration: boughtMs(with: atMostMicros), limit: .budget),
      // The start may move while the renter confirms.
      BudgetSpan(duration: max(step.terms.durationMs, freeMs - 2 * slotMs), limit: .freeHours),
      // With even less cover, the plan has the usual warning.
      BudgetSpan(duration: max(step.terms.durationMs, boughtMs(with: step.payableMicros)), limit: .cover),
    ]
    let shortest = spans.dropFirst().reduce(spans[0]) { $1.duration < $0.duration ? $1 : $0 }
    return BudgetSpan(duration: shortest.duration / slotMs * slotMs, limit: shortest.limit)
  }
}

/// The length of a rental that has a budget instead of an end.
package struct BudgetSpan: Hashable, Sendable {
  package enum Limit: Sendable {
    case duration, budget, freeHours, cover
  }

  package let duration: TimeSpan
  package let limit: Limit
}

extension PurchasePlan {
  /// Says what ends a rental with a budget, or why this machine cannot be rented that way.
  package mutating func explain(_ span: BudgetSpan) {
    let provider = IdentifierPrefix.short(terms.provider)
    terms.isOpenEnded = true
    guard terms.earlyEnd == .used else { return }
    guard terms.durationMs == span.duration else {
      obstacle = "Provider \(provider) sells no lease that is short enough for your limit."
      return
    }
    let cause =
      switch span.limit {
      case .duration: "you have asked for no more"
      case .budget: "by then it has cost your limit"
      case .freeHours: "the provider's free hours end then"
      case .cover: "your credit and payments at this provider cover no more"
      }
    let length = DurationText.format(terms.durationMs)
    notes.insert("It runs until you end it, but for at most \(length), because \(cause).", at: 0)
  }
}
