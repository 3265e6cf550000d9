import Market
import NodeAPI
import NodeCrypto

/// What a renter does after a purchase has failed. It keeps trying for as long as there is supply.
package struct RentalAttempts: Sendable {
  /// So often a provider's plan may fail, other than by a lost race.
  private static let mostFailures: Int = 3
  private static let longestPauseMs: TimeSpan = 10_000
  /// The time for a provider whose node has just started to reach its worker.
  private static let startingMs: ClosedRange<TimeSpan> = 5000...8000

  /// What to plan next.
  package private(set) var request: PurchaseRequest
  private var failures: [NodeID: Int] = [:]
  private var lostRaces: Int64 = 0

  package init(_ request: PurchaseRequest) { self.request = request }

  /// - Parameter elapsedMs: how long the attempt has taken.
  /// - Returns: the range from which to draw a pause in milliseconds, so that the losers of a race do not all meet again
  ///   at the next machine.
  package mutating func noteFailure(_ outcome: PurchaseOutcome, at provider: NodeID, elapsedMs: TimeSpan)
    -> ClosedRange<TimeSpan>
  {
    if outcome.lostRace {
      lostRaces += 1
      return 0...min(Self.longestPauseMs, 2 * lostRaces * elapsedMs)
    }
    failures[provider, default: 0] += 1
    if failures[provider] == Self.mostFailures { avoid(provider) }
    return outcome.wasTooEarly && failures[provider, default: 0] < Self.mostFailures ? Self.startingMs : 0...0
  }

  package mutating func avoid(_ provider: NodeID) {
    request.avoidedProviders = (request.avoidedProviders ?? []) + [provider.hex]
  }
}
