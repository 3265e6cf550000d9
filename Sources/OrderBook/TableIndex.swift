import NodeCrypto

/// A place in one of the book's tables. `Table` keeps the indices of different tables apart, at no cost in memory or time.
struct TableIndex<Table>: BitwiseCopyable, Hashable, Sendable {
  let rawValue: Int32

  @inline(__always) init(_ rawValue: Int32) { self.rawValue = rawValue }

  /// No place. An optional would make each record larger.
  @inline(__always) static var absent: Self { Self(-1) }
  @inline(__always) var isPresent: Bool { rawValue >= 0 }
}

/// Where an order's record and its id are.
typealias RecordIndex = TableIndex<OrderTag>
/// Where an owner's id and its counts are.
typealias OwnerIndex = TableIndex<NodeTag>
/// Where a leaf or a shelf of a ladder is.
typealias BlockIndex = TableIndex<Block>

/// An element of a slab that is reached by the indices of a table.
protocol TableRow: BitwiseCopyable {
  associatedtype Table
}

extension Slab where Element: TableRow {
  subscript(index: TableIndex<Element.Table>) -> Element {
    @inline(__always)
    get { self[index.rawValue] }
    @inline(__always)
    set { self[index.rawValue] = newValue }
  }

  /// Every index, in order.
  var indices: LazyMapSequence<Range<Int32>, TableIndex<Element.Table>> { (0..<count).lazy.map(TableIndex.init) }
}
