/// A sorted set in blocks, so that a change anywhere moves only a few of its elements.
public struct SortedIndex<Element: Comparable & Sendable>: Sendable {
  @inlinable static var blockCapacity: Int { 256 }

  /// None is empty.
  @usableFromInline var blocks: [[Element]] = []

  /// An empty set.
  public init() {}

  /// Adds an element unless it is there.
  @inlinable public mutating func insert(_ element: Element) {
    guard !blocks.isEmpty else { return blocks = [[element]] }
    let (block, index) = position(of: element)
    guard blocks[block][index...].first != element else { return }
    blocks[block].insert(element, at: index)
    guard blocks[block].count > Self.blockCapacity else { return }
    blocks.insert(Array(blocks[block].suffix(Self.blockCapacity / 2)), at: block + 1)
    blocks[block].removeLast(Self.blockCapacity / 2)
  }

  /// Removes an element if it is there.
  @inlinable public mutating func remove(_ element: Element) {
    guard !blocks.isEmpty, case let (block, index) = position(of: element), blocks[block][index...].first == element
    else { return }
    blocks[block].remove(at: index)
    if blocks[block].isEmpty { blocks.remove(at: block) }
  }

  /// The elements that are not below `start`, the lowest first.
  public func ascending(from start: Element) -> some Sequence<Element> {
    sequence(state: position(of: start)) { next in
      if next.block < blocks.count, next.index == blocks[next.block].count { next = (next.block + 1, 0) }
      guard next.block < blocks.count else { return nil }
      next.index += 1
      return blocks[next.block][next.index - 1]
    }
  }

  /// The elements below `end`, or all of them, the highest first.
  public func descending(below end: Element? = nil) -> some Sequence<Element> {
    sequence(state: end.map(position) ?? (block: blocks.count, index: 0)) { last in
      if last.index == 0, last.block > 0 { last = (last.block - 1, blocks[last.block - 1].count) }
      guard last.index > 0 else { return nil }
      last.index -= 1
      return blocks[last.block][last.index]
    }
  }

  /// Where an element is, or belongs.
  @inlinable func position(of element: Element) -> (block: Int, index: Int) {
    guard !blocks.isEmpty else { return (0, 0) }
    let block = max(0, blocks.partitioningIndex { $0[0] > element } - 1)
    return (block, blocks[block].partitioningIndex { $0 >= element })
  }
}
