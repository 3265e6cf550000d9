import Market
import NodeCore
import NodeCrypto
import Settlement

/// Commands and questions, from any thread.
extension NodeRuntime {
  /// Gives the core a command; returns when its entry is on disk, or when it is refused.
  ///
  /// - Parameter key: the key under which a client places an order; it is stored with the entry.
  func submit(_ command: OrderCommand, under key: IdempotencyKey? = nil) async -> Result<OrderID, CommandRefusal> {
    await timed(command.metricLabel) { await commands.answerToOrder(under: key) { post(.command($0, command)) } }
  }

  /// Hands the own feed over to a new key; returns when its last entry is on disk, or when the handover is refused.
  func rotate(_ signed: Signed<Handover>) async -> Result<UInt64, CommandRefusal> {
    await timed("rotate") { await commands.answerToRotation { post(.rotate($0, signed)) } }
  }

  /// A node that still recovers its feed does not know what it has sold, and one whose disk fails what it has placed.
  func canChangeOffers() async -> Bool {
    await read { core, now in core.state == .running && core.storeTrouble == nil && core.obstacle(now: now) == nil }
  }

  /// Reads something from the core, on the writer's queue.
  func read<Value: Sendable>(_ body: @escaping @Sendable (inout NodeCore, Timestamp) -> Value) async -> Value {
    await onQueue { body(&self.core, Self.now) }
  }

  func onQueue<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
    await withCheckedContinuation { continuation in
      queue.async { continuation.resume(returning: body()) }
    }
  }

  func onQueue<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value {
    try await withCheckedThrowingContinuation { continuation in
      queue.async { continuation.resume(with: Result { try body() }) }
    }
  }
}
