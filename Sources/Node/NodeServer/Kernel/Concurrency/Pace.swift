import Synchronization

/// Stretches the pauses of periodic work while the node has nothing to do. Merely waking up for each of them would cost
/// a resting node most of its processor time.
final class Pace: Sendable {
  private static let slowPause: Duration = .seconds(30)

  private let isSlow: Atomic<Bool> = Atomic(false)
  private let changes: ChangeSignal = ChangeSignal()

  func setSlow(_ slow: Bool) {
    if isSlow.exchange(slow, ordering: .relaxed) != slow { changes.signal() }
  }

  /// Waits for at least `usual`. A longer pause ends as soon as the pace is normal again.
  func pause(_ usual: Duration) async throws {
    try await Task.sleep(for: usual)
    guard isSlow.load(ordering: .relaxed), usual < Self.slowPause else { return }
    await changes.waitUntil(atMost: Self.slowPause - usual) { !isSlow.load(ordering: .relaxed) }
    try Task.checkCancellation()
  }
}
