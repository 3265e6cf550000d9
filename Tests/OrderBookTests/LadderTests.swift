import BookChecking
import Market
import Testing

@testable import OrderBook

/// A leaf takes the same memory however few orders it has, and leaves are most of a large book.
@Suite("Ladders")
struct LadderTests {
  /// How full the leaves are after 20,000 offers, from 0 to 1.
  private static func fullness(prices: Int, isInOrderOfTime: Bool) -> Double {
    var draw = Draw(seed: 1)
    var book = OrderBook()
    let count = 20_000
    for number in 1...count {
      let time = isInOrderOfTime ? number : draw.below(count)
      book.insert(.offer(UInt64(number), time: TimeSpan(time), price: Int64(1 + draw.below(prices))))
    }
    let leaves = book.read { core in core.ladders.joined().reduce(0) { $0 + Int(core.blocks[$1].count) } }
    return Double(count) / Double(leaves * Int(Blocks.capacity))
  }

  @Test("orders that come each behind the last of their price leave full leaves")
  func inOrder() {
    #expect(Self.fullness(prices: 10, isInOrderOfTime: true) > 0.95)
  }

  @Test("orders that come anywhere fill leaves to about two thirds", arguments: [10, 1_000_000])
  func anywhere(prices: Int) {
    #expect(Self.fullness(prices: prices, isInOrderOfTime: false) > 0.64)
  }
}
