import Invoicing
import Leases
import Market
import NodeCrypto
import Records
import Settlement
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

@Suite("Invoices and sales in an account")
struct InvoiceTests {
  /// Costs 4 USD.
  private static let lease = Charge.lease(makeSale(), agreed: 60)
  private static let month = Month(of: lease.time)

  /// A provider and a renter in one country, with a lease that is long over.
  private func books(trades: [Charge] = [lease]) -> Books {
    var policy = MoneyPolicy()
    let details = BusinessDetails(name: "Example", address: "Main Street 1", country: Country("US"), taxID: "12-345")
    policy.invoicing.seller = details
    policy.invoicing.taxBasisPoints = 2500
    policy.invoicing.customers[renter.nodeID] = .init(details: details)
    var books = Books(policy: policy)
    books.now = start + 20 * day
    for side in 0...1 { books.restart(side, with: trades.filter(\.isLease).map(\.row), trades: trades) }
    books.settle()
    return books
  }

  private func next(in books: Books, mode: InvoiceIssuer.Mode = .once) throws(InvoiceRefusal) -> [Invoice] {
    try books.accounts(0).newInvoices(to: renter.nodeID, .month(Self.month, mode), now: books.now)
  }

  private func invoices(on side: Int, in books: Books) -> [Invoice] {
    books.accounts(side).invoices(with: Books.keys[1 - side].nodeID, by: side == 0 ? .own : .other).invoices
  }

  private func correct(_ micros: Int64, by side: Int, in books: inout Books) throws {
    books.now = books.now + minute
    let other = Books.keys[1 - side].nodeID
    try books.note(books.accounts(side).draft(.correction, with: other, micros: micros, now: books.now), by: side)
  }

  @Test("a month is issued once, even before its invoice is on disk, and both nodes keep the invoice")
  func issuing() throws {
    var books = books()
    let issued = try next(in: books)
    try #require(issued.map(\.total.count) == [400])
    try books.perform(.issue(issued), by: 0)
    #expect(try next(in: books, mode: .supplement).isEmpty)

    books.settle()
    for side in 0...1 {
      books.restart(side, trades: [Self.lease])
      #expect(invoices(on: side, in: books) == issued)
    }
  }

  @Test(
    "an invoice asks only for what is unpaid, and leaves a discount to its credit note",
    arguments: [(1, 0, 300), (4, 0, 0), (9, 0, 0), (3, 1, 100), (4, 1, 0)] as [(Int64, Int64, Int64)])
  func prepaid(paid: Int64, discount: Int64, dueCents: Int64) throws {
    var books = books()
    let payment = books.payment(paid * dollar)
    try books.note(payment)
    try books.answer(payment)
    if discount > 0 { try correct(discount * dollar, by: 0, in: &books) }
    try books.perform(.issue(next(in: books)), by: 0)
    books.settle()
    #expect(invoices(on: 1, in: books).first?.due.count == dueCents)
  }

  @Test("a restored seller issues nothing until the account is back, and then has its invoices again")
  func restoring() throws {
    var books = books()
    let issued = try next(in: books)
    try books.perform(.issue(issued), by: 0)
    books.settle()

    books.restart(0, with: [], trades: [Self.lease], isRestored: true)
    #expect(throws: InvoiceRefusal.inDoubt(.notCompared)) { try next(in: books) }
    books.heal()
    #expect(invoices(on: 0, in: books) == issued)
    #expect(try next(in: books).isEmpty)
  }

  @Test("two invoices with one number are both kept, and a supplement credits what was billed twice")
  func duplicateNumber() throws {
    var books = books()
    let lost = try next(in: books)
    books.now = books.now + day
    try books.perform(.issue(next(in: books)), by: 0)
    books.receive(.invoice(lost[0].signed(by: provider, network: networkID)))
    books.heal()

    #expect(invoices(on: 1, in: books).map(\.number.sequence) == [1, 1])
    let creditNotes = try next(in: books, mode: .supplement)
    #expect(creditNotes.map { "\($0.number.sequence) \($0.kind) \($0.total)" } == ["2 creditNote 4.00"])
  }

