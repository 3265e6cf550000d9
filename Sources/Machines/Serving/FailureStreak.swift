/// Decides when a replica that passes its probe, but fails its requests, is left out of the rotation.
///
/// Such a replica answers fastest, so it would otherwise get most requests. After a rest it is tried again, and each
/// further failure doubles the rest.
package struct FailureStreak: Sendable {
  private static let limit = 3
  private static let firstRestMs: Int64 = 10_000
  private static let longestRestMs: Int64 = 300_000

  private var count = 0
  private var restMs: Int64 = 0
  private var restEndMs = Int64.min

  package init() {}

  package var isFailing: Bool { count >= Self.limit }

  package func isResting(now: Int64) -> Bool { now < restEndMs }

  package mutating func noteFailure(now: Int64) {
    count += 1
    // The requests that were already open do not prolong the rest.
    guard isFailing, !isResting(now: now) else { return }
    restMs = min(max(2 * restMs, Self.firstRestMs), Self.longestRestMs)
    restEndMs = now + restMs
  }

  package mutating func noteSuccess() { self = FailureStreak() }
}
