import Market
import NodeCrypto

/// The orders that have expired by the book's time, but not yet by their own authors' feeds.
///
/// The entry that set the book's time may still be proven void. They then belong in the book again, as on a node that
/// never took that entry.
struct LapsedOrders: Sendable {
  private static let smallestSweep: Int = 64

  /// It may have orders that their authors have since ended or amended. For look-up only.
  private var orders: [OrderID: Order] = [:]
  /// The number of orders at which to drop those.
  private var nextSweep: Int = smallestSweep

  subscript(id: OrderID) -> Order? { orders[id] }

  /// Amortised O(1).
  mutating func keep(_ order: Order, among authors: AuthorStates) {
    guard Self.isLive(order, among: authors) else { return }
    orders[order.id] = order
    guard orders.count >= nextSweep else { return }
    orders = orders.filter { Self.isLive($0.value, among: authors) }
    nextSweep = max(Self.smallestSweep, 2 * orders.count)
  }

  /// Removes and returns the orders that have not expired at `time`, ascending by id.
  mutating func take(expiringAfter time: Timestamp, among authors: AuthorStates) -> [Order] {
    let taken = orders.values.filter { $0.body.expiry > time && Self.isLive($0, among: authors) }
    for order in taken { orders[order.id] = nil }
    return taken.sorted { $0.id < $1.id }
  }

  private static func isLive(_ order: Order, among authors: AuthorStates) -> Bool {
    authors[order.owner]?.state.orders.live[order.id]?.expiry == order.body.expiry
  }
}