  @Test("an invoice that its seller has not signed is refused")
  func forgery() throws {
    var books = books()
    let invoice = try #require(try next(in: books).first)
    let byCustomer = invoice.signed(by: renter, network: networkID)
    books.receive(.invoice(byCustomer))
    books.receive(
      .invoice(Signed(invoice, signer: provider.nodeID, bytes: byCustomer.bytes, signature: byCustomer.signature)))
    books.settle()
    #expect(books.refusals == 2 && invoices(on: 0, in: books).isEmpty)
  }

  @Test("a customer keeps no invoice from a node without trades, none from the future, and only so many")
  func limits() throws {
    var seller = books()
    var stranger = books(trades: [])
    var customer = books()
    func send(to books: inout Books) throws {
      let invoice = try #require(try next(in: seller).first)
      books.receive(.invoice(invoice.signed(by: provider, network: networkID)), from: provider, on: 1)
    }
    try send(to: &stranger)
    seller.now = seller.now + 2 * day
    try send(to: &customer)
    stranger.settle()
    customer.settle()
    #expect(invoices(on: 1, in: stranger).isEmpty && invoices(on: 1, in: customer).isEmpty)

    customer.now = seller.now + 1000 * day
    for _ in 0..<500 {
      seller.now = seller.now + day
      try send(to: &customer)
    }
    customer.settle()
    #expect((100..<400).contains(invoices(on: 1, in: customer).count))
  }

  @Test("between nodes that sell to each other, both attribute each correction to the same owner's sales")
  func corrections() throws {
    var terms = makeSale(number: 1).terms
    swap(&terms.provider, &terms.buyer)
    let byHand = Charge(Sale(terms, memoryMiB: 0), receipt: Self.lease.receipt, record: nil)
    var books = books(trades: [Self.lease, byHand])
    // The provider admits 4 USD for the trade without a worker, and then lowers its own lease by 1 USD.
    try correct(4 * dollar, by: 0, in: &books)
    try correct(dollar, by: 0, in: &books)

    for (side, seller, expected) in [
      (0, AccountSide.own, [4 * dollar, -dollar]), (1, .other, [4 * dollar, -dollar]),
      (1, .own, [4 * dollar]), (0, .other, [4 * dollar]),
    ] {
      #expect(books.accounts(side).sales(with: Books.keys[1 - side].nodeID, by: seller).map(\.micros) == expected)
    }
  }

  @Test("a lease that costs its whole window has delivered only the time until its end")
  func delivered() {
    let sale = makeSale(minutes: 120)
    var record = Charge.lease(sale, agreed: 120).record
    record.insert(sale.end(by: .renter, at: start + 30 * minute))
    #expect(Charge(sale, receipt: Self.lease.receipt, record: record).deliveredGPUSeconds == 2 * 30 * 60)
    #expect(Charge.lease(sale, agreed: 10, billed: 15).deliveredGPUSeconds == 2 * 15 * 60)
  }

  @Test("a lease that was given back has earned everything by its end, and nothing in the rest of its window")
  func givenBack() {
    let sale = makeSale(minutes: 3 * 24 * 60)
    var record = Charge.lease(sale, agreed: 3 * 24 * 60).record
    record.insert(sale.end(by: .renter, at: start + 60 * minute))
    let entry = SalesEntry(.lease(Charge(sale, receipt: Self.lease.receipt, record: record)), taxBasisPoints: 2000)

    #expect(entry.netMicros(in: start..<Timestamp.maximum) == 240 * dollar)
    #expect(entry.netMicros(in: start + 30 * minute..<Timestamp.maximum) == 120 * dollar)
    #expect(entry.netMicros(in: start + day..<Timestamp.maximum) == 0)
  }
}
