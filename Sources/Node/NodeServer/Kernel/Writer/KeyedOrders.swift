import NodeCore
import NodeCrypto
import Store
import Synchronization

/// Places only one order for all requests with the same idempotency key.
///
/// The store decides. It contains the key together with the order's entry or not at all, so a request that is repeated
/// after a crash finds its order or places it. Requests that arrive while the first is under way wait for its answer.
///
/// | the key | answer |
/// |---|---|
/// | is new | places the order |
/// | has a request under way | that request's answer |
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

  private struct UnderWay {
    let request: Digest
    var waiters: [CheckedContinuation<Outcome?, Never>] = []
    /// Why the signed entry with the order is not on disk yet.
    var trouble: CommandRefusal?
  }

  /// What a request finds under its key.
  private enum Found {
    case nothing
    case answer(Outcome)
    case underWay
  }

  private let runtime: NodeRuntime
  private let underWay = Mutex<[Digest: UnderWay]>([:])

  init(runtime: NodeRuntime) {
    self.runtime = runtime
  }

  /// Places an order under a key, or finds the earlier one.
  ///
  /// - Parameter read: reads the order from the request; called when the key is new.
  func place(_ key: IdempotencyKey, _ read: () async -> Result<OrderCommand, Problem>) async -> Outcome {
    let answer: Outcome? = await withCheckedContinuation { continuation in
      switch claim(key, for: continuation) {
      case .nothing: continuation.resume(returning: nil)
      case .answer(let outcome): continuation.resume(returning: outcome)
      case .underWay: break
      }
    }
    if case .refused(.notDurableYet)? = answer, let outcome = stored(key) {
      // The order may be in a store that cannot be read, so the key stays taken.
      if case .unreadable = outcome { return outcome }
      // The store has taken the entry meanwhile.
      finish(key, with: outcome)
      return outcome
    }
    if let answer { return answer }
    let outcome = await first(key, read)
    finish(key, with: outcome)
    return outcome
  }

  /// Looks for a request under the key. If there is none, this one is under way from here on.
  private func claim(_ key: IdempotencyKey, for continuation: CheckedContinuation<Outcome?, Never>) -> Found {
    underWay.withLock { table in
      guard let present = table[key.digest] else {
        table[key.digest] = UnderWay(request: key.request)
        return .nothing
      }
      guard present.request == key.request else { return .answer(.otherRequest) }
      if let trouble = present.trouble { return .answer(.refused(trouble)) }
      table[key.digest]?.waiters.append(continuation)
      return .underWay
    }
  }

  private func first(_ key: IdempotencyKey, _ read: () async -> Result<OrderCommand, Problem>) async -> Outcome {
    if let outcome = stored(key) { return outcome }
    return await submit(under: key, read)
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

  /// Answers the waiting requests. An order that is signed and not on disk yet stays under way.
  private func finish(_ key: IdempotencyKey, with outcome: Outcome) {
    let waiters = underWay.withLock { table -> [CheckedContinuation<Outcome?, Never>] in
      let waiters = table[key.digest]?.waiters ?? []
      if case .refused(.notDurableYet(let why)) = outcome {
        table[key.digest]?.waiters = []
        table[key.digest]?.trouble = .notDurableYet(why)
      } else {
        table[key.digest] = nil
      }
      return waiters
    }
    let theirs: Outcome = if case .placed(let id) = outcome { .known(id) } else { outcome }
    for waiter in waiters { waiter.resume(returning: theirs) }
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
