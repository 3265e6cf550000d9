import Market
import NodeCrypto
import Records
import Settlement
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Leases
@testable import Payments

@Suite("Trades that are delivered by hand")
struct ByHandTests {
  private static let totalMicros: Int64 = 4_000_000
  private let trade = Charge.lease(makeSale(from: 60 * minute), agreed: 0)
  private var sale: Sale { trade.sale }

  private func traded() -> Books {
    var books = Books()
    books.now = sale.terms.deadline - second
    for side in 0...1 { books.post(.traded(sale, trade.receipt), to: side) }
    books.settle()
    return books
  }

  private func finish(_ books: inout Books) {
    books.now = sale.terms.end
    books.post(.timer, to: 0)
    books.heal()
  }

  @Test("it is booked, then billed, and a debt only when its buyer has confirmed it")
  func confirmed() throws {
    var books = traded()
    #expect(books.journal(0).booked.sold == Self.totalMicros && books.journal(1).booked.bought == Self.totalMicros)
    #expect(books.journal(1).bookedMicros == 0, "a wallet would pay ahead for it")
    #expect(throws: DocumentError.self) { try books.perform(.confirmDelivery(sale), by: 1) }

    finish(&books)
    #expect(books.journal(0).booked.sold == 0 && books.journal(1).unconfirmedByHandMicros == Self.totalMicros)
    #expect(books.balances == [0, 0])

    for _ in 0..<2 {
      try books.perform(.confirmDelivery(sale), by: 1)
      books.settle()
      books.restart(0, trades: [trade])
      books.heal()
      #expect(books.balances == [Self.totalMicros, -Self.totalMicros])
      #expect(books.journal(0).unconfirmed.net == 0)
    }
  }

  @Test("a rental continues with the trade that was bought for it, not with another that starts then", arguments: 0...1)
  func chain(placeOfOther: Int) {
    func part(_ number: UInt64, from start: TimeSpan) -> Charge {
      var terms = makeSale(from: start).terms
      terms.offer = OrderID(word0: 1, word1: 0, word2: 0, word3: number)
      terms.bid = OrderID(word0: 2, word1: 0, word2: 0, word3: number)
      return .lease(Sale(terms, memoryMiB: 80_000), agreed: 0)
    }
    let (next, other) = (part(1, from: 120 * minute), part(2, from: 120 * minute))
    var books = traded()
    books.post(.extends(next.sale.terms.bid, lease: sale.trade, expiry: sale.terms.end), to: 1)
    var arriving = [next]
    arriving.insert(other, at: placeOfOther)
    for charge in arriving { books.post(.traded(charge.sale, charge.receipt), to: 1) }

    let ledger = books.sides[1].core
    #expect(ledger.sales(inRentalOf: sale).map(\.trade) == [sale.trade, next.sale.trade])
    #expect(ledger.sales(inRentalOf: other.sale).map(\.trade) == [other.sale.trade])
  }

  @Test("what was admitted with a correction is not billed again", arguments: [1_000_000, totalMicros])
  func admitted(micros: Int64) throws {
    var books = traded()
    try books.note(books.accounts(1).draft(.correction, with: provider.nodeID, micros: micros, now: books.now))
    finish(&books)
    #expect(books.journal(1).unconfirmedByHandMicros == Self.totalMicros - micros)
    try books.perform(.confirmDelivery(sale), by: 1)
    books.heal()
    #expect(books.balances == [Self.totalMicros, -Self.totalMicros])
    #expect(books.journal(0).unconfirmed.net == 0)
  }

  @Test("hours that were waived, and that their buyer admits anyway, are their trade's revenue")
  func admittedAfterWaiver() throws {
    var books = traded()
    finish(&books)
    try books.perform(.waive(sale.trade, renter: renter.nodeID), by: 0)
    books.heal()
    try books.note(books.accounts(1).draft(.correction, with: provider.nodeID, micros: 5 * dollar, now: books.now))
    #expect(books.accounts(0).revenue(with: renter.nodeID, by: .own)[sale.trade].micros == Self.totalMicros)
  }

  @Test("a correction settles the same bill when an earlier trade's cancellation arrives last, as after a restore")
  func lateCancellation() throws {
    var books = traded()
    let later = Charge.lease(makeSale(from: 120 * minute, number: 1), agreed: 0)
    for side in 0...1 { books.post(.traded(later.sale, later.receipt), to: side) }
    try books.perform(.cancel(sale), by: 1)
    books.settle()
    books.now = later.sale.terms.end
    books.post(.timer, to: 0)
    books.heal()
    try books.note(books.accounts(1).draft(.correction, with: provider.nodeID, micros: dollar, now: books.now))

    let entries = try #require(books.accounts(0).accounts[renter.nodeID]).record.entries
    let cancellation = try #require(entries.first { $0.charge?.sale.trade == sale.trade })
    var journal = Journal(ownKeys: [provider.nodeID], other: renter.nodeID)
    journal.post(.charge(Charge(sale, receipt: trade.receipt, record: nil)))
    for entry in entries where entry.key != cancellation.key { journal.post(entry) }
    #expect(journal.unconfirmed.sold == Self.totalMicros)
    journal.post(cancellation)
    #expect(journal.unconfirmed.sold == Self.totalMicros - dollar)
  }

  @Test("a trade from before the upgrade is never billed")
  func earlier() {
    var books = traded()
    books.restart(0, with: books.sides[0].disk.values.filter { $0.kind != .lastUnbilledTrade }, trades: [trade])
    finish(&books)
    books.restart(0, trades: [trade])
    finish(&books)
    #expect(books.journal(0).unconfirmed.net == 0 && books.journal(1).unconfirmedByHandMicros == 0)
  }

  @Test("it can be cancelled only within its free minutes, and not once it is on sale")
  func cancelled() throws {
    var books = traded()
    var late = books
    late.now = books.now + 45 * minute
    #expect(throws: DocumentError.self) { try late.perform(.cancel(sale), by: 1) }

    var resold = books
    resold.post(.sublet(sale.terms.offer, of: sale.trade), to: 1)
    #expect(throws: DocumentError.self) { try resold.perform(.cancel(sale), by: 1) }

    try books.perform(.cancel(sale), by: 1)
    books.settle()
    #expect(books.journal(0).booked.sold == 0)
    finish(&books)
    #expect(books.journal(0).unconfirmed.net == 0)
  }
}
