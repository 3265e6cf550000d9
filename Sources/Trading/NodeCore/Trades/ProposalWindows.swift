import NodeCrypto

/// How many proposals this node may have open with each counter-order at once.
///
/// It starts with one, because a proposal that fails counts against its maker. One at a time would limit a buyer to one
/// trade per round trip, so the window grows while the maker accepts one proposal after another, like TCP's slow start.
/// Any other outcome resets it.
struct ProposalWindows: Sendable {
  /// One window of rejected proposals must not make its maker count as silent.
  static let maximumSize = SilentMakers.rejectsInARow - 1
  /// How many accepts in a row earn one place in the window.
  static let acceptsPerPlace = 4

  /// The counter-orders that have open proposals.
  private(set) var orders: Set<OrderID> = []
  private var open: [OrderID: Set<TradeID>] = [:]
  private var acceptsInARow: [OrderID: Int] = [:]

  /// The open proposals to a counter-order.
  func proposals(to order: OrderID) -> Set<TradeID> { open[order] ?? [] }

  /// Whether another proposal may be made to a counter-order.
  func hasRoom(for order: OrderID) -> Bool {
    proposals(to: order).count < max(1, acceptsInARow[order, default: 0] / Self.acceptsPerPlace)
  }

  /// Notes an open proposal.
  mutating func insert(_ trade: TradeID, to order: OrderID) {
    orders.insert(order)
    open[order, default: []].insert(trade)
  }

  /// Notes that a proposal is no longer open.
  mutating func remove(_ trade: TradeID, to order: OrderID, wasAccepted: Bool) {
    open[order]?.remove(trade)
    if proposals(to: order).isEmpty {
      open[order] = nil
      orders.remove(order)
    }
    let accepts = acceptsInARow[order, default: 0] + 1
    acceptsInARow[order] = wasAccepted ? min(accepts, Self.maximumSize * Self.acceptsPerPlace) : nil
  }

  /// Resets the window of a counter-order if no proposal to it is open.
  mutating func resetIfIdle(_ order: OrderID) {
    if !orders.contains(order) { acceptsInARow[order] = nil }
  }

  /// The accepts in a row, ascending by counter-order.
  var summary: [(order: OrderID, accepts: Int)] { acceptsInARow.sorted { $0.key < $1.key }.map { ($0.key, $0.value) } }
}
