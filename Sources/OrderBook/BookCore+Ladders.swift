import Market

/// The ladders: the resting orders of each class and side in price-time priority.
///
/// A ladder lists its shelves, a shelf its leaves, a leaf its orders: a B+ tree whose top is an array. An order is found,
/// put in and taken out in O(log n), and each block carries the hints by which a search skips it.
extension BookCore {
  /// Puts the order in `slot` on the ladder of each of its classes.
  mutating func enterLadders(_ slot: Int32, _ record: OrderRecord) {
    if record.isBid { restingBids += 1 } else { restingOffers += 1 }
    records[slot].leaf = enter(Self.ladderIndex(of: record.gpuClass, isBid: record.isBid), slot, record)
    guard record.flags.contains(.severalClasses) else { return }
    for ladder in otherLadders(slot) {
      let leaf = enter(ladder, slot, record)
      note(slot, isIn: leaf, of: ladder)
    }
  }

  /// Takes the order in `slot` off its ladders.
  mutating func leaveLadders(_ slot: Int32, _ record: OrderRecord) {
    if record.isBid { restingBids -= 1 } else { restingOffers -= 1 }
    leave(record.leaf, slot)
    records[slot].leaf = -1
    guard record.flags.contains(.severalClasses) else { return }
    let index = detailsIndex(record)
    for position in details[index].leaves.indices where details[index].leaves[position] >= 0 {
      leave(details[index].leaves[position], slot)
      details[index].leaves[position] = -1
    }
  }

  /// The ladders of the classes after the first of an order that names several, each once.
  private func otherLadders(_ slot: Int32) -> [Int] {
    let record = records[slot]
    let classes = details[detailsIndex(record)].classes
    return classes.indices.dropFirst().filter { classes.firstIndex(of: classes[$0]) == $0 }
      .map { Self.ladderIndex(of: classes[$0], isBid: record.isBid) }
  }

  /// Notes in which leaf of `ladder` the order in `slot` now rests.
  @inline(__always)
  private mutating func note(_ slot: Int32, isIn leaf: Int32, of ladder: Int) {
    let record = records[slot]
    if !record.flags.contains(.severalClasses)
      || Self.ladderIndex(of: record.gpuClass, isBid: record.isBid) == ladder
    {
      records[slot].leaf = leaf
      return
    }
    let index = detailsIndex(record)
    let position = details[index].classes.firstIndex { Self.ladderIndex(of: $0, isBid: record.isBid) == ladder }
    if let position { details[index].leaves[position] = leaf }
  }

  // MARK: One ladder

  /// Puts the order in `slot` on a ladder and gives its leaf.
  private mutating func enter(_ ladder: Int, _ slot: Int32, _ record: OrderRecord) -> Int32 {
    let key = LadderKey(rank: record.rank, time: record.time)
    var leaf = leaf(for: slot, key, in: ladder)
    var position = countBefore(slot, key, in: leaf)
    if blocks[leaf].count == Blocks.capacity {
      (leaf, position) = split(leaf, at: cut(of: leaf, for: key.rank, at: position), for: position)
    }
    blocks.insert(slot, key, into: leaf, at: position)
    if position == 0 { noteFirst(of: leaf) }
    widenHints(of: leaf, by: record)
    return leaf
  }

  /// Takes the order in `slot` out of its leaf.
  private mutating func leave(_ leaf: Int32, _ slot: Int32) {
    let position = blocks.position(of: slot, in: leaf)
    blocks.remove(at: position, from: leaf)
    if position == 0, blocks[leaf].count > 0 { noteFirst(of: leaf) }
    shrink(leaf)
  }

