import Market

/// When a question may be put to the wallet again: one at a time, and after pauses that double.
struct WalletRetry: Sendable {
  private static let firstPauseMilliseconds: TimeSpan = 1000

  /// Nil while a call is under way.
  private var next: Timestamp?
  private var pauseMilliseconds = Self.firstPauseMilliseconds

  init(at time: Timestamp = .zero) { next = time }

  var isUnderWay: Bool { next == nil }

  /// A clock that was set back must not put the call off.
  func isDue(now: Timestamp) -> Bool { next.map { $0 <= now || $0 > now + .day } ?? false }

  /// - Returns: whether the call is due. The caller then has to make it.
  mutating func begin(now: Timestamp) -> Bool {
    guard isDue(now: now) else { return false }
    next = nil
    return true
  }

  mutating func end(now: Timestamp, longest: TimeSpan) {
    next = now + pauseMilliseconds
    pauseMilliseconds = Backoff(first: 0, longest: longest).pause(after: pauseMilliseconds)
  }

  mutating func skipPause() { next = .zero }
}

/// Limits the calls that strangers can cause, so that they cannot flood the owner's wallet or its relay.
package struct StrangerPace: Sendable {
  private static let intervalMilliseconds: TimeSpan = 2000
  private static let burst: Int64 = 20

  private var busyUntil = Timestamp.zero

  package init() {}

  /// - Returns: whether a call may be made now.
  package mutating func take(now: Timestamp) -> Bool {
    let limit = now + Self.burst * Self.intervalMilliseconds
    busyUntil = min(max(busyUntil, now), limit + Self.intervalMilliseconds)
    guard busyUntil < limit else { return false }
    busyUntil = busyUntil + Self.intervalMilliseconds
    return true
  }
}
