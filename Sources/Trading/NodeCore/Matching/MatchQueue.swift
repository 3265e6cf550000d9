import HeapModule
import Market
import NodeCrypto

/// The order in which own orders are matched while one entry is built: the earliest first.
///
/// A node has only a few proposals open with each counter-order (``ProposalWindows``). When one is answered, thousands
/// of own orders may be waiting for the counter-order, and the first of them fill its window again. So they enter the
/// queue one at a time, and only while the window has room.
struct MatchQueue {
  /// Our orders that could take from a counter-order, the earliest first.
  struct WaitingLine {
    let counter: OrderID
    var orders: ArraySlice<OrderID>
  }

  /// One of our orders's turn.
  struct Turn: Comparable {
    let order: OrderID
    let priority: OrderPriority
    /// The orders behind this one, if it stands in a line.
    var line: WaitingLine?

    static func == (left: Self, right: Self) -> Bool { left.priority == right.priority }
    static func < (left: Self, right: Self) -> Bool { left.priority < right.priority }
  }

  private var turns: Heap<Turn>

  /// A queue of these turns. O(n).
  init(_ turns: [Turn]) { self.turns = Heap(turns) }

  /// Adds a turn. O(log n).
  mutating func insert(_ turn: Turn) { turns.insert(turn) }

  /// Removes the earliest order's turn. O(log n).
  mutating func popFirst() -> Turn? { turns.popMin() }
}
