import Market

/// The ladders: the resting orders of each class and side in price-time priority.
///
/// A ladder lists its shelves, a shelf its leaves, a leaf its orders: a B+ tree whose top is an array. An order is found,
/// put in and taken out in O(log n), and each block carries the hints by which a search skips it.
extension BookCore {
  /// Puts the order at `index` on the ladder of each of its classes.
  mutating func enterLadders(_ index: RecordIndex, _ record: OrderRecord) {
    if record.isBid { restingBids += 1 } else { restingOffers += 1 }
    records[index].leaf = enter(Self.ladderIndex(of: record.gpuClass, isBid: record.isBid), index, record)
    guard record.flags.contains(.severalClasses) else { return }
    for ladder in otherLadders(index) {
      let leaf = enter(ladder, index, record)
      note(index, isIn: leaf, of: ladder)
    }
  }

  /// Takes the order at `index` off its ladders.
  mutating func leaveLadders(_ index: RecordIndex, _ record: OrderRecord) {
    if record.isBid { restingBids -= 1 } else { restingOffers -= 1 }
    leave(record.leaf, index)
    records[index].leaf = .absent
    guard record.flags.contains(.severalClasses) else { return }
    let detail = detailsIndex(record)
    for position in details[detail].leaves.indices where details[detail].leaves[position].isPresent {
      leave(details[detail].leaves[position], index)
      details[detail].leaves[position] = .absent
    }
  }

  /// The ladders of the classes after the first of an order that names several, each once.
  private func otherLadders(_ index: RecordIndex) -> [Int] {
    let record = records[index]
    let classes = details[detailsIndex(record)].classes
    return classes.indices.dropFirst().filter { classes.firstIndex(of: classes[$0]) == $0 }
      .map { Self.ladderIndex(of: classes[$0], isBid: record.isBid) }
  }

  /// Notes in which leaf of `ladder` the order at `index` now rests.
  @inline(__always)
  private mutating func note(_ index: RecordIndex, isIn leaf: BlockIndex, of ladder: Int) {
    let record = records[index]
    if !record.flags.contains(.severalClasses)
      || Self.ladderIndex(of: record.gpuClass, isBid: record.isBid) == ladder
    {
      records[index].leaf = leaf
      return
    }
    let detail = detailsIndex(record)
    let position = details[detail].classes.firstIndex { Self.ladderIndex(of: $0, isBid: record.isBid) == ladder }
    if let position { details[detail].leaves[position] = leaf }
  }

  // MARK: One ladder

  /// Puts the order at `index` on a ladder and gives its leaf.
  private mutating func enter(_ ladder: Int, _ index: RecordIndex, _ record: OrderRecord) -> BlockIndex {
    let key = LadderKey(rank: record.rank, time: record.time)
    var leaf = leaf(for: index, key, in: ladder)
    var position = countBefore(index, key, in: leaf)
    if blocks[leaf].count == Blocks.capacity {
      (leaf, position) = split(leaf, at: cut(of: leaf, for: key.rank, at: position), for: position)
    }
    blocks.insert(index, key, into: leaf, at: position)
    if position == 0 { noteFirst(of: leaf) }
    widenHints(of: leaf, by: record)
    return leaf
  }

  /// Takes the order at `index` out of its leaf.
  private mutating func leave(_ leaf: BlockIndex, _ index: RecordIndex) {
    let position = blocks.position(of: index, in: leaf)
    blocks.remove(at: position, from: leaf)
    if position == 0, blocks[leaf].count > 0 { noteFirst(of: leaf) }
    shrink(leaf)
  }

  /// The leaf of a ladder in which the order at `index` belongs. An empty ladder gets one.
  private mutating func leaf(for index: RecordIndex, _ key: LadderKey, in ladder: Int) -> BlockIndex {
    while ladders.count <= ladder { ladders.append([]) }
    var (low, high) = (0, ladders[ladder].count)
    if high == 0 {
      let (shelf, leaf) = (blocks.make(of: Int32(ladder)), blocks.make(of: Int32(ladder)))
      ladders[ladder].append(shelf)
      blocks.insert(leaf, key, into: shelf, at: 0)
      blocks[leaf].shelf = shelf
      return leaf
    }
    while high - low > 1 {
      let middle = (low + high) / 2
      if begins(ladders[ladder][middle], 0, before: index, key) { low = middle } else { high = middle }
    }
    let shelf = ladders[ladder][low]
    return blocks.leaf(on: shelf, at: max(0, countBefore(index, key, in: shelf) - 1))
  }

  /// How many members of a block are, or begin with, an order that comes before the one at `index`.
  @inline(__always)
  private func countBefore(_ index: RecordIndex, _ key: LadderKey, in block: BlockIndex) -> Int32 {
    var (low, high) = (0 as Int32, blocks[block].count)
    while low < high {
      let middle = (low &+ high) / 2
      if begins(block, middle, before: index, key) { low = middle &+ 1 } else { high = middle }
    }
    return low
  }

  /// Whether the member at `position` of a block is, or begins with, an order that comes before the one at `index`.
  @inline(__always)
  private func begins(_ block: BlockIndex, _ position: Int32, before index: RecordIndex, _ key: LadderKey) -> Bool {
    let other = blocks.key(block, position)
    if other != key { return other < key }
    guard isShelf(block) else { return precedes(blocks.order(in: block, at: position), index) }
    return precedes(blocks.order(in: blocks.leaf(on: block, at: position), at: 0), index)
  }

  // MARK: Blocks

