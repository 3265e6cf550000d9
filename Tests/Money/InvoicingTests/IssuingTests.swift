import Market
import NodeCrypto
import Testing

@testable import Invoicing

@Suite("Issuing invoices")
struct IssuingTests {
  @Test("an invoice has a number, dates, net amounts in cents, and the tax in the national currency")
  func firstInvoice() throws {
    var seller = TestSeller()
    seller.sell(seconds: 4 * 3600, at: 2_380_000)
    seller.sell(seconds: 6 * 3600, at: 2_380_000)
    seller.adjust(by: 11_900_000, description: "Machine handed over by hand")
    let invoice = try seller.issueOne()

    #expect("\(invoice.number)" == "ABABABABABAB11111111-0001")
    #expect("\(invoice.issueDate) \(invoice.dueDate)" == "2026-12-05 2026-12-19")
    #expect(invoice.lines.map(\.gpuSeconds) == [36_000, 0])
    #expect(invoice.lines.map { "\($0.net)" } == ["20.00", "10.00"])
    #expect("\(invoice.net) \(invoice.taxAmount) \(invoice.total)" == "30.00 5.70 35.70")
    #expect(invoice.html().contains("5.24 EUR"))
  }

  @Test("an invoiced month is not issued again, whatever has changed")
  func idempotence() throws {
    var seller = TestSeller()
    seller.sell(seconds: 3600, at: 2_000_000)
    _ = try seller.issueOne()
    seller.sell(seconds: 3600, at: 2_000_000)
    seller.settings = InvoiceSettings()
    #expect(try seller.issue().isEmpty)
  }

  @Test("a late reading goes on the next month's invoice, or on a supplement, and only once", arguments: [true, false])
  func lateReading(asSupplement: Bool) throws {
    var seller = TestSeller()
    seller.sell(seconds: 3600, at: 2_380_000)
    try seller.issue()
    seller.sell(seconds: 1800, at: 2_380_000)

    let late = try asSupplement ? seller.issue(mode: .supplement) : seller.issue(TestSeller.december)
    #expect(late.map(\.number.sequence) == [2])
    #expect(late.flatMap(\.lines).map { "\($0.month) \($0.gpuSeconds) \($0.net)" } == ["2026-11 1800 1.00"])
    #expect(try seller.issue(mode: .supplement).isEmpty)
    #expect(try seller.issue(TestSeller.december, mode: .supplement).isEmpty)
  }

  @Test("an invoice leaves out later months, and earlier months that were never invoiced")
  func otherMonths() throws {
    var seller = TestSeller()
    for month in [TestSeller.october, TestSeller.november, TestSeller.december] {
      seller.sell(seconds: 3600, at: 1_000_000, in: month)
    }
    #expect(try seller.issueOne().lines.map(\.month) == [TestSeller.november])
    #expect(try seller.issueOne(TestSeller.october).lines.map(\.month) == [TestSeller.october])
    #expect(try seller.history.unbilled(of: seller.sales).map(\.month) == [TestSeller.december])
  }

  @Test("a correction becomes a credit note with the tax of the invoice that it corrects")
  func creditNote() throws {
    var seller = TestSeller()
    seller.sell(seconds: 36_000, at: 2_380_000)
    let invoice = try seller.issueOne()
    seller.settings.taxBasisPoints = 700
    seller.adjust(by: -2_380_000, in: TestSeller.december)
    let creditNote = try seller.issueOne(TestSeller.december)

    #expect(creditNote.kind == .creditNote)
    #expect(creditNote.relation?.reference.id == invoice.id)
    #expect("\(creditNote.net) \(creditNote.taxAmount)" == "2.00 0.38")
  }

  @Test("new wording of an adjustment does not bill it again")
  func rewording() throws {
    var seller = TestSeller()
    seller.adjust(by: 1_000_000, description: "Old wording")
    _ = try seller.issueOne()
    seller.sales = []
    seller.adjust(by: 1_000_000, description: "New wording")
    #expect(try seller.issue(mode: .supplement).isEmpty)
  }

  @Test("a wrong invoice is cancelled along with its credit notes, and the month is issued again")
  func cancellation() throws {
    var seller = TestSeller()
    seller.sell(seconds: 36_000, at: 2_380_000)
    seller.adjust(by: -1_190_000)
    let wrong = try seller.issue()
    try #require(wrong.map(\.kind) == [.invoice, .creditNote])

    seller.customer = TestSeller.customer(in: "FR", taxID: "FR40303265045")
    let cancellations = try seller.cancel(wrong[0])
    #expect(cancellations.map(\.kind) == [.invoice, .creditNote])
    #expect(cancellations.map(\.taxAmount) == wrong.reversed().map(\.taxAmount))
    #expect(seller.invoicedCents == 0)
    #expect(try seller.cancel(wrong[0]).isEmpty)
    #expect(throws: InvoicingError.cancellationIsFinal(cancellations[1].number)) { try seller.cancel(cancellations[1]) }

    let reissued = try seller.issue()
    #expect(reissued.map(\.number.sequence) == [5, 6])
    #expect(reissued.map(\.tax) == [.reverseCharge, .reverseCharge])
    #expect(seller.invoicedCents == 2261)
    #expect(try seller.issue().isEmpty)
  }

