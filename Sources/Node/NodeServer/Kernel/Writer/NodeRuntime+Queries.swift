import Market
import NodeCore
import NodeCrypto
import Settlement
import Store

/// Commands and questions, from any thread.
extension NodeRuntime {
  /// Gives the core a command; returns when its entry is on disk, or when it is refused.
  ///
  /// - Parameter key: the key under which a client places an order; it is stored with the entry.
  nonisolated func submit(_ command: OrderCommand, under key: IdempotencyKey? = nil, label: OrderLabel? = nil) async
    -> Result<OrderID, CommandRefusal>
  {
    await timed(command.metricLabel) {
      await commands.answerToOrder(under: key, label: label) { post(.command($0, command)) }
    }
  }

  /// Cancels own orders before any further proposal is answered, also if the node cannot write yet.
  func withdraw(_ orders: [OrderID]) {
    handle(.withdraw(orders))
    post(.timer)
  }

  /// Hands our feed over to a new key; returns when its last entry is on disk, or when the handover is refused.
  nonisolated func rotate(_ signed: Signed<Handover>) async -> Result<UInt64, CommandRefusal> {
    await timed("rotate") { await commands.answerToRotation { post(.rotate($0, signed)) } }
  }

  func read<Value: Sendable>(_ body: @Sendable (NodeCore, Timestamp) -> Value) -> Value { body(core, clock.now) }

  nonisolated func waitUntil(atMost limit: Duration, _ holds: @Sendable (NodeCore) -> Bool) async {
    await changes.waitUntil(atMost: limit) { await read { core, _ in holds(core) } }
  }

  /// Wakes a resting node, and gives it a moment to learn where other nodes are.
  nonisolated func wakeUp() async {
    guard isResting else { return }
    post(.wake)
    await waitUntil(atMost: .seconds(8)) { $0.restState == .awake }
  }
}

extension NodeCore {
  /// The orders in the ladders of all classes.
  func restingOrders(expiringAfter time: Timestamp) -> [OrderID] {
    genesis.gpuClassIndices.flatMap { gpuClass in
      [Side.offer, .bid].flatMap { book.restingOrders(gpuClass: gpuClass, side: $0, expiringAfter: time) }
    }
  }
}
