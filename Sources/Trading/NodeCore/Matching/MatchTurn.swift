import Market
import NodeCrypto

/// The turn of one of our orders to be matched while an entry is built. The earliest order comes first.
///
/// A node has only a few proposals open with each counter-order (``ProposalWindows``). When one is answered, thousands
/// of own orders may be waiting for the counter-order, and the first of them fill its window again. So they enter the
/// queue one at a time, and only while the window has room.
struct MatchTurn: Comparable {
  /// Our orders that could take from a counter-order, the earliest first.
  struct WaitingLine {
    let counter: OrderID
    var orders: ArraySlice<OrderID>
  }

  let order: OrderID
  let priority: OrderPriority
  /// The orders that wait behind this one, if any.
  var line: WaitingLine?

  static func == (left: Self, right: Self) -> Bool { left.priority == right.priority }
  static func < (left: Self, right: Self) -> Bool { left.priority < right.priority }
}
