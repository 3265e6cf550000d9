import Market
import NodeAPI
import NodeCrypto
import Testing

@testable import Standing

@Suite("Offers from standing offers")
struct PlannerTests {
  @Test(
    "each run of free hours gets one offer",
    arguments: [
      ("all at 2.10", ["8 at 2.10 0-168"]),
      ("2x h100 at 2,10$ ahead 2 days hours Mon-Tue 9am-5pm", ["2 at 2.10 9-17", "2 at 2.10 33-41"]),
      (
        "1 at 2 hours 22:00-08:00, Sat, Sun",
        ["0-8", "22-32", "46-56", "70-80", "94-104", "118-168"].map { "1 at 2.00 " + $0 }
      ),
      ("all at cost + 15% ahead 1d", ["8 at 0.161 0-6", "8 at 0.322 6-22", "8 at 0.161 22-24"]),
      ("all at cost + 15% ahead 1d shortest 12h", ["8 at 0.322 0-24"]),
      ("all at 0.20 least cost ahead 12h", ["8 at 0.20 0-6", "8 at 0.28 6-12"]),
      ("all at index - 3%, at least 1.50", ["8 at 1.50 0-168"]), ("all at index - 3%", []),
    ])
  func runs(line: String, book: [String]) throws {
    var seller = try Seller(line, power: "0.40; 22:00-06:00 0.20")
    #expect(seller.book() == book)
    #expect(seller.situation.troubles(at: seller.time).isEmpty == !book.isEmpty)
  }

  @Test("no hours are offered during maintenance, and they come back when it is cancelled")
  func maintenance() throws {
    var seller = try Seller("all at 2")
    seller.settle()
    seller.supply.maintenance = [seller.sold(8, 10..<14).slots]
    #expect(seller.book() == ["8 at 2.00 0-10", "8 at 2.00 14-168"])
    #expect(seller.settle().isEmpty)
    seller.supply.maintenance = []
    #expect(Set(seller.book()) == ["8 at 2.00 0-168"])
  }

  @Test("a sale changes nothing, and a week of passing time one offer once a day")
  func quiet() throws {
    var seller = try Seller("all at 2.10")
    seller.settle()
    seller.supply.sales = [seller.sold(3, 5..<90, by: seller.supply.offers[0].id)]
    let changed = (1...168).filter { _ in
      seller.time = seller.time + .hour
      return !seller.settle().isEmpty
    }
    #expect(changed == [24, 48, 72, 96, 120, 144, 168] && seller.book() == ["8 at 2.10 168-336"])
  }

  @Test("an offer with a long past is replaced when its end would move on")
  func worn() throws {
    var seller = try Seller("all at 2")
    seller.settle()
    let old = seller.supply.offers[0].id
    seller.supply.sales = [seller.sold(3, 5..<90, by: old)]
    seller.supply.worn = [old]
    seller.time = seller.time + 23 * .hour
    #expect(seller.settle().isEmpty)
    seller.time = seller.time + .hour
    #expect(seller.book() == ["8 at 2.00 24-192 less 3 24-90"] && seller.supply.offers[0].id != old)
  }

  @Test("what was sold before is cut out of a new offer")
  func around() throws {
    var seller = try Seller("all at 2")
    seller.supply.sales = [seller.sold(3, 5..<9)]
    #expect(seller.book() == ["8 at 2.00 0-168 less 3 5-9"])
    seller.time = seller.time + 9 * .hour
    #expect(seller.settle().isEmpty)
  }

  @Test("one offer spans the hours in which an earlier standing offer takes some of the GPUs")
  func varyingShare() throws {
    var seller = try Seller("2 at 1 ahead 1d hours 9-17", "all at 3 ahead 1d")
    #expect(seller.book() == ["2 at 1.00 9-17", "8 at 3.00 0-24 less 2 9-17"])
  }

  @Test("free hours that need too many cutouts are still all on sale")
  func tooManyCutouts() throws {
    var seller = try Seller("all at 2")
    seller.supply.sales = (0..<70).map { seller.sold(3, 2 * $0..<2 * $0 + 1) }
    let book = seller.book()
    #expect(book.count == 71 && book[0] == "5 at 2.00 0-168")
    #expect(seller.settle().isEmpty)
  }

