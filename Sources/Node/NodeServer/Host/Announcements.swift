import Synchronization

/// Puts the messages of a starting node in order: the first says that the node runs, which is true when it accepts
/// commands, although other parts may be ready earlier.
final class Announcements: Sendable {
  private enum State {
    case waiting([@Sendable () -> Void])
    case begun
  }

  private let state = Mutex(State.waiting([]))

  /// Makes the first announcement, then those that wait for it.
  func first(_ say: @Sendable () -> Void) {
    say()
    let waiting = state.withLock { state -> [@Sendable () -> Void] in
      guard case .waiting(let waiting) = state else { return [] }
      state = .begun
      return waiting
    }
    for say in waiting { say() }
  }

  /// Makes a further announcement as soon as the first has been made.
  func further(_ say: @escaping @Sendable () -> Void) {
    let isBegun = state.withLock { state in
      guard case .waiting(let waiting) = state else { return true }
      state = .waiting(waiting + [say])
      return false
    }
    if isBegun { say() }
  }
}
