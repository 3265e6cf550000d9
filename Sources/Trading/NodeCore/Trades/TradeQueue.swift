import DequeModule
import NodeCrypto

/// A queue of trades, each in it at most once. Every operation is O(1) amortised.
struct TradeQueue: Sendable {
  /// The trades, oldest first; may contain some that were removed, until the queue is next tidied.
  private var order: [TradeID] = []
  private var next = 0
  /// The index in ``order`` of each trade that waits. For look-up only.
  private var places: [TradeID: Int] = [:]

  var isEmpty: Bool { places.isEmpty }
  var count: Int { places.count }
  /// The waiting trades, oldest first. O(n).
  var waiting: [TradeID] { order.indices[next...].filter { places[order[$0]] == $0 }.map { order[$0] } }

  /// Appends a trade, unless it waits already.
  mutating func append(_ id: TradeID) {
    guard places[id] == nil else { return }
    if order.count >= 2 * places.count + 64 { tidy() }
    places[id] = order.count
    order.append(id)
  }

  mutating func remove(_ id: TradeID) { places[id] = nil }

  mutating func popFirst() -> TradeID? {
    while next < order.count {
      let (id, place) = (order[next], next)
      next += 1
      guard places[id] == place else { continue }
      places[id] = nil
      return id
    }
    return nil
  }

  /// Forgets trades that were removed.
  private mutating func tidy() {
    order = waiting
    next = 0
    for (place, id) in order.enumerated() { places[id] = place }
  }
}

/// A queue of others' proposals that takes one of each taker in turn. So a taker with many proposals does not delay the
/// others. Every operation is O(1) amortised, except removing a taker's last proposal, which is O(takers).
struct TakerQueue: Sendable {
  private var queues: [NodeID: TradeQueue] = [:]
  /// The takers that have a queue, the next one first.
  private var turns = Deque<NodeID>()
  private var takers: [TradeID: NodeID] = [:]

  var isEmpty: Bool { takers.isEmpty }
  var count: Int { takers.count }
  /// The waiting proposals, by taker in the order of their turns. O(n).
  var waiting: [TradeID] { turns.flatMap { queues[$0]?.waiting ?? [] } }

  /// Appends a proposal to its taker's queue, unless it waits already.
  mutating func append(_ id: TradeID, of taker: NodeID) {
    guard takers.updateValue(taker, forKey: id) == nil else { return }
    if queues[taker] == nil { turns.append(taker) }
    queues[taker, default: TradeQueue()].append(id)
  }

  mutating func remove(_ id: TradeID) {
    guard let taker = takers.removeValue(forKey: id) else { return }
    queues[taker]?.remove(id)
    guard queues[taker]?.isEmpty == true else { return }
    queues[taker] = nil
    turns.removeAll { $0 == taker }
  }

  mutating func popFirst() -> TradeID? {
    guard let taker = turns.popFirst(), let next = queues[taker]?.popFirst() else { return nil }
    if queues[taker]?.isEmpty == false { turns.append(taker) } else { queues[taker] = nil }
    takers[next] = nil
    return next
  }
}
