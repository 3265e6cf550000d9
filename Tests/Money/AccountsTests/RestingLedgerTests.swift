import Market
import NodeCore
import Settlement
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

@Suite("The ledger of a resting node")
struct RestingLedgerTests {
  /// The renter owes 4 USD for a lease that is long over.
  private func indebted() -> Books {
    let charge = Charge.lease(makeSale(minutes: 60), agreed: 60)
    var books = Books()
    books.now = start + 20 * day
    for side in 0...1 { books.restart(side, with: [charge.row], trades: [charge]) }
    books.heal()
    return books
  }

  /// Lets the renter rest, and counts its calls.
  private func calls(in books: inout Books, days: Int64) -> Int {
    books.post(.resting(true), to: 1)
    var count = 0
    for _ in 0..<days * 24 * 6 {
      books.now = books.now + 10 * minute
      books.post(.tick(connected: []), to: 1)
      guard books.sides[1].core.wantedPeers == [provider.nodeID] else { continue }
      count += 1
      books.post(.greeted(provider.nodeID, .byHand), to: 1)
      books.settle()
    }
    return count
  }

  @Test("it calls a provider once a day while it owes it money, and never once it has paid")
  func daily() throws {
    var books = indebted()
    #expect(calls(in: &books, days: 7) == 7)
    #expect(books.sides[1].core.wakeReason(now: books.now) == nil)

    books.post(.resting(false), to: 1)
    let payment = books.payment(5 * dollar)
    try books.note(payment)
    #expect(books.sides[1].core.wakeReason(now: books.now) == .payment)
    try books.answer(payment)
    #expect(books.sides[1].core.wakeReason(now: books.now) == nil)
    #expect(calls(in: &books, days: 7) == 0)
  }

  @Test("it calls once about a lease that has ended while it was asleep, although it knows of no debt")
  func unseenBill() {
    let charge = Charge.lease(makeSale(minutes: 60), agreed: 0)
    var books = Books()
    for side in 0...1 { books.restart(side, with: [charge.row], trades: [charge]) }
    books.heal()
    #expect(!books.journal(1).hasUnpaidBalance)
    #expect(calls(in: &books, days: 7) == 1)
  }

  @Test("after a week of calls in vain, it wakes once to look for the provider")
  func lostCreditor() {
    var books = indebted()
    books.isConnected = false
    #expect(calls(in: &books, days: 7) == 7)
    #expect(books.sides[1].core.wakeReason(now: books.now) == .creditor)
    books.post(.resting(false), to: 1)
    #expect(books.sides[1].core.wakeReason(now: books.now) == nil)
  }

  @Test("hours that are booked ahead keep it awake until they are over")
  func booking() {
    let charge = Charge.lease(makeSale(from: 6000, minutes: 60), agreed: 0)
    var books = Books()
    books.restart(1, with: [], trades: [charge])
    #expect(books.sides[1].core.wakeReason(now: books.now) == .lease)
    #expect(books.sides[1].core.wakeReason(now: charge.sale.terms.end) == nil)
  }
}
