import Market
import Running

/// Decides when a service without a minimum of replicas gives its machines back, and when it needs one again.
package struct Dormancy: Codable, Hashable, Sendable {
  package private(set) var isAsleep: Bool = false
  /// How long the latest wake-up took, from the request until a replica was ready.
  package private(set) var lastWakeUpMs: TimeSpan?
  /// Nil while it is in use, or may not sleep.
  private var quietSinceMs: ComputerTime?
  private var wakingSinceMs: ComputerTime?

  /// Whether it has been woken, and has no ready replica yet.
  package var isWaking: Bool { wakingSinceMs != nil }

  /// Wakes the service for an update that turns sleeping off. This does not restart the quiet period, so the service
  /// goes back to sleep if the update is rejected.
  mutating func wakeForUpdate() { isAsleep = false }

  /// - Parameter isNeeded: whether it has requests, or a version that no replica has proven.
  mutating func follow(isNeeded: Bool, replicas: [Replica], after quietMs: TimeSpan, now: ComputerTime) {
    if isAsleep, isNeeded {
      isAsleep = false
      wakingSinceMs = now
    }
    if let sinceMs = wakingSinceMs, replicas.contains(where: { $0.phase == .ready }) {
      // A replica that was called back before it had stopped says nothing about the next wake-up.
      if now > sinceMs { lastWakeUpMs = now - sinceMs }
      wakingSinceMs = nil
    }
    // A client that has given up will be back, so a start that is paid for is finished.
    let isStarting = isWaking && replicas.contains { $0.phase == .starting }
    quietSinceMs = isNeeded || isStarting ? nil : quietSinceMs ?? now
    guard let quietSinceMs, now - quietSinceMs >= quietMs else { return }
    isAsleep = true
    wakingSinceMs = nil
  }
}
