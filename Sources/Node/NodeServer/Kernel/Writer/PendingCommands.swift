import NodeCore
import NodeCrypto
import Store
import Synchronization

/// Commands that the core has not answered yet, and the tasks that wait for the answers.
final class PendingCommands: Sendable {
  private struct Order {
    let continuation: CheckedContinuation<Result<OrderID, CommandRefusal>, Never>
    let key: IdempotencyKey?
    let label: OrderLabel?
  }

  private struct State {
    var next: CommandID = 1
    var orders: [CommandID: Order] = [:]
    var rotations: [CommandID: CheckedContinuation<Result<UInt64, CommandRefusal>, Never>] = [:]

    mutating func newID() -> CommandID {
      defer { next += 1 }
      return next
    }
  }

  private let state = Mutex(State())

  /// How many are not answered.
  var count: Int { state.withLock { $0.orders.count + $0.rotations.count } }

  /// Gives a command about an order a number, hands it over by `give`, and waits for the answer.
  ///
  /// - Parameter key: the key under which a client places the order.
  func answerToOrder(under key: IdempotencyKey?, label: OrderLabel? = nil, _ give: (CommandID) -> Void) async -> Result<
    OrderID, CommandRefusal
  > {
    await withCheckedContinuation { continuation in
      give(
        state.withLock { state in
          let id = state.newID()
          state.orders[id] = Order(continuation: continuation, key: key, label: label)
          return id
        })
    }
  }

  /// The key under which a client places the order of a command.
  func key(of id: CommandID) -> IdempotencyKey? { state.withLock { $0.orders[id]?.key } }

  func label(of id: CommandID) -> OrderLabel? { state.withLock { $0.orders[id]?.label } }

  /// The same for a handover of the feed to a new key.
  func answerToRotation(_ give: (CommandID) -> Void) async -> Result<UInt64, CommandRefusal> {
    await withCheckedContinuation { continuation in
      give(
        state.withLock { state in
          let id = state.newID()
          state.rotations[id] = continuation
          return id
        })
    }
  }

  /// Answers a command about an order. Without a waiting task nothing happens.
  func answer(_ id: CommandID, _ result: Result<OrderID, CommandRefusal>) {
    state.withLock { $0.orders.removeValue(forKey: id) }?.continuation.resume(returning: result)
  }

  /// Answers a handover. Without a waiting task nothing happens.
  func answer(_ id: CommandID, _ result: Result<UInt64, CommandRefusal>) {
    state.withLock { $0.rotations.removeValue(forKey: id) }?.resume(returning: result)
  }
}