  /// The leaf of a ladder in which the order in `slot` belongs. An empty ladder gets one.
  private mutating func leaf(for slot: Int32, _ key: LadderKey, in ladder: Int) -> Int32 {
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
      if begins(ladders[ladder][middle], 0, before: slot, key) { low = middle } else { high = middle }
    }
    let shelf = ladders[ladder][low]
    return blocks.member(shelf, max(0, countBefore(slot, key, in: shelf) - 1))
  }

  /// How many members of a block are, or begin with, an order that comes before the one in `slot`.
  @inline(__always)
  private func countBefore(_ slot: Int32, _ key: LadderKey, in block: Int32) -> Int32 {
    var (low, high) = (0 as Int32, blocks[block].count)
    while low < high {
      let middle = (low &+ high) / 2
      if begins(block, middle, before: slot, key) { low = middle &+ 1 } else { high = middle }
    }
    return low
  }

  /// Whether the member at `position` of a block is, or begins with, an order that comes before the one in `slot`.
  @inline(__always)
  private func begins(_ block: Int32, _ position: Int32, before slot: Int32, _ key: LadderKey) -> Bool {
    let other = blocks.key(block, position)
    if other != key { return other < key }
    let member = blocks.member(block, position)
    return precedes(isShelf(block) ? blocks.member(member, 0) : member, slot)
  }

  // MARK: Blocks

  /// Whether the members of a block are leaves, not orders.
  @inline(__always)
  func isShelf(_ block: Int32) -> Bool { blocks[block].shelf < 0 }

  /// Brings the key of a leaf up to date with its first order.
  private mutating func noteFirst(of leaf: Int32) {
    let shelf = blocks[leaf].shelf
    blocks.setKey(blocks.key(leaf, 0), of: shelf, at: blocks.position(of: leaf, in: shelf))
  }

  /// Where to split a full leaf into which an order of `rank` is to come at `position`.
  ///
  /// Orders of one price mostly come each behind the last. A cut there leaves full leaves behind, and one in the middle
  /// half empty ones. For all other orders the middle is better: it fills leaves to 69 %, a cut at the order to 59 %.
  private func cut(of leaf: Int32, for rank: Int64, at position: Int32) -> Int32 {
    let middle = Blocks.capacity / 2
    guard position > middle, blocks.key(leaf, position - 1).rank == rank else { return middle }
    let isLastOfItsPrice = position == Blocks.capacity || blocks.key(leaf, position).rank != rank
    return isLastOfItsPrice ? position : middle
  }

  /// Splits a full block into which a member is to come at `position`. The members from `cut` on move to a new block.
  ///
  /// - Returns: the part that has room for the member, and its position there.
  private mutating func split(_ block: Int32, at cut: Int32, for position: Int32) -> (block: Int32, position: Int32) {
    let new = blocks.make(of: blocks[block].ladder)
    if cut < Blocks.capacity {
      blocks[new].hints = copy(of: blocks[block].hints)
      move(from: cut, of: block, to: new)
    }
    put(new, behind: block)
    return position <= cut && cut < Blocks.capacity ? (block, position) : (new, position - cut)
  }

  /// Puts a new block where `block` is, behind it: on its shelf, or on its ladder.
  private mutating func put(_ new: Int32, behind block: Int32) {
    var shelf = blocks[block].shelf
    if shelf < 0 {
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
  private mutating func shrink(_ block: Int32) {
    let count = blocks[block].count
    if count == 0 {
      discard(block)
    } else if count <= Blocks.capacity / 4 {
      let (before, after) = neighbours(of: block)
      if !join(after, to: block) { _ = join(block, to: before) }
    }
  }

  /// Takes an empty block off its shelf or its ladder.
  private mutating func discard(_ block: Int32) {
    let (shelf, ladder) = (blocks[block].shelf, Int(blocks[block].ladder))
    release(blocks[block].hints.rows)
    blocks.vacate(block)
    if shelf < 0 {
      ladders[ladder].remove(at: index(of: block, on: ladder))
    } else {
      blocks.remove(at: blocks.position(of: block, in: shelf), from: shelf)
      shrink(shelf)
    }
  }

  /// Moves the members of a block to `target`, the one before it, if there are both and they stay half empty together.
  ///
  /// - Returns: whether it did.
  private mutating func join(_ block: Int32, to target: Int32) -> Bool {
    guard block >= 0, target >= 0, blocks[target].count + blocks[block].count <= Blocks.capacity / 2 else {
      return false
    }
    joinHints(of: block, to: target)
    move(from: 0, of: block, to: target)
    discard(block)
    return true
  }

  /// Moves the members of a block from `position` on behind those of `target`.
  private mutating func move(from position: Int32, of block: Int32, to target: Int32) {
    let (isShelf, ladder) = (isShelf(block), Int(blocks[block].ladder))
    for index in position..<blocks[block].count {
      let member = blocks.member(block, index)
      if isShelf { blocks[member].shelf = target } else { note(member, isIn: target, of: ladder) }
    }
    blocks.move(from: position, of: block, to: target)
  }

  /// The blocks before and behind a block on its shelf or its ladder; -1 where there is none.
  private func neighbours(of block: Int32) -> (before: Int32, after: Int32) {
    let shelf = blocks[block].shelf
    if shelf >= 0 {
      let position = blocks.position(of: block, in: shelf)
      return (
        position > 0 ? blocks.member(shelf, position - 1) : -1,
        position + 1 < blocks[shelf].count ? blocks.member(shelf, position + 1) : -1
      )
    }
    let shelves = ladders[Int(blocks[block].ladder)]
    let index = index(of: block, on: Int(blocks[block].ladder))
    return (index > 0 ? shelves[index - 1] : -1, index + 1 < shelves.count ? shelves[index + 1] : -1)
  }

  /// Where a shelf stands on its ladder.
  private func index(of shelf: Int32, on ladder: Int) -> Int {
    guard let index = ladders[ladder].firstIndex(of: shelf) else {
      preconditionFailure("a ladder does not have this shelf")
    }
    return index
  }
}
