import Dispatch

/// The single writer, which alone may touch the node's core.
@globalActor
actor WriterActor {
  static let shared = WriterActor()
  static let executor = QueueExecutor(label: "p2pnode.writer")

  nonisolated var unownedExecutor: UnownedSerialExecutor { Self.executor.asUnownedSerialExecutor() }

  @WriterActor static func run<Value: Sendable>(_ body: @WriterActor () throws -> Value) rethrows -> Value {
    try body()
  }

  /// Runs `body` after everything that was posted before it.
  static func post(_ body: @escaping @WriterActor () -> Void) { executor.queue.async { assumeIsolated(body) } }

  /// Blocks until `body` has run. The writer waits for its observers, so their actors must not call this.
  static func sync<Value: Sendable>(_ body: @escaping @WriterActor () -> Value) -> Value {
    executor.queue.sync { assumeIsolated(body) }
  }

  /// The standard library has this only for the main actor.
  static func assumeIsolated<Value: Sendable>(_ body: @escaping @WriterActor () -> Value) -> Value {
    executor.checkIsolated()
    return unsafeBitCast(body, to: (() -> Value).self)()
  }
}
