import Market
import NodeCrypto
import Testing

@testable import Invoicing

@Suite("What an invoice asks for, and where to pay")
struct AmountDueTests {
  private var seller: TestSeller = TestSeller()

  init() { seller.bankAccount = TestSeller.account }

  /// What `pay` asks for a debt.
  private func cents(owing micros: Int64) -> Int64 { (micros + 9999) / 10_000 }

  @Test("a total that 19% VAT cannot reach gets a rounding amount, and both forms say where to pay")
  mutating func unreachableTotal() throws {
    seller.adjust(by: 583_334)
    let invoice = try seller.issueOne()
    let xml = invoice.xml()
    let elements = [
      "GrandTotalAmount>0.58<", "RoundingAmount>0.01<", "DuePayableAmount>0.59<", "IBANID>DE89370400440532013000<",
      "AccountName>Rechenwerk GmbH<", "PaymentReference>\(invoice.number)<",
    ]
    #expect(elements.filter { !xml.contains($0) } == [])
    #expect(!xml.contains("<ram:LineID>2<"))
    let page = invoice.html()
    let cells = ["0.01 USD", "0.59 USD", "DE89370400440532013000", "Rechenwerk GmbH", "\(invoice.number)"]
    #expect(cells.filter { !page.contains("<td>\($0)</td>") } == [])
  }

  @Test("a paid invoice states its rounding too, so that its total is what was billed")
  mutating func paidRounding() throws {
    seller.adjust(by: 590_000)
    seller.sales[0].dueMicros = 0
    let invoice = try seller.issueOne()
    #expect([invoice.total, invoice.rounding, invoice.prepaid, invoice.due].map { $0?.count } == [58, 1, 59, 0])
  }

  @Test("the amount due is the unpaid part, rounded up to cents", arguments: [0, 4000, 250_000, 333_333] as [Int64])
  func everyAmount(paidMicros: Int64) throws {
    for owedMicros in stride(from: Int64(0), to: 1_300_000, by: 2500) where paidMicros + owedMicros > 0 {
      var seller = seller
      seller.adjust(by: paidMicros + owedMicros)
      seller.sales[0].dueMicros = owedMicros
      let invoice = try seller.issueOne()
      try #require(invoice.due.count == cents(owing: owedMicros))
      try #require((invoice.bankAccount != nil) == (owedMicros > 0))
    }
  }

  @Test("unpaid invoices and credit notes together ask for what is owed", arguments: 1...4)
  mutating func openDocuments(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    seller.adjust(by: 50_000_001)
    for _ in 0..<30 {
      seller.adjust(by: .random(in: -1_000_000...2_000_000, using: &random))
      try seller.issue(mode: .supplement)
      let askedCents = seller.issued.map { $0.kind.sign * $0.due.count }.reduce(0, +)
      try #require(askedCents == cents(owing: seller.sales.map(\.micros).reduce(0, +)))
    }
  }

  @Test("the rounding of a settled invoice changes no later document")
  mutating func afterExactPayment() throws {
    seller.adjust(by: 581_000)
    try seller.issue()
    seller.sales[0].dueMicros = 0
    seller.adjust(by: 581_000, in: TestSeller.december)
    #expect(try seller.issueOne(TestSeller.december).due.count == 59)
    seller.adjust(by: 1_000_000, in: TestSeller.december)
    seller.adjust(by: -500_000, in: TestSeller.december)
    #expect(try seller.issue(TestSeller.december, mode: .supplement).map(\.due.count) == [100, 50])
  }

  @Test("what an earlier release has rounded down is asked for next time", arguments: [3000, 583_000] as [Int64])
  mutating func afterReleasedInvoice(unpaidMicros: Int64) throws {
    seller.adjust(by: 583_000)
    try seller.issue()
    seller.issued[0].annotate(rounding: nil, bankAccount: nil)
    try #require(seller.issued[0].due.count == 58)
    seller.sales[0].dueMicros = unpaidMicros
    seller.adjust(by: 1_000_000, in: TestSeller.december)
    #expect(try seller.issueOne(TestSeller.december).due.count == 101)
  }

  @Test("a cancellation credits the rounding too, and asks for no transfer")
  mutating func cancellation() throws {
    seller.adjust(by: 583_334)
    let invoice = try seller.issueOne()
    let cancellation = try #require(try seller.cancel(invoice).first)
    #expect(cancellation.due.count == 59)
    #expect(cancellation.lines.count == 2)
  }

  @Test("the prepaid amount stays the last line")
  mutating func fullNote() throws {
    seller.settings.note = String(repeating: "x", count: Invoice.maximumNoteBytes)
    seller.adjust(by: 590_000)
    seller.sales[0].dueMicros = 390_000
    let invoice = try seller.issueOne()
    #expect(
      invoice.lines.map(\.itemName).dropFirst() == [
        "Rounding, added to the total: 0.01 USD",
        "Pay with the invoice number as the reference to IBAN DE89370400440532013000",
        "Account holder: Rechenwerk GmbH", "Paid at issue: 0.20 USD.",
      ])
  }

  @Test("a line that bills something is always listed, whatever its id and text")
  mutating func disguisedLine() throws {
    let item = InvoiceItem.adjustment(
      id: Digest(word0: 4, word1: 0, word2: 0, word3: 0), description: "Account holder: X")
    seller.sales = [BillableItem(month: TestSeller.november, item: item, micros: 1_190_000)]
    #expect(try seller.issueOne().html().contains("<td>Account holder: X</td>"))
  }
}
