import Synchronization

/// Holds actions back until it is opened, which can happen on any thread.
final class Latch: Sendable {
  /// Nil once the latch is open.
  private let waiting = Mutex<[@Sendable () -> Void]?>([])

  @Sendable func open() {
    for action in waiting.withLock({ $0.take() }) ?? [] { action() }
  }

  /// Runs `action` when the latch opens, or at once if it is already open.
  func whenOpen(_ action: @escaping @Sendable () -> Void) {
    let isOpen = waiting.withLock { waiting in
      waiting?.append(action)
      return waiting == nil
    }
    if isOpen { action() }
  }
}
