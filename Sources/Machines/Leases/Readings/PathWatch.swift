import Market
import ProviderTerms

/// What a provider's node sees of the network path to a renter.
public enum PathNews: Sendable {
  /// A stream from the renter has arrived.
  case streamArrived
  /// The renter has asked for a stream, and this node could not open one either.
  case callFailed
  /// This node has lost its peers or its relays. It is repeated while that lasts.
  case cutOff
}

/// Tells a provider when a renter's silence is the network's fault.
///
/// A renter can make calls fail on purpose. So a blocked path pauses the lease, which leaves it nothing to gain.
struct PathWatch: Hashable {
  /// For how long calls have to fail before the lease is paused.
  private static let timeoutMilliseconds: TimeSpan = 30_000
  /// A renter that has not called for so long has stopped trying.
  private static let memoryMilliseconds: TimeSpan = 120_000

  private var failedCalls: Period?
  private var lastFailure: Timestamp?
  private(set) var hasEverFailed = false

  mutating func note(_ news: PathNews, now: Timestamp) {
    switch news {
    case .streamArrived:
      failedCalls = nil
      lastFailure = nil
    case .callFailed:
      failedCalls = Period(since: recentCalls(now: now)?.since ?? now, until: now)
      lastFailure = now
      hasEverFailed = true
    case .cutOff:
      lastFailure = now
    }
  }

  func isFailing(now: Timestamp) -> Bool { lastFailure.map { now - $0 < Self.memoryMilliseconds } ?? false }

  /// Whether the renter keeps trying to get in, and cannot.
  func isBlocked(now: Timestamp) -> Bool {
    recentCalls(now: now).map { $0.duration >= Self.timeoutMilliseconds } ?? false
  }

  private func recentCalls(now: Timestamp) -> Period? {
    failedCalls.flatMap { now - $0.until < Self.memoryMilliseconds ? $0 : nil }
  }
}

extension End {
  static let pathFailureNote = "the two nodes could not connect to each other, which is neither side's fault"

  /// Every end names a fault. This kind costs nothing and counts against nobody.
  public var isPathFailure: Bool { isGivenUpForRenter && note == Self.pathFailureNote }
  /// Whether the renter has returned hours that it could have used.
  public var isGivenBack: Bool { isGivenUpForRenter && !isPathFailure }
}
