import Market
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

@Suite("The payments that a program may confirm")
struct ExpectedPaymentTests {
  private let token = PaymentMethod.exampleToken()
  private let cash = PaymentMethod(.other, address: "cash", currency: "USD")

  private func payment(_ reference: String, _ dollars: Int64, by method: PaymentMethod?, account: Int64 = 1) -> Payment
  {
    var payment = Books().payment(dollars * 1_000_000)
    payment.reference = reference
    if let method { payment.send(by: method, account: account) }
    return payment
  }

  /// Books in which the provider takes the token and has confirmed some payments.
  private func books(confirmed: Payment...) throws -> Books {
    var books = Books(policy: .taking(token))
    for payment in confirmed {
      try books.note(payment)
      try books.answer(payment)
    }
    return books
  }

  private func expected(_ books: Books, times: ConfirmationTimes = ConfirmationTimes()) -> [ExpectedPayment] {
    books.accounts(0).expectedPayments(times: times, now: books.now)
  }

  @Test("a program is not asked about another account's transfer, a made-up rate or an old payment")
  func selection() throws {
    var books = try books()
    let honest = payment("R-1", 12, by: token)
    try books.note(honest)
    try books.note(payment("R-2", 12, by: token, account: 2))
    try books.note(payment("R-3", 12, by: .exampleToken(rate: 9_000_000)))
    #expect(expected(books).map(\.payment) == [honest])
    books.now = books.now + 8 * 86_400_000
    #expect(expected(books).isEmpty)
  }

  @Test("a payment that was confirmed by hand for about the same amount counts as earlier, whatever method it names")
  func earlier() throws {
    for method in [nil, cash, token] {
      let first = payment("R-1", 50, by: method)
      let again = payment("R-2", 50, by: token)
      var books = try books(confirmed: first)
      try books.note(again)
      #expect(expected(books).map(\.earlier) == [1])
      #expect(expected(books).map(\.credited) == [first.micros * 100])
      #expect(books.accounts(0).possibleDuplicate(of: again) == first)
    }
  }

  @Test("the credited sum has the payments by the same method or by none, and not unrelated ones by another")
  func credited() throws {
    let next = payment("R-4", 50, by: token)
    var books = try books(
      confirmed: payment("R-1", 25, by: nil), payment("R-2", 7, by: token), payment("R-3", 300, by: cash))
    try books.note(next)
    #expect(expected(books).map { PaymentMethod.text(ofAmount: $0.credited) } == ["32.000001"])
    #expect(expected(books).map(\.earlier) == [0])
    #expect(books.accounts(0).possibleDuplicate(of: next) == nil)
  }

  @Test("a confirmation uses up its transfer before it is on disk")
  func unwritten() throws {
    let first = payment("R-1", 50, by: token)
    var books = try books()
    try books.note(first)
    try books.note(payment("R-2", 50, by: token))
    try books.perform(.answer(first, wasReceived: true), by: 0)
    try #require(books.journal(0).agreed.received == 0)
    #expect(expected(books).map(\.credited) == [first.sent])
    #expect(expected(books).map(\.creditedBefore) == [books.now])
  }

  @Test("the time of the credited sum stays until another payment is confirmed")
  func times() throws {
    var books = try books(confirmed: payment("R-1", 50, by: nil))
    var times = ConfirmationTimes()
    let firstSeen = books.now
    times.update(from: books.accounts(0), now: firstSeen)
    books.now = firstSeen + 86_400_000
    times.update(from: books.accounts(0), now: books.now)
    try books.note(payment("R-2", 50, by: token))
    #expect(expected(books, times: times).map(\.creditedBefore) == [firstSeen])

    let byHand = payment("R-3", 50, by: nil)
    try books.note(byHand)
    try books.answer(byHand)
    #expect(expected(books, times: times).map(\.creditedBefore) == [books.now])
  }
}
