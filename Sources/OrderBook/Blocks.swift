/// What the orders of a ladder are sorted by. Where two have the same key their owners decide, then their positions in
/// the owner's feed: see ``BookCore/precedes(_:_:)``.
struct LadderKey: BitwiseCopyable, Equatable, Sendable {
  /// The price, turned round for bids so that the better one is smaller: see ``OrderRecord/rank``.
  var rank: Int64 = 0
  /// When the order was placed, in milliseconds.
  var time: UInt64 = 0

  /// Whether an order with this key comes before one with the other key.
  @inline(__always)
  static func < (one: LadderKey, other: LadderKey) -> Bool {
    one.rank != other.rank ? one.rank < other.rank : one.time < other.time
  }
}

/// Up to 32 consecutive members of a ladder. The members of a *leaf* are orders, those of a *shelf* are leaves.
struct Block: TableRow, Sendable {
  typealias Table = Block

  /// The number of members.
  var count: Int32 = 0
  /// The ladder that the block is part of.
  var ladder: Int32 = -1
  /// Of a leaf: its shelf. Of a shelf: absent. Of a vacant block: the next vacant one, if any.
  var shelf: BlockIndex = .absent
  /// What a search may hope to find in the block.
  var hints = Hints()
}

/// The blocks of all ladders.
///
/// The key of each member lies beside it, so that a search in a block reads no order's record: those lie anywhere in
/// memory. The key of a leaf is that of its first order.
struct Blocks: ~Copyable, Sendable {
  /// The most members of a block.
  static var capacity: Int32 { 32 }

  private var blocks = Slab<Block>()
  /// By block and position.
  private var keys = Slab<LadderKey>()
  /// By block and position: an order's index or a leaf.
  private var members = Slab<Int32>()
  private var vacant: BlockIndex = .absent

  init() {}

  /// The same blocks in memory of their own.
  init(copying other: borrowing Blocks) {
    blocks = Slab(copying: other.blocks)
    keys = Slab(copying: other.keys)
    members = Slab(copying: other.members)
    vacant = other.vacant
  }

  subscript(block: BlockIndex) -> Block {
    @inline(__always)
    get { blocks[block] }
    @inline(__always)
    set { blocks[block] = newValue }
  }

  /// The order at `position` of a leaf.
  @inline(__always)
  func order(in leaf: BlockIndex, at position: Int32) -> RecordIndex {
    RecordIndex(members[leaf.rawValue &* Self.capacity &+ position])
  }

  /// The leaf at `position` of a shelf.
  @inline(__always)
  func leaf(on shelf: BlockIndex, at position: Int32) -> BlockIndex {
    BlockIndex(members[shelf.rawValue &* Self.capacity &+ position])
  }

  /// The key of the member at `position` of a block.
  @inline(__always)
  func key(_ block: BlockIndex, _ position: Int32) -> LadderKey { keys[block.rawValue &* Self.capacity &+ position] }

  /// The position of a member of a block.
  @inline(__always)
  func position(of member: TableIndex<some Any>, in block: BlockIndex) -> Int32 {
    let (first, count) = (block.rawValue &* Self.capacity, blocks[block].count)
    var position: Int32 = 0
    while position < count, members[first &+ position] != member.rawValue { position &+= 1 }
    precondition(position < count, "a block does not have this member")
    return position
  }

  /// An empty block of a ladder.
  mutating func make(of ladder: Int32) -> BlockIndex {
    var block = Block()
    block.ladder = ladder
    let reused = vacant
    guard reused.isPresent else {
      _ = keys.appendRun(Self.capacity, repeating: LadderKey())
      _ = members.appendRun(Self.capacity, repeating: -1)
      return BlockIndex(blocks.append(block))
    }
    vacant = blocks[reused].shelf
    blocks[reused] = block
    return reused
  }

  /// Lets a block be reused.
  mutating func vacate(_ block: BlockIndex) {
    blocks[block].shelf = vacant
    vacant = block
  }

  /// Puts a member into a block, which has room for it, at `position`.
  @inline(__always)
  mutating func insert(_ member: TableIndex<some Any>, _ key: LadderKey, into block: BlockIndex, at position: Int32) {
    let (first, count) = (block.rawValue &* Self.capacity, blocks[block].count)
    precondition(count < Self.capacity, "a block is full")
    keys.moveUp(from: first &+ position, to: first &+ count &+ 1)
    members.moveUp(from: first &+ position, to: first &+ count &+ 1)
    keys[first &+ position] = key
    members[first &+ position] = member.rawValue
    blocks[block].count = count &+ 1
  }

  /// Takes the member at `position` out of a block.
  @inline(__always)
  mutating func remove(at position: Int32, from block: BlockIndex) {
    let (first, count) = (block.rawValue &* Self.capacity, blocks[block].count)
    keys.moveDown(from: first &+ position, to: first &+ count)
    members.moveDown(from: first &+ position, to: first &+ count)
    blocks[block].count = count &- 1
  }

  /// Replaces the key of the member at `position` of a block.
  mutating func setKey(_ key: LadderKey, of block: BlockIndex, at position: Int32) {
    keys[block.rawValue &* Self.capacity &+ position] = key
  }

  /// Moves the members of a block from `position` on behind those of `target`, which has room for them.
  mutating func move(from position: Int32, of block: BlockIndex, to target: BlockIndex) {
    let moved = blocks[block].count - position
    let source = block.rawValue * Self.capacity + position
    let destination = target.rawValue * Self.capacity + blocks[target].count
    precondition(blocks[target].count + moved <= Self.capacity, "a block is full")
    for offset in 0..<moved {
      keys[destination + offset] = keys[source + offset]
      members[destination + offset] = members[source + offset]
    }
    blocks[block].count -= moved
    blocks[target].count += moved
  }
}

/// What a search may hope to find in a block: never less than there is. See ``StartSummary`` for the rows.
struct Hints: BitwiseCopyable, Sendable {
  /// Of offers: the most GPUs of one of them.
  var mostGPUs: Int32 = 0
  /// Of bids: the fewest GPUs that one of them takes, and the fewest slots.
  var leastGPUs: Int32 = .max
  var leastSlots: Int32 = .max
  /// The earliest start and the latest end of a window.
  var earliestStart: UInt32 = .max
  var latestEnd: UInt32 = 0
  /// Of offers: the summary's rows, if there are any.
  var rows = StartSummary()
}
