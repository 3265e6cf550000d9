import Market
import NodeCrypto
import Records
import Testing
import Wire

@testable import Invoicing

@Suite("Decoding invoices")
struct DecodingTests {
  private let invoice: Invoice

  init() throws {
    var seller = TestSeller()
    seller.sell(seconds: 3600, at: 2_380_000)
    seller.adjust(by: 1_190_000)
    var issued = try seller.issueOne()
    // Released versions named a series after the customer alone.
    issued.number = InvoiceNumber(series: "ABABABABABAB", sequence: 1)
    invoice = issued
  }

  @Test("an issued invoice keeps its bytes and its XML from one version to the next")
  func golden() {
    #expect(invoice.id.hex == "7f40e1f0f2f5073da22316cb726a19e028397f2975a0a335f9877d2db1d46efb")
    let xmlHash: Digest = Blake2b.hash(Array(invoice.xml().utf8))
    #expect(xmlHash.hex == "0917e967d5db4e7ebd6ba1f93399dccf7da4597c5935948f70a000f7d991160d")
  }

  @Test("each field is checked")
  func fields() throws {
    let changes: [(field: String, change: (inout WireSalesInvoice) -> Void)] = [
      ("kind", { $0.kind = 3 }),
      ("number.series", { $0.number.series = "abababababab" }),
      ("number.sequence", { $0.number.sequence = 0 }),
      ("month", { $0.month = 202_613 }),
      ("month", { $0.month = 202_701 }),
      ("issue_date", { $0.issueDate = 20_270_229 }),
      ("due_date", { $0.dueDate = 20_261_204 }),
      ("currency", { $0.currency = "usd" }),
      ("seller.node", { $0.seller.node.removeLast() }),
      ("seller.name", { $0.seller.name = "\u{1B}[2J" }),
      ("seller.tax_id", { $0.seller.taxID = "" }),
      ("customer.address", { $0.customer.address = String(repeating: "x", count: 201) }),
      ("customer.country", { $0.customer.country = "ZZ" }),
      ("tax.category", { $0.tax.category = 5 }),
      ("tax.basis_points", { $0.tax.basisPoints = 10_001 }),
      ("tax", { $0.tax.category = 2 }),
      ("tax.exchange_rate", { $0.tax.exchangeRate.currency = "USD" }),
      ("exchange_rate.micros", { $0.tax.exchangeRate.micros = .max }),
      ("corrects", { $0.isCancellation = true }),
      ("the number of lines", { $0.lines = [] }),
      ("the number of lines", { $0.lines = Array(repeating: $0.lines[0], count: 501) }),
      ("lines.item", { $0.lines[0].item = nil }),
      ("lines.month", { $0.lines[0].month = 202_612 }),
      ("lines.gpu_seconds", { $0.lines[1].gpuSeconds = 1 }),
      ("lines.net_cents", { $0.lines[0].netCents = .max }),
      ("the sum of ledger_micros", { $0.lines[0].ledgerMicros = 1_000_000_000_000_000 }),
      ("note", { $0.note = "two\nlines" }),
    ]
    for (field, change) in changes {
      var message = try WireSalesInvoice.decodeCanonical(invoice.encoded())
      change(&message)
      let error = #expect(throws: DocumentError.self, "\(field)") { try Invoice(decoding: message.encoded()) }
      #expect(error?.description.hasPrefix("\(field) is") == true, "\(field)")
    }
  }

  @Test("an invoice that does not fit in a message is refused")
  func tooLong() {
    let bytes = [UInt8](repeating: 0, count: 40_001)
    #expect(throws: DocumentError.tooLong(40_001, maximum: 40_000)) { try Invoice(decoding: bytes) }
  }

  @Test("an unknown field is refused")
  func unknownField() {
    let bytes = invoice.encoded() + [0x78, 0x01]
    let expected = WireError.notCanonical(message: "p2pnode.v1.SalesInvoice", byteCount: bytes.count)
    #expect(throws: DocumentError.malformed(expected)) { try Invoice(decoding: bytes) }
  }

  @Test("the largest amounts that decode also render")
  func extremes() throws {
    var message = try WireSalesInvoice.decodeCanonical(invoice.encoded())
    message.lines.removeLast()
    message.lines[0].gpuSeconds = 1_000_000_000_000_000
    message.lines[0].gpuTime.priceMicros = 1_000_000_000_000_000
    message.lines[0].netCents = 1_000_000_000_000
    message.tax.basisPoints = 10_000
    message.tax.exchangeRate.micros = 1_000_000_000_000
    let extreme = try Invoice(decoding: message.encoded())
    #expect(extreme.html().contains("10000000000000000.00 EUR"))
    #expect(extreme.xml().contains(">20000000000.00<"))
  }

  @Test("a number is read in either case")
  func numbers() {
    #expect(InvoiceNumber("abababababab-1") == invoice.number)
    for text in ["", "ABABABABABAB", "ABAB-0001", "ABABABABABAB-0", "ABABABABABAB-+1", "ABABABABABAB-1-1"] {
      #expect(InvoiceNumber(text) == nil, "\(text)")
    }
  }
}