  /// Whether the members of a block are leaves, not orders.
  @inline(__always)
  func isShelf(_ block: BlockIndex) -> Bool { !blocks[block].shelf.isPresent }

  /// Brings the key of a leaf up to date with its first order.
  private mutating func noteFirst(of leaf: BlockIndex) {
    let shelf = blocks[leaf].shelf
    blocks.setKey(blocks.key(leaf, 0), of: shelf, at: blocks.position(of: leaf, in: shelf))
  }

  /// Where to split a full leaf into which an order of `rank` is to come at `position`.
  ///
  /// Orders of one price mostly come each behind the last. A cut there leaves full leaves behind, and one in the middle
  /// half empty ones. For all other orders the middle is better: it fills leaves to 69 %, a cut at the order to 59 %.
  private func cut(of leaf: BlockIndex, for rank: Int64, at position: Int32) -> Int32 {
    let middle = Blocks.capacity / 2
    guard position > middle, blocks.key(leaf, position - 1).rank == rank else { return middle }
    let isLastOfItsPrice = position == Blocks.capacity || blocks.key(leaf, position).rank != rank
    return isLastOfItsPrice ? position : middle
  }

  /// Splits a full block into which a member is to come at `position`. The members from `cut` on move to a new block.
  ///
  /// - Returns: the part that has room for the member, and its position there.
  private mutating func split(_ block: BlockIndex, at cut: Int32, for position: Int32) -> (
    block: BlockIndex, position: Int32
  ) {
    let new = blocks.make(of: blocks[block].ladder)
    if cut < Blocks.capacity {
      blocks[new].hints = copy(of: blocks[block].hints)
      move(from: cut, of: block, to: new)
    }
    put(new, behind: block)
    return position <= cut && cut < Blocks.capacity ? (block, position) : (new, position - cut)
  }

  /// Puts a new block where `block` is, behind it: on its shelf, or on its ladder.
  private mutating func put(_ new: BlockIndex, behind block: BlockIndex) {
    var shelf = blocks[block].shelf
    if !shelf.isPresent {
      let ladder = Int(blocks[block].ladder)
      ladders[ladder].insert(new, at: index(of: block, on: ladder) + 1)
      return
    }
    var position = blocks.position(of: block, in: shelf) + 1
    if blocks[shelf].count == Blocks.capacity {
      (shelf, position) = split(shelf, at: Blocks.capacity / 2, for: position)
    }
    // The key of a leaf that is still empty follows with its first order.
    blocks.insert(new, blocks.key(new, 0), into: shelf, at: position)
    blocks[new].shelf = shelf
  }

  /// Takes away a block that has become empty, and joins one that has few members with a neighbour.
  private mutating func shrink(_ block: BlockIndex) {
    let count = blocks[block].count
    if count == 0 {
      discard(block)
    } else if count <= Blocks.capacity / 4 {
      let (before, after) = neighbours(of: block)
      if !join(after, to: block) { _ = join(block, to: before) }
    }
  }

  /// Takes an empty block off its shelf or its ladder.
  private mutating func discard(_ block: BlockIndex) {
    let (shelf, ladder) = (blocks[block].shelf, Int(blocks[block].ladder))
    release(blocks[block].hints.rows)
    blocks.vacate(block)
    if !shelf.isPresent {
      ladders[ladder].remove(at: index(of: block, on: ladder))
    } else {
      blocks.remove(at: blocks.position(of: block, in: shelf), from: shelf)
      shrink(shelf)
    }
  }

  /// Moves the members of a block to `target`, the one before it, if there are both and they stay half empty together.
  ///
  /// - Returns: whether it did.
  private mutating func join(_ block: BlockIndex, to target: BlockIndex) -> Bool {
    guard block.isPresent, target.isPresent, blocks[target].count + blocks[block].count <= Blocks.capacity / 2 else {
      return false
    }
    joinHints(of: block, to: target)
    move(from: 0, of: block, to: target)
    discard(block)
    return true
  }

  /// Moves the members of a block from `position` on behind those of `target`.
  private mutating func move(from position: Int32, of block: BlockIndex, to target: BlockIndex) {
    let (isShelf, ladder) = (isShelf(block), Int(blocks[block].ladder))
    for moved in position..<blocks[block].count {
      if isShelf {
        blocks[blocks.leaf(on: block, at: moved)].shelf = target
      } else {
        note(blocks.order(in: block, at: moved), isIn: target, of: ladder)
      }
    }
    blocks.move(from: position, of: block, to: target)
  }

  /// The blocks before and behind a block on its shelf or its ladder; absent where there is none.
  private func neighbours(of block: BlockIndex) -> (before: BlockIndex, after: BlockIndex) {
    let shelf = blocks[block].shelf
    if shelf.isPresent {
      let position = blocks.position(of: block, in: shelf)
      return (
        position > 0 ? blocks.leaf(on: shelf, at: position - 1) : .absent,
        position + 1 < blocks[shelf].count ? blocks.leaf(on: shelf, at: position + 1) : .absent
      )
    }
    let shelves = ladders[Int(blocks[block].ladder)]
    let index = index(of: block, on: Int(blocks[block].ladder))
    return (index > 0 ? shelves[index - 1] : .absent, index + 1 < shelves.count ? shelves[index + 1] : .absent)
  }

  /// Where a shelf stands on its ladder.
  private func index(of shelf: BlockIndex, on ladder: Int) -> Int {
    guard let index = ladders[ladder].firstIndex(of: shelf) else {
      preconditionFailure("a ladder does not have this shelf")
    }
    return index
  }
}
