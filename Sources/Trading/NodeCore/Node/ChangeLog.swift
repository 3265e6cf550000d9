import NodeCrypto

/// Which orders and trades have changed, for programs that show them.
///
/// It is kept only while somebody wants to know; otherwise a change costs a comparison. It has each id once, in the
/// order of the first changes, so that equal events give equal lists. What became of an order or a trade is looked up
/// when the list is taken.
public struct ChangeLog: Hashable, Sendable {
  /// The most orders and the most trades in the list. If there are more, the list is given up.
  public static let maximum = 4096

  /// Orders that entered the book, changed in it or left it, and own orders of which the state changed.
  public private(set) var orders: [OrderID] = []
  /// Trades that are new or of which the state changed.
  public private(set) var trades: [TradeID] = []
  /// Whether the list was given up, so that everything has to be looked up.
  public private(set) var isLost = false

  // For look-up only.
  private var seenOrders: Set<OrderID> = []
  private var seenTrades: Set<TradeID> = []

  /// Whether nothing has changed.
  public var isEmpty: Bool { orders.isEmpty && trades.isEmpty && !isLost }

  mutating func note(order id: OrderID) {
    guard !isLost, seenOrders.insert(id).inserted else { return }
    orders.append(id)
    if orders.count > Self.maximum { lose() }
  }

  mutating func note(trade id: TradeID) {
    guard !isLost, seenTrades.insert(id).inserted else { return }
    trades.append(id)
    if trades.count > Self.maximum { lose() }
  }

  /// Gives the list up.
  mutating func lose() {
    self = ChangeLog()
    isLost = true
  }
}

/// Reporting what has changed.
extension NodeCore {
  /// What has changed since the last call, or since changes are noted.
  public mutating func takeChanges() -> ChangeLog { trader.takeChanges() }
}
