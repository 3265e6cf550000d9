import Market
import NodeCrypto
import OrderBook
import Testing

@Suite("The book without the orders of some owners")
struct OwnerTests {
  private let book = OrderBook(
    .offer(1, owner: 5, time: 10, gpus: 4, price: 100), .offer(2, owner: 6, time: 11, gpus: 8, price: 200),
    .offer(3, owner: 5, time: 12, gpus: 2, price: 300), .bid(4, owner: 7, time: 13, price: 9),
    .bid(5, owner: 6, time: 14, gpuClasses: [classA, classB], price: 8))

  private func total(_ side: Side, without owners: Set<NodeID>) -> LadderTotal {
    book.total(gpuClass: classA, side: side, expiringAfter: .zero, from: Slot(0), without: owners)
  }

  @Test("orders of the left-out owners are counted and nothing else")
  func totals() {
    let offers = total(.offer, without: [node(5), node(99)])
    #expect(offers.orders == 1 && offers.gpus == 8 && offers.best == Price(micros: 200) && offers.leftOut == 2)
    let none = total(.bid, without: [node(6), node(7)])
    #expect(none.orders == 0 && none.gpus == 0 && none.best == nil && none.leftOut == 2)
    #expect(
      total(.offer, without: []) == book.total(gpuClass: classA, side: .offer, expiringAfter: .zero, from: Slot(0)))
  }

  @Test("the best price is that of the first owner who is heard")
  func best() {
    func best(_ isHeard: (NodeID) -> Bool) -> Int64? {
      book.bestPrice(gpuClass: classA, side: .offer, expiringAfter: .zero, where: isHeard)?.micros
    }
    #expect([best { _ in true }, best { $0 != node(5) }, best { _ in false }] == [100, 200, nil])
    let late = book.bestPrice(gpuClass: classA, side: .offer, expiringAfter: at(1_000_000)) { _ in true }
    #expect(late == nil)
  }

  @Test("a list leaves them out before it is cut")
  func list() {
    func orders(_ limit: Int, without owners: Set<NodeID>) -> [OrderID] {
      book.restingOrders(gpuClass: classA, side: .offer, expiringAfter: .zero, limit: limit, without: owners)
    }
    #expect(orders(9, without: []) == [orderID(1), orderID(2), orderID(3)])
    #expect(orders(1, without: [node(5)]) == [orderID(2)])
    #expect(orders(0, without: []) == [])
  }

  @Test("depth leaves them out of all levels")
  func depth() {
    let hours = book.depth(
      gpuClass: classA, from: Slot(0), hours: 1, slotsPerHour: 4, levels: 9, without: [node(5), node(7)])
    #expect(hours.map { $0.offers.map(\.price.micros) } == [[200]])
    #expect(hours.map { $0.bids.map(\.price.micros) } == [[8]])
  }

  @Test("open orders are counted once, with all their classes")
  func openOrders() {
    let found = book.openOrders(of: [node(6), node(7), node(99)], expiringAfter: .zero)
    #expect(found.count == 2)
    #expect(found[node(6)]?.count == 2 && found[node(6)]?.gpuClasses == [classA, classB])
    #expect(found[node(7)]?.count == 1 && found[node(7)]?.gpuClasses == [classA])
    #expect(book.openOrders(of: [node(6)], expiringAfter: at(1_000_000)).isEmpty)
  }

  @Test("the own offers of a class count at the moment at which they have the most GPUs, sold or not")
  func offers() {
    var book = OrderBook(own: node(5))
    let offers: [Order] = [
      .offer(1, owner: 5, time: 10, gpus: 4, window: slots(0, 4)), .offer(2, owner: 5, time: 11, window: slots(4, 8)),
      .offer(3, owner: 5, time: 12, gpuClass: classB), .offer(4, owner: 6, time: 13),
      .offer(5, owner: 5, time: 14, force: .immediateOrCancel),
      .offer(6, owner: 5, time: 15, gpus: 1, window: slots(3, 5)),
    ]
    for offer in offers { book.insert(offer) }
    book.take(orderID(1), gpus: 4, slots: slots(0, 4))
    func gpus() -> [Int64] {
      [slots(0, 8), slots(3, 4), slots(8, 9)].map { book.ownOfferedGPUs(of: classA, during: $0) }
    }
    #expect(gpus() == [9, 5, 0])
    _ = book.amend(.offer(6, owner: 5, time: 16, gpus: 2, window: slots(7, 9)))
    #expect(gpus() == [10, 4, 2])
    _ = book.cancel(orderID(2))
    #expect(gpus() == [4, 4, 2])
  }

  @Test("an explanation names the silent owners of what matches otherwise")
  func silentOwners() throws {
    let book = OrderBook(
      .offer(1, owner: 9, time: 1), .offer(2, owner: 8, time: 2), .offer(3, owner: 8, time: 3),
      .offer(4, owner: 7, time: 4, price: 9_000_000), .bid(5, time: 5))
    let context = MatchContext(earliestStart: Slot(0), staleOwners: [node(7), node(8), node(9)])
    let explanation = try #require(book.explain(orderID(5), context: context))
    #expect(explanation.count(.staleOwner) == 3 && explanation.staleOwners == [node(8), node(9)].sorted())
  }
}
