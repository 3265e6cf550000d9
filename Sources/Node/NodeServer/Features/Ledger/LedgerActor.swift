import Dispatch

/// Guards the ledger's core, and the features that carry out its effects.
@globalActor
actor LedgerActor {
  static let shared = LedgerActor()
  static let executor = QueueExecutor(label: "p2pnode.ledger")

  nonisolated var unownedExecutor: UnownedSerialExecutor { Self.executor.asUnownedSerialExecutor() }

  @LedgerActor static func run<Value: Sendable>(_ body: @LedgerActor () throws -> Value) rethrows -> Value {
    try body()
  }

  /// Runs `body` after everything that was posted before it.
  static func post(_ body: @escaping @LedgerActor () -> Void) { executor.queue.async { assumeIsolated(body) } }

  static func post(after delay: DispatchTimeInterval, _ body: @escaping @LedgerActor () -> Void) {
    executor.queue.asyncAfter(deadline: .now() + delay) { assumeIsolated(body) }
  }

  /// Blocks until `body` has run.
  static func sync<Value: Sendable>(_ body: @escaping @LedgerActor () -> Value) -> Value {
    executor.queue.sync { assumeIsolated(body) }
  }

  /// The standard library has this only for the main actor.
  static func assumeIsolated<Value: Sendable>(_ body: @escaping @LedgerActor () -> Value) -> Value {
    executor.checkIsolated()
    return unsafeBitCast(body, to: (() -> Value).self)()
  }
}
