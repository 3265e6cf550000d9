import Synchronization

/// Wakes the tasks that wait for some state to change.
final class ChangeSignal: Sendable {
  private let waiters = Mutex<Set<AsyncStream<Void>.Continuation>>([])

  /// The state may have changed.
  func signal() {
    for waiter in waiters.withLock({ $0 }) { waiter.yield() }
  }

  /// Calls `find` now and after each signal, until it has a result. Nil if the time is up or the task is cancelled.
  func wait<Value>(atMost limit: Duration, for find: () async -> Value?) async -> Value? {
    let (signals, waiter) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    // Registered before the first look, so that no change is missed.
    waiters.withLock { _ = $0.insert(waiter) }
    defer { waiters.withLock { _ = $0.remove(waiter) } }
    if let found = await find() { return found }

    let timeout = Task {
      try await Task.sleep(for: limit)
      waiter.finish()
    }
    defer { timeout.cancel() }
    for await _ in signals {
      if let found = await find() { return found }
    }
    return nil
  }

  /// The same for a condition.
  func waitUntil(atMost limit: Duration, _ holds: () async -> Bool) async {
    _ = await wait(atMost: limit) { await holds() ? true : nil }
  }
}
