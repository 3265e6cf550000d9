import Leases
import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

@Suite("A lease and its extensions as one rental")
struct RentalTests {
  private var books = Books()
  private var core: LedgerCore { books.sides[1].core }
  /// Four hours in a row, at 4 USD each.
  private let sales = (0..<4).map { makeSale(from: Int64($0) * 60 * minute, number: UInt64($0)) }

  /// Starts the renter's node at a moment. Each lease continues the one before it, and is signed for so many minutes.
  private mutating func start(at time: Timestamp, minutes: [Int64], ends: [Int: Timestamp] = [:]) {
    var rows: [StoredRow] = []
    var charges: [Charge] = []
    for (index, agreed) in minutes.enumerated() {
      let sale = sales[index]
      let charge = Charge.lease(sale, agreed: agreed)
      var record = charge.record
      let setup = Setup(trade: sale.trade, revision: 1, continues: index == 0 ? nil : sales[index - 1].trade)
      record.insert(SignedSetup(setup, by: renter, as: .renter, network: networkID))
      if let time = ends[index] {
        let end = End(trade: sale.trade, time: time, reason: .givenUp, fault: .provider, note: "")
        record.insert(SignedEnd(end, by: provider, as: .provider, network: networkID))
      }
      let saved = SavedLease(trade: sale.trade, record: record, notes: nil)
      rows.append(StoredRow(.lease, key: sale.trade.bytes, bytes: saved.encoded()))
      charges.append(charge)
    }
    books.now = time
    books.restart(1, with: rows, trades: charges.reversed())
  }

  private func rental(_ index: Int) -> Rental { core.rental(of: sales[index], now: books.now) }

  @Test("each of its leases finds the same rental, with the last one's end and the sum of their charges")
  mutating func running() {
    start(at: sales[1].terms.start + 30 * minute, minutes: [60, 30, 0])
    for index in 0..<3 {
      let rental = rental(index)
      #expect([rental.first.trade, rental.current.trade] == [sales[0].trade, sales[1].trade])
      #expect(rental.upcoming.map(\.trade) == [sales[2].trade] && rental.end == sales[2].terms.end)
      #expect(
        rental.bill.billedMicros == 6_000_000 && rental.lease(reachedAs: sales[index].trade).trade == sales[1].trade)
      #expect(rental.restart == nil && rental.failedExtension == nil)
    }
  }

  @Test("a month later, the names, the real end and the bill are still known")
  mutating func monthLater() {
    let end = sales[2].terms.start + 15 * minute
    start(at: end + 31 * day, minutes: [60, 60, 15, 0], ends: [2: end, 3: end])
    #expect(core.sales.trades.isEmpty)
    for index in sales.indices {
      #expect(core.sales(named: String(sales[index].trade.hex.prefix(6))).map(\.trade) == [sales[index].trade])
      let rental = rental(index)
      #expect(rental.first.trade == sales[0].trade && rental.end == end)
      #expect(rental.bill.costMicros == 9_000_000 && rental.bill.isFinal)
    }
  }

  @Test("an extension that fails moves the end back, and the hours after it start empty")
  mutating func failedExtension() {
    let now = sales[0].terms.start + 10 * minute
    start(at: now, minutes: [10, 0, 0], ends: [1: now])
    #expect(rental(2).end == sales[0].terms.end)
    #expect(rental(0).failedExtension?.trade == sales[1].trade && rental(0).restart?.trade == sales[2].trade)
  }

  @Test("leases that return in any order after a restore form one rental, and other hours do not join")
  func joining() {
    var index = RentalIndex()
    for next in [3, 1, 2] { index.join(sales[next], after: sales[next - 1]) }
    let larger = makeSale(gpus: 4, from: 240 * minute, number: 9)
    index.join(larger, after: sales[3])
    #expect(sales.map { index.sales(with: $0.trade) } == sales.map { _ in sales })
    #expect(index.sales(with: larger.trade) == nil)
  }
}
