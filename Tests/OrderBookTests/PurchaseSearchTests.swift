import Market
import NodeCrypto
import OrderBook
import Testing

@Suite("searches of purchases")
struct PurchaseSearchTests {
  private func whole(_ gpus: Int32, time: TimeSpan) -> Order {
    let order = Order.bid(1, time: time, gpus: gpus, minimumGPUs: 1)
    guard case .bid(var bid) = order.body else { return order }
    bid.isWhole = true
    return Order(id: order.id, priority: order.priority, body: .bid(bid))
  }

  /// Were the search begun anew for each such offer, this would take hours.
  @Test("later offers that could fill an all-or-none bid alone are passed over in one search", .timeLimit(.minutes(2)))
  func manyLaterOffers() {
    var book = OrderBook(
      whole(6, time: 20), .offer(2, time: 10, gpus: 3), .offer(3, time: 11, gpus: 2), .offer(4, time: 30, gpus: 3))
    for number in 0..<30_000 as Range<UInt64> {
      book.insert(.offer(10 + number, time: 40, gpus: 8, price: 1_900_000))
    }
    let matches = book.purchase(orderID(1), context: anything)
    #expect(matches.map(\.maker) == [2, 3, 4].map(orderID))
    #expect(matches.map(\.gpus) == [3, 2, 1])
  }

  private func context(_ hours: PieceHours) -> MatchContext { MatchContext(earliestStart: Slot(0), hours: hours) }

  /// A bid for 8 GPUs during 4 slots, all or none, in pieces of 1 or more.
  private func long(_ gpus: Int32 = 8, minimumGPUs: Int32 = 1) -> Order {
    let order = Order.bid(1, time: 20, gpus: gpus, window: slots(0, 30), minimumGPUs: minimumGPUs)
    guard case .bid(var bid) = order.body else { return order }
    bid.isWhole = true
    return Order(id: order.id, priority: order.priority, body: .bid(bid))
  }

  @Test("pieces that belong together have one start, though the cheapest offer alone could start earlier")
  func together() {
    var book = OrderBook(
      long(), .offer(2, time: 10, gpus: 4, price: 1_000_000), .offer(3, time: 11, gpus: 4, window: slots(5, 20)))
    #expect(book.purchase(orderID(1), context: context(.apart)).map(\.slots) == [slots(0, 4), slots(5, 9)])
    let legs = book.purchase(orderID(1), context: context(.together))
    #expect(legs.map(\.maker) == [2, 3].map(orderID) && legs.map(\.slots) == [slots(5, 9), slots(5, 9)])
    book.take(orderID(2), gpus: 1, slots: slots(8, 9))
    #expect(book.purchase(orderID(1), context: context(.together)).isEmpty, "there are no hours with 8 GPUs")
    #expect(book.purchase(orderID(1), context: context(.apart)).count == 2)
  }

  @Test("of the hours with enough GPUs the cheapest are taken, and the quote shows the soonest too")
  func cheapestHours() {
    let book = OrderBook(
      .offer(2, time: 10, gpus: 7, window: slots(0, 6), price: 1_000_000), .offer(3, time: 11, gpus: 7),
      .offer(4, time: 12, gpus: 8, window: slots(10, 16), price: 1_100_000),
      .offer(5, time: 13, gpus: 1, window: slots(10, 20), price: 900_000))
    let quote = book.quote(long(), context: context(.together))
    #expect(quote.cheapest.map(\.offer) == [5, 4].map(orderID) && quote.cheapest.map(\.gpus) == [1, 7])
    #expect(quote.cheapest.map(\.slots.start.index) == [10, 10])
    #expect(quote.soonest.map(\.offer) == [2, 3].map(orderID) && quote.soonest.map(\.slots.start.index) == [0, 0])
  }

  @Test("an offer that is too small for a piece may have the remainder")
  func remainder() {
    var book = OrderBook(
      long(5, minimumGPUs: 3), .offer(2, time: 10, gpus: 2, price: 1_000_000), .offer(3, time: 11, gpus: 3))
    let legs = book.purchase(orderID(1), context: context(.together))
    #expect(legs.map(\.maker) == [3, 2].map(orderID) && legs.map(\.gpus) == [3, 2])
  }

  @Test("a bid that has bought pieces takes others in the same slots alone")
  func sameHours() {
    var book = OrderBook(.bid(1, time: 20, gpus: 8, minimumGPUs: 1), .offer(2, time: 10, gpus: 4), .offer(3, time: 11))
    let bought = context(.only(slots(3, 7)))
    #expect(book.match(orderID(1), context: bought)?.slots == slots(3, 7))
    #expect(Set(book.purchase(orderID(1), context: bought).map(\.slots)) == [slots(3, 7)])
    #expect(book.match(orderID(1), context: context(.only(slots(7, 11)))) == nil, "past the window")
    #expect(book.match(orderID(1), context: context(.only(slots(3, 8)))) == nil, "not the bid's duration")
    #expect(book.explain(orderID(1), context: context(.only(slots(7, 11))))?.count(.window) == 2)
  }

  @Test("a search for common hours ends, however many offers begin at different times", .timeLimit(.minutes(1)))
  func manyStarts() {
    var book = OrderBook(long(4000))
    for number in 0..<20_000 as Range<UInt64> {
      let start = Int64(number * 7919 % 20_000)
      book.insert(.offer(10 + number, time: 10, gpus: 1, window: slots(start, start + 1000)))
    }
    let bid = Order.bid(1, time: 20, gpus: 4000, window: slots(0, 30_000), minimumGPUs: 1)
    book.amend(bid)
    var context = context(.together)
    context.maximumLegs = 16
    for _ in 0..<20 { #expect(book.purchase(orderID(1), context: context).count == 16) }
  }
}
