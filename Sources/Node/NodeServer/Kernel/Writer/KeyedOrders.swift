import NodeCore
import NodeCrypto
import Store
import Synchronization

/// Places only one order for all requests with the same idempotency key.
///
/// The store decides. It contains the key together with the order's entry or not at all, so a request that is repeated
/// after a crash finds its order or places it. ``KeyedRequests`` lets in one request with a key at a time.
///
/// | the key | answer |
/// |---|---|
/// | is new | places the order |
/// | has an entry that the failing store has not taken yet | `notDurableYet`, until the store has it |
/// | is in the store | its order |
final class KeyedOrders: Sendable {
  /// The result of a request.
  enum Outcome: Sendable {
    /// The order was placed.
    case placed(OrderID)
    /// The order was placed before.
    case known(OrderID)
    /// Nothing was placed, or it is not on disk yet.
    case refused(CommandRefusal)
    /// Invalid request.
    case invalid(Problem)
    /// The key was used for a different request.
    case otherRequest
    /// The store cannot be read.
    case unreadable(String)
  }

  private let runtime: NodeRuntime
  /// The requests whose orders are signed and not on disk yet, by key.
  private let unwritten = Mutex<[Digest: (request: Digest, outcome: Outcome)]>([:])

  init(runtime: NodeRuntime) {
    self.runtime = runtime
  }

  /// Places an order under a key, or finds the earlier one.
  ///
  /// - Parameter read: reads the order from the request; called when the key is new.
  func place(_ key: IdempotencyKey, _ read: () async -> Result<OrderCommand, Problem>) async -> Outcome {
    if let outcome = stored(key) {
      if case .known = outcome { unwritten.withLock { $0[key.digest] = nil } }
      return outcome
    }
    if let earlier = unwritten.withLock({ $0[key.digest] }) {
      return earlier.request == key.request ? earlier.outcome : .otherRequest
    }
    let outcome = await submit(under: key, read)
    if case .refused(.notDurableYet) = outcome { unwritten.withLock { $0[key.digest] = (key.request, outcome) } }
    return outcome
  }

  /// The order that was placed under a key; nil if there is none.
  ///
  /// - Throws: while it is signed but not on disk, since it may still trade.
  func order(under key: IdempotencyKey) throws -> OrderID? {
    if let stored = try runtime.store.orderKey(key.digest) {
      guard stored.request == key.request else { throw Problem.keyReused }
      return stored.order
    }
    if case .refused(let refusal)? = unwritten.withLock({ $0[key.digest]?.outcome }) { throw Problem(refusal) }
    return nil
  }

  /// Places an order without a key.
  func place(_ read: () async -> Result<OrderCommand, Problem>) async -> Outcome { await submit(under: nil, read) }

  private func submit(under key: IdempotencyKey?, _ read: () async -> Result<OrderCommand, Problem>) async -> Outcome {
    switch await read() {
    case .failure(let problem): return .invalid(problem)
    case .success(let command):
      switch await runtime.submit(command, under: key) {
      case .success(let id): return .placed(id)
      case .failure(let refusal): return .refused(refusal)
      }
    }
  }

  /// What the store has under the key.
  private func stored(_ key: IdempotencyKey) -> Outcome? {
    do {
      return try runtime.store.orderKey(key.digest).map { $0.request == key.request ? .known($0.order) : .otherRequest }
    } catch {
      return .unreadable(error.description)
    }
  }
}
