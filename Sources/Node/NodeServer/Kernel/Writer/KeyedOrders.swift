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

    /// - Throws: why there is none. An order that is not on disk yet may still trade.
    func order() throws(Problem) -> OrderID {
      switch self {
      case .placed(let id), .known(let id): return id
      case .refused(let refusal): throw Problem(refusal)
      case .invalid(let problem): throw problem
      case .otherRequest: throw Problem.keyReused
      case .unreadable(let why): throw Problem(.storeFailing(why))
      }
    }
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
  func place(_ key: IdempotencyKey, label: OrderLabel? = nil, _ read: () async -> Result<OrderCommand, Problem>) async
    -> Outcome
  {
    if let outcome = earlierOutcome(under: key) { return outcome }
    let outcome = await submit(under: key, label: label, read)
    if case .refused(.notDurableYet) = outcome { unwritten.withLock { $0[key.digest] = (key.request, outcome) } }
    return outcome
  }

  /// What has become of an earlier request with a key; nil if it has placed nothing.
  func earlierOutcome(under key: IdempotencyKey) -> Outcome? {
    if let outcome = stored(key) {
      if case .known = outcome { unwritten.withLock { $0[key.digest] = nil } }
      return outcome
    }
    return unwritten.withLock { $0[key.digest] }.map { $0.request == key.request ? $0.outcome : .otherRequest }
  }

  /// Places an order without a key.
  func place(label: OrderLabel? = nil, _ read: () async -> Result<OrderCommand, Problem>) async -> Outcome {
    await submit(under: nil, label: label, read)
  }

  private func submit(under key: IdempotencyKey?, label: OrderLabel?, _ read: () async -> Result<OrderCommand, Problem>)
    async -> Outcome
  {
    switch await read() {
    case .failure(let problem): return .invalid(problem)
    case .success(let command):
      switch await runtime.submit(command, under: key, label: label) {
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
