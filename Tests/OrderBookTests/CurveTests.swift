import Market
import OrderBook
import Testing

@Suite("The forward curve") struct CurveTests {
  private let grid = CurveGrid(from: Slot(3), until: Slot(60), stepSlots: 4, alignedTo: Slot(1))

  private func curve(
    _ book: OrderBook, _ side: Side = .offer, gpus: Int64 = 1, after time: TimeSpan = 0, without owners: [UInt64] = []
  ) -> [CurvePoint] {
    book.curve(
      gpuClass: classA, side: side, on: grid, pricing: gpus, expiringAfter: at(time), without: Set(owners.map(node)))
  }

  @Test("a grid begins at once, and continues at round slots")
  func gridPoints() {
    #expect((0..<grid.count).map { grid.slots(ofPoint: $0).start.index } == [3] + stride(from: 5, to: 60, by: 4))
  }

  @Test("each point agrees with the price levels of its slot", arguments: [1, 7, 40] as [Int64])
  func agreesWithLevels(gpus: Int64) {
    var generator = SplitMix64(seed: UInt64(gpus))
    for _ in 0..<50 {
      var book = OrderBook()
      for number in 1...UInt64(Int64.random(in: 1...40, using: &generator)) {
        let start = Int64.random(in: 0...60, using: &generator)
        let end = start + Int64.random(in: 1...30, using: &generator)
        let size = Int32(Int64.random(in: 1...8, using: &generator))
        book.insert(
          .offer(
            number, time: 1, gpus: size, window: slots(start, end),
            price: Int64.random(in: 100...110, using: &generator)))
        for _ in 0..<Int64.random(in: 0...3, using: &generator) {
          let sold = Int64.random(in: start...end - 1, using: &generator)
          book.take(orderID(number), gpus: 1, slots: slots(sold, Int64.random(in: sold + 1...end, using: &generator)))
        }
      }
      for (index, point) in curve(book, gpus: gpus).enumerated() {
        let levels = book.levels(gpuClass: classA, side: .offer, at: grid.slots(ofPoint: index).start)
        let prices = levels.flatMap { repeatElement($0.price, count: Int($0.gpus)) }
        let bought = prices.prefix(Int(gpus))
        #expect(point.gpus == prices.count && point.best == prices.first)
        #expect(point.limit == (bought.count == gpus ? bought.last : nil))
        #expect(point.hourlyMicros == bought.map(\.micros).reduce(0, +))
      }
    }
  }

  @Test("expired orders, other classes and the named owners are left out")
  func leftOut() {
    let book = OrderBook(
      .offer(1, owner: 7, time: 1, price: 100), .offer(2, time: 1, price: 200, expiry: 50),
      .offer(3, time: 1, gpuClass: classB, price: 250), .offer(4, time: 1, price: 300))
    #expect(curve(book)[0].gpus == 24)
    #expect(curve(book, without: [7])[0].best == Price(micros: 200))
    #expect(curve(book, after: 50, without: [7])[0].best == Price(micros: 300))
  }

  @Test("a bid counts throughout its window, the highest first")
  func bids() {
    let book = OrderBook(.bid(1, time: 1, price: 100), .bid(2, time: 1, window: slots(5, 13), price: 200))
    #expect(curve(book, .bid).prefix(4).map(\.best?.micros) == [100, 200, 200, nil])
    #expect(curve(book, .bid).prefix(4).map(\.gpus) == [2, 4, 4, 0])
  }
}
