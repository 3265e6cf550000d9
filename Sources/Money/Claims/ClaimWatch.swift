import Market

/// What a provider has lately seen of a claim. A restart forgets it.
package struct ClaimWatch: Sendable {
  /// How long a holder's wallet has to pay for abandoned hours, and the provider's to find the holder's deposit.
  private static let graceMilliseconds: TimeSpan = 20_000
  /// How long the offers may take to follow a new price.
  package static let repricingMilliseconds: TimeSpan = 60_000

  /// The highest ``AwaitedCharge/otherRiskMicros`` of the charge that the claim waits for.
  package var highestRiskMicros: Int64 = 0
  private var uncoveredSince: Timestamp?
  private var replacedAsk: (price: Price, until: Timestamp)?

  package init() {}

  package mutating func noteCover(isLacking: Bool, now: Timestamp) {
    uncoveredSince = isLacking ? uncoveredSince ?? now : nil
  }

  package func isGraceOver(now: Timestamp) -> Bool {
    uncoveredSince.map { now >= $0 + Self.graceMilliseconds } ?? false
  }

  package mutating func noteReplaced(_ ask: Price, now: Timestamp) {
    replacedAsk = (min(ask, formerAsk(now: now) ?? ask), now + Self.repricingMilliseconds)
  }

  /// The lowest earlier price that an offer may still have.
  package func formerAsk(now: Timestamp) -> Price? { replacedAsk.flatMap { now < $0.until ? $0.price : nil } }
}