  @Test("the series and the customer's override survive key rotations")
  func rotation() throws {
    var seller = TestSeller()
    seller.settings.customers[seller.customer.node] = .init(details: BusinessDetails(name: "Modelle Holding AG"))
    seller.sell(seconds: 3600, at: 1_000_000)
    try seller.issue()
    seller.node = TestSeller.key(0x22)
    seller.customer = Customer(
      node: TestSeller.key(0xCD), formerKeys: [seller.customer.node], stated: seller.customer.stated)
    seller.sell(seconds: 3600, at: 1_000_000, in: TestSeller.december)
    seller.adjust(by: -500_000)

    let documents = try seller.issue(TestSeller.december)
    #expect(documents.map { "\($0.number)" } == ["ABABABABABAB11111111-0002", "ABABABABABAB11111111-0003"])
    #expect(documents.allSatisfy { $0.seller.node == TestSeller.key(0x22) && $0.customer.node == TestSeller.key(0xCD) })
    #expect(documents.allSatisfy { $0.customer.name == "Modelle Holding AG" })
  }

  @Test("two nodes of one seller leave the series that they have shared, and keep its invoices")
  func twoNodes() throws {
    for (key, series) in [(UInt8(0x11), "ABABABABABAB11111111"), (0x22, "ABABABABABAB22222222")] {
      var seller = TestSeller()
      seller.node = TestSeller.key(key)
      seller.sell(seconds: 3600, at: 1_000_000)
      try seller.issue()
      seller.issued[0].number = try #require(InvoiceNumber("ABABABABABAB-0001"))
      seller.sell(seconds: 3600, at: 1_000_000, in: TestSeller.december)
      seller.adjust(by: -500_000)
      try seller.issue(TestSeller.december)
      #expect(
        try seller.history.invoices.map { "\($0.number)" } == ["ABABABABABAB-0001", "\(series)-0001", "\(series)-0002"])
    }
  }

  @Test("customers whose keys start alike get different series")
  func seriesCollision() throws {
    var seller = TestSeller()
    seller.otherSeries = ["ABABABABABAB"]
    seller.sell(seconds: 3600, at: 1_000_000)
    #expect(try seller.issueOne().number.series == "ABABABABABABA11111111")
  }

  @Test("nothing is issued from a history with a gap, with a clock that is behind, or for a future month")
  func refusals() throws {
    var seller = TestSeller()
    seller.sell(seconds: 3600, at: 1_000_000, in: TestSeller.october)
    seller.sell(seconds: 3600, at: 1_000_000)
    let first = try seller.issueOne(TestSeller.october)
    try seller.issue()

    let january = TestSeller.month("2027-01")
    #expect(throws: InvoicingError.futureMonth(january)) { try seller.issue(january) }
    seller.today = seller.today.adding(days: -1)
    #expect(throws: InvoicingError.clockBehind(today: seller.today, latest: first.issueDate)) { try seller.issue() }
    seller.issued.removeFirst()
    #expect(throws: InvoicingError.missingInvoice(first.number)) { try seller.issue() }
  }

  @Test("an amount that no invoice can hold is an error")
  func hugeAmount() {
    var seller = TestSeller()
    seller.adjust(by: .max)
    seller.adjust(by: .max)
    #expect(throws: InvoicingError.self) { try seller.issue() }
  }

  @Test("thousands of leases and adjustments are split into invoices that each fit in a message")
  func largeMonth() throws {
    var seller = TestSeller()
    let longest = String(repeating: "x", count: InvoiceParty.maximumTextBytes)
    let details = BusinessDetails(name: longest, address: longest, country: Country("DE"), taxID: longest)
    seller.settings.seller = details
    seller.bankAccount = BankAccount(.details(longest), holder: String(longest.prefix(70)))
    seller.settings.note = String(repeating: "x", count: Invoice.maximumNoteBytes)
    seller.customer = Customer(node: seller.customer.node, stated: details)
    for index in Int64(0)..<5000 { seller.sell(seconds: 900, at: 2_000_000 + index % 1200 * 1000) }
    let description = String(repeating: "x", count: InvoiceItem.maximumDescriptionBytes)
    for _ in 0..<300 { seller.adjust(by: 1_234_567, description: description) }

    let invoices = try seller.issue()
    #expect(invoices.flatMap(\.itemLines).count == 1500)
    #expect(invoices.map(\.number.sequence) == [1, 2, 3, 4, 5, 6])
    #expect(invoices.allSatisfy { $0.encoded().count <= 40_000 })
    #expect(abs(seller.invoicedCents * 10_000 - seller.sales.map(\.micros).reduce(0, +)) <= 10_000)
  }

  @Test("totals stay within a cent of the account through sales, corrections and reissues", arguments: 1...8)
  func rounding(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    var seller = TestSeller()
    for _ in 0..<60 {
      seller.settings.taxBasisPoints = [550, 1900, 2700, 10_000].randomElement(using: &random)!
      // Some amounts are far below a cent.
      let scale: Int64 = [3, 1000, 100_000].randomElement(using: &random)!
      seller.sell(seconds: .random(in: 1...scale, using: &random), at: .random(in: 1...5_000_000, using: &random))
      if Bool.random(using: &random) { seller.adjust(by: .random(in: -scale * 100...scale * 100, using: &random)) }
      let candidates = seller.issued.filter { !$0.isCancellation }
      if Int.random(in: 0..<5, using: &random) == 0, let invoice = candidates.randomElement(using: &random) {
        try seller.cancel(invoice)
      }
      try seller.issue(mode: .supplement)

      let accountMicros = seller.sales.map(\.micros).reduce(0, +)
      try #require(seller.issued.map { $0.kind.sign * $0.ledgerMicros }.reduce(0, +) == accountMicros)
      try #require(abs(seller.invoicedCents * 10_000 - accountMicros) <= 10_000)
    }
    #expect(seller.issued.map(\.number.sequence) == Array(1...seller.issued.count))
  }
}
