import Market

/// Decides when a replica that passes its probe, but fails its requests, is left out of the rotation.
///
/// Such a replica answers fastest, so it would otherwise get most requests. After a rest it is tried again, and each
/// further failure doubles the rest.
package struct FailureStreak: Sendable {
  private static let limit = 3
  private static let rests: Backoff = Backoff(first: 10_000, longest: 300_000)

  private var count = 0
  private var restMs: TimeSpan = 0
  private var restEndMs: Timestamp = .zero

  package init() {}

  package var isFailing: Bool { count >= Self.limit }

  package func isResting(now: Timestamp) -> Bool { now < restEndMs }

  package mutating func noteFailure(now: Timestamp) {
    count += 1
    // The requests that were already open do not prolong the rest.
    guard isFailing, !isResting(now: now) else { return }
    restMs = Self.rests.pause(after: restMs)
    restEndMs = now + restMs
  }

  package mutating func noteSuccess() { self = FailureStreak() }
}