  @Test("a standing offer gets what those before it leave, and takes its offers with it when it goes")
  func several() throws {
    var seller = try Seller("2 at 1", "all at 3")
    #expect(seller.book() == ["2 at 1.00 0-168", "6 at 3.00 0-168"])
    try seller.go(by: [])
    #expect(seller.book() == [])
  }

  @Test("what a removed standing offer has sold is not sold again, also without a worker")
  func removed() throws {
    var seller = try Seller("4 h100 at 1", "4 h100 at 3")
    seller.situation.machine = nil
    seller.settle()
    seller.supply.sales = [seller.sold(4, 0..<9, by: seller.supply.offers[1].id)]
    try seller.go(by: ["8 h100 at 2"])
    #expect(seller.book() == ["8 at 2.00 0-168 less 4 0-9"])
  }

  @Test("idle work is a floor, and runs in the offer's hours while it pays and no power is to be saved")
  func idle() throws {
    var seller = try Seller("6 at 0.10 ahead 1d hours 0-23", power: "0.40; 22:00-06:00 0.20")
    seller.situation.idleEarnings = try #require(IdleEarnings("h100 0.2500000001", genesis: seller.genesis))
    seller.situation.shedUntil = seller.time + .hour
    #expect(seller.book() == ["6 at 0.25 1-23"])
    #expect(
      [0, 1, 6, 22, 23].map { seller.situation.idleGPUs(at: seller.time + $0 * TimeSpan.hour)[Seller.h100] } == [
        0, 6, 0, 6, 0,
      ])
    #expect(
      seller.situation.week(of: [seller.supply], devices: [:], at: seller.time)[0].hours.prefix(3).map(\.why) == [
        "withdrawn for the power event", "raised to what idle work earns",
        "raised to what idle work earns; idle work is unprofitable",
      ])
  }

  @Test("a dry run takes the past trades that it had GPUs and hours for, at its own price")
  func dryRun() throws {
    let seller = try Seller("all at 2 hours 0-12")
    let trades: [(Int64, Int64, Range<Int64>)] = [
      (3, 6, 1..<3), (3, 4, 2..<4), (1, 1, 5..<6), (3, 1, 11..<13), (2, 1, 6..<7),
    ]
    let past = trades.map { (Seller.monday, Price(micros: $0 * 1_000_000), seller.sold($1, $2)) }
    var supplies = [MachineName.sole: seller.supply]
    let run = seller.situation.dryRun(&supplies, at: Seller.monday + .day, on: past) { _, _ in nil }
    #expect((run.offers.count, run.marketTrades, run.trades, run.earnedMicros) == (7, 5, 2, 26_000_000))
  }

  @Test("an offer whose only sale was released is replaced, so that its hours sell in one piece")
  func releasedAlone() throws {
    var seller = try Seller("all at 2.10")
    seller.settle()
    let original = seller.supply.offers[0].id
    seller.supply.update(released: [seller.sold(3, 5..<90, by: original)])
    #expect(seller.book() == ["8 at 2.10 0-168"])
    #expect(seller.supply.offers[0].id != original)
    #expect(seller.settle().isEmpty)
  }

  @Test("released hours join the hours around them while the original has other sales", arguments: [5..<90, 0..<168])
  func releasedBesideSale(hours: Range<Int>) throws {
    var seller = try Seller("all at 2.10")
    seller.settle()
    let original = seller.supply.offers[0].id
    seller.supply.sales = [seller.sold(2, 0..<10, by: original)]
    seller.supply.update(released: [seller.sold(3, Int64(hours.lowerBound)..<Int64(hours.upperBound), by: original)])
    #expect(seller.book() == ["8 at 2.10 0-168 less 2 0-10"])
    #expect(seller.settle().isEmpty)
  }

  @Test("buying and ending again and again does not use up the changes that an hour allows")
  func releasedOften() throws {
    var seller = try Seller("all at 2.10")
    seller.settle()
    for _ in 0..<2 * Situation.mostChangesPerHour {
      let sale = seller.sold(8, 0..<100, by: try #require(seller.supply.offers.first).id)
      seller.supply.update(released: seller.supply.released + [sale])
      try #require(seller.book() == ["8 at 2.10 0-168"])
    }
  }

  @Test("whatever happens: never sold twice, never below cost, and few changes an hour", arguments: 1...UInt64(12))
  func properties(seed: UInt64) throws {
    var chance = SplitMix64(seed: seed)
    func draw(_ range: ClosedRange<Int64>) -> Int64 { .random(in: range, using: &chance) }
    var seller = try Seller()
    var costly: [(time: Timestamp, share: Int?)] = []
    var saleCount = 0
    for step in 0..<100 {
      seller.time = seller.time + draw(1...(seed.isMultiple(of: 2) ? 2 : 90)) * .minute
      let (time, first) = (seller.time, seller.genesis.slot(startingFrom: seller.time))
      if step.isMultiple(of: 25) {
        try seller.go(
          by: [
            "\(draw(1...8)) at cost + \(draw(0...30))% hours \(draw(0...9))-\(draw(10...24))", "all at 0.20 least cost",
          ].map {
            $0 + " ahead \(draw(8...30))h shortest \(draw(15...120))m"
          })
      }
      let rates = (0..<24).map { _ in draw(10...60) }
      seller.situation.tariff = Tariff(rates.enumerated().map { "\($0)-\($0 + 1) 0.\($1)" }.joined(separator: ";"))
      let watts = draw(300...700)
      seller.situation.watts = [Seller.h100: watts]
      if draw(0...20) == 0 { seller.situation.shedUntil = time + draw(1...200) * .minute }
      seller.supply.offers.removeAll { $0.offer.window.end <= first }
      seller.supply.sales.removeAll { $0.slots.end <= first }
      if draw(0...3) == 0, let index = seller.supply.sales.indices.randomElement(using: &chance) {
        let ended = seller.supply.sales.remove(at: index)
        seller.supply.update(released: seller.supply.released + [ended])
        costly = []
      }
      while case let changes = seller.situation.changes(to: seller.supply, at: time), !changes.isEmpty {
        // A buyer comes between the look at the book and the changes.
        if let (id, offer) = seller.supply.offers.randomElement(using: &chance) {
          let start = max(first, offer.window.start) + draw(0...4)
          let slots = SlotRange(start: start, end: start + draw(1...8))
          if let free = slots.each.map({ seller.supply.unsold(of: id, in: $0) }).min(), free > 0 {
            seller.supply.sales.append(SoldGPUs(offer: id, gpuClass: Seller.h100, gpus: draw(1...free), slots: slots))
            saleCount += 1
          }
        }
        for change in changes {
          if let offer = change.offer { try OrderRules.check(.offer(offer), placedAt: time, genesis: seller.genesis) }
          let id = change.id ?? .random(using: &chance)
          seller.supply.apply(change, to: id, at: time)
          if !change.withdraws { costly.append((time, seller.supply.shareNumbers[id])) }
        }
        try #require(seller.supply.mostPromised(from: first) <= 8)
      }
      for (_, offer) in seller.supply.offers {
        let slots = offer.window.each.map(\.start).filter { $0 >= first }
        try #require(slots.allSatisfy { offer.price.micros >= rates[Int($0.index / 4 % 24)] * 10 * watts })
        try #require(seller.genesis.start(of: slots[0]) >= seller.situation.shedUntil)
      }
      costly.removeAll { time - $0.time >= .hour }
      try #require(Dictionary(grouping: costly, by: \.share).values.allSatisfy { $0.count <= 100 })
    }
    #expect(saleCount > 0)
  }
}

extension SlotRange {
  fileprivate var each: [SlotRange] { (0..<count).map { SlotRange(start: start + $0, end: start + $0 + 1) } }
}

extension Supply {
  /// The most GPUs that are sold or can still be sold in one slot.
  fileprivate func mostPromised(from first: Slot) -> Int64 {
    var sums: [Slot: Int64] = [:]
    for sale in sales { for slot in sale.slots.each { sums[slot.start, default: 0] += sale.gpus } }
    for (id, offer) in offers {
      for slot in offer.window.each { sums[slot.start, default: 0] += max(0, unsold(of: id, in: slot)) }
    }
    return sums.filter { $0.key >= first }.values.max() ?? 0
  }
}
