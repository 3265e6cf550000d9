import BookChecking
import Testing

@testable import OrderBook

/// The blocks of ladders against sorted arrays.
@Suite("Blocks")
struct BlocksTests {
  private struct Member: Equatable {
    var key: LadderKey
    var index: RecordIndex
  }

  private static func members(of block: BlockIndex, in blocks: borrowing Blocks) -> [Member] {
    (0..<blocks[block].count).map { Member(key: blocks.key(block, $0), index: blocks.order(in: block, at: $0)) }
  }

  @Test("a block keeps its members where they are put", arguments: 0..<8 as Range<UInt64>)
  func members(_ seed: UInt64) {
    var draw = Draw(seed: seed)
    var blocks = Blocks()
    let (block, other) = (blocks.make(of: 3), blocks.make(of: 4))
    var expected: [Member] = []
    for index in 0..<2000 as Range<Int32> {
      if expected.count < Int(Blocks.capacity), expected.isEmpty || draw.below(100) < 55 {
        let member = Member(key: LadderKey(rank: Int64(draw.below(5)), time: UInt64(index)), index: RecordIndex(index))
        let position = draw.below(expected.count + 1)
        blocks.insert(member.index, member.key, into: block, at: Int32(position))
        expected.insert(member, at: position)
      } else {
        let position = draw.below(expected.count)
        let found = blocks.position(of: expected[position].index, in: block)
        #expect(Int(found) == position)
        blocks.remove(at: found, from: block)
        expected.remove(at: position)
      }
      #expect(Self.members(of: block, in: blocks) == expected)
    }
    let half = expected.count / 2
    blocks.move(from: Int32(half), of: block, to: other)
    #expect(Self.members(of: block, in: blocks) == Array(expected[..<half]))
    #expect(Self.members(of: other, in: blocks) == Array(expected[half...]))
    #expect(blocks[block].ladder == 3 && blocks[other].ladder == 4)
  }

  @Test("a vacated block is reused, empty")
  func reuse() {
    var blocks = Blocks()
    let (first, second) = (blocks.make(of: 0), blocks.make(of: 0))
    blocks.insert(RecordIndex(9), LadderKey(rank: 1, time: 1), into: first, at: 0)
    blocks.vacate(first)
    blocks.vacate(second)
    #expect(blocks.make(of: 1) == second)
    #expect(blocks.make(of: 2) == first)
    #expect(blocks[first].count == 0 && blocks[first].ladder == 2 && blocks[first].shelf == .absent)
    #expect(blocks.make(of: 0) == BlockIndex(2))
  }
}
