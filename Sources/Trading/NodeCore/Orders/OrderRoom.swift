import Market
import NodeCrypto

/// Whether an author may have another order open, or a larger one.
enum OrderRoom: Equatable, Sendable {
  case enough
  /// The author has as many open orders as the genesis allows.
  case tooManyOrders
  /// The author is a newcomer, and already has this many GPUs in other orders.
  case newcomer(openGPUs: Int64)
}

extension AuthorState {
  /// Whether the author may have this order open; instead of the order `replaced`, if that is given.
  func room(for body: OrderBody, replacing replaced: OrderID? = nil, limits: GenesisLimits) -> OrderRoom {
    let old = replaced.flatMap { orders.live[$0] }
    if old == nil, orders.live.count >= limits.openOrdersPerAuthor { return .tooManyOrders }
    guard counts.settled < limits.newcomerTrades else { return .enough }
    if let old, body.gpus <= old.gpus { return .enough }
    let others = orders.gpus - Int64(old?.gpus ?? 0)
    return others + Int64(body.gpus) <= limits.newcomerGPUs ? .enough : .newcomer(openGPUs: others)
  }
}

extension Exchange {
  /// Whether `author` may have this order open at `time`. Changes nothing, since there may never be an entry at `time`.
  ///
  /// - Parameter others: orders that the author can cancel first.
  func room(
    for body: OrderBody, replacing replaced: OrderID? = nil, of author: NodeID, at time: Timestamp,
    without others: @autoclosure () -> [OrderID] = []
  ) -> OrderRoom {
    var state = authors[author]?.state ?? AuthorState()
    let room = state.room(for: body, replacing: replaced, limits: genesis.limits)
    guard room != .enough else { return room }
    state.orders.expire(at: time)
    for order in others() { _ = state.orders.cancel(order) }
    return state.room(for: body, replacing: replaced, limits: genesis.limits)
  }
}
