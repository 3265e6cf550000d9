import Market
import NodeCore

/// Decides when a node has been idle for long enough to rest.
package struct RestPolicy: Sendable {
  /// How long it must have been idle; nil if it never rests.
  package var idleMilliseconds: TimeSpan?
  /// Why it does not rest, by the last review.
  package private(set) var reason: WakeReason?
  private var openRequests: Int = 0
  private var lastUse: Timestamp

  package init(idleMilliseconds: TimeSpan?, now: Timestamp) {
    self.idleMilliseconds = idleMilliseconds
    lastUse = now
  }

  package mutating func beginRequest() { openRequests += 1 }

  package mutating func endRequest(now: Timestamp) {
    openRequests -= 1
    noteUse(now: now)
  }

  package mutating func noteUse(now: Timestamp) { lastUse = now }

  /// Takes what the other parts of the node have found, and returns whether it should rest now.
  package mutating func review(_ found: WakeReason?, now: Timestamp) -> Bool {
    guard let idleMilliseconds else {
      reason = .setting
      lastUse = now
      return false
    }
    // The computer may have slept through the end of the last reason, and then has to hear what has happened.
    let wasNeeded = reason != nil && reason != .client
    reason = found ?? (openRequests > 0 ? .client : nil)
    // A clock that was set back must not keep the node awake.
    lastUse = reason == nil && !wasNeeded ? min(lastUse, now) : now
    return now - lastUse >= idleMilliseconds
  }
}
