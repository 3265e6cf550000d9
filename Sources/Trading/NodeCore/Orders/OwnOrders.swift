import Market
import NodeCrypto

/// What became of one of our orders.
public enum OwnOrderState: String, Sendable {
  /// In the book, with something left.
  case open
  /// Everything that is left is reserved for proposals that are not decided.
  case reserved
  /// Nothing is left.
  case filled
  /// Cancelled, as the rest of every immediate order is in the end.
  case cancelled
  /// Withdrawn because the machine cannot deliver it. Its unsold hours come back as new offers.
  case suspended
  /// Its time has passed.
  case expired
}

/// An order that this node has placed, with its latest terms.
struct OwnOrder: Sendable {
  var order: Order
  /// The priority with which it was placed, by which own orders are listed.
  let placed: OrderPriority
  var isCancelled = false
}

/// One of our orders's place in lists.
struct OrderPlace: Comparable, Sendable {
  let placed: OrderPriority
  let order: OrderID

  init(_ own: OwnOrder) {
    placed = own.placed
    order = own.order.id
  }

  static func < (left: OrderPlace, right: OrderPlace) -> Bool { left.placed < right.placed }
}

extension Exchange {
  private mutating func keep(_ own: OwnOrder) {
    ownOrders[own.order.id] = own
    ownOrderPlaces.insert(OrderPlace(own))
  }

  /// Applies an operation of this node to the list of its own orders.
  mutating func noteOwn(_ operation: Operation, at position: OperationPosition, hasEffect: Bool) {
    switch operation {
    case .place(let body):
      let id = position.orderID(network: genesis.networkID)
      log?.note(order: id)
      keep(OwnOrder(order: Order(id: id, priority: position.priority, body: body), placed: position.priority))
    case .cancel(let id): if hasEffect { ownOrders[id]?.isCancelled = true }
    case .amend(let id, let body):
      // The priority follows from our feed alone, as in a checkpoint. The order may have left the book by now.
      guard hasEffect, let held = ownOrders[id]?.order else { return }
      let priority = body.isReduction(of: held.body) ? held.priority : position.priority
      log?.note(order: id)
      ownOrders[id]?.order = Order(id: id, priority: priority, body: body)
    case .propose(let signed): ownCutouts.note(signed, genesis: genesis)
    case .checkpoint(let part):
      adoptOwnOrders(of: part)
      for signed in part.items.proposals { ownCutouts.note(signed, genesis: genesis) }
    case .rotate:
      log?.lose()
      for id in ownOrders.keys { ownOrders[id]?.isCancelled = true }
    default: break
    }
  }

  /// Adds the orders that one of our checkpoints restates. The entries that placed them are missing if our feed came
  /// back from peers who had pruned it.
  private mutating func adoptOwnOrders(of part: CheckpointPart) {
    for item in part.items.orders {
      let order = order(item, of: own)
      let placed = OrderPriority(
        time: item.time, owner: own, sequence: item.position.sequence, index: item.position.index)
      keep(OwnOrder(order: order, placed: ownOrders[order.id]?.placed ?? placed))
    }
  }
}

/// What became of this node's orders.
extension NodeCore {
  /// The latest `limit` own orders that `isIncluded` accepts, in the order in which they were placed.
  ///
  /// - Parameter cursor: leaves out that order and all later ones.
  public func latestOwnOrders(_ limit: Int = .max, before cursor: OrderID? = nil, where isIncluded: (Order) -> Bool)
    -> [Order]
  {
    let orders = exchange.ownOrders
    var found: [Order] = []
    for place in exchange.ownOrderPlaces.descending(below: cursor.flatMap { orders[$0] }.map(OrderPlace.init)) {
      guard found.count < limit else { break }
      if let order = orders[place.order]?.order, isIncluded(order) { found.append(order) }
    }
    return found.reversed()
  }

  /// All orders that this node has placed, in that order, with what became of them.
  public func ownOrders(now: Timestamp) -> [(order: Order, state: OwnOrderState)] {
    latestOwnOrders { _ in true }.compactMap { ownOrderState($0.id, now: now) }
  }

  /// Our orders whose ids are in a range, in no order. O(own orders), but it compares only the ids.
  public func ownOrders(in range: ClosedRange<OrderID>) -> [OrderID] { exchange.ownOrders.keys.filter(range.contains) }

  /// An order with what became of it; nil if this node did not place it.
  public func ownOrderState(_ id: OrderID, now: Timestamp) -> (order: Order, state: OwnOrderState)? {
    exchange.ownOrders[id].map { ($0.order, state(of: $0, now: now)) }
  }

  /// What settled trades have taken of one of our orders. O(its trades).
  public func traded(of order: Order) -> TradedPart { exchange.traded(of: order) }

  private func state(of own: OwnOrder, now: Timestamp) -> OwnOrderState {
    own.isCancelled && trader.inventory.suspendedOrders.contains(own.order.id)
      ? .suspended : exchange.state(of: own, now: now)
  }
}
