import Invoicing
import Market
import NodeCrypto
import Testing

/// A German seller in a market that trades in dollars, with one German customer and the documents issued so far.
struct TestSeller {
  static let october = month("2026-10")
  static let november = month("2026-11")
  static let december = month("2026-12")
  static let account: BankAccount = BankAccount(.iban("DE89370400440532013000"), holder: "Rechenwerk GmbH")

  var settings = InvoiceSettings()
  var node = key(0x11)
  var customer = TestSeller.customer(in: "DE", taxID: "DE811907980")
  var currency = "USD"
  var bankAccount: BankAccount?
  var otherSeries: Set<String> = []
  var today = december.firstDay.adding(days: 4)
  var sales: [BillableItem] = []
  var issued: [Invoice] = []

  init() {
    settings.seller = BusinessDetails(
      name: "Rechenwerk GmbH", address: "Hafenstraße 1, 20457 Hamburg", country: Country("DE"), taxID: "DE 136 695 976")
    settings.taxBasisPoints = 1900
    for month in [Self.october, Self.november, Self.december] {
      settings.exchangeRates[month] = ExchangeRate(currency: "EUR", micros: 920_000, source: "ECB")
    }
  }

  static func key(_ byte: UInt8) -> NodeID { NodeID(bytes: [UInt8](repeating: byte, count: 32))! }

  static func month(_ text: String) -> Month { Month(text)! }

  static func customer(in country: String, taxID: String? = nil) -> Customer {
    let details = BusinessDetails(name: "Modelle AG", address: "Ring 2", country: Country(country), taxID: taxID)
    return Customer(node: key(0xAB), stated: details)
  }

  /// The issued documents as a restored seller gets them back: as bytes, and in another order.
  var history: InvoiceHistory {
    get throws { InvoiceHistory(try issued.reversed().map { try Invoice(decoding: $0.encoded()) }) }
  }

  /// The sum of the issued totals, with credit notes subtracted.
  var invoicedCents: Int64 { issued.reduce(0) { $0 + $1.kind.sign * $1.roundedTotal.count } }

  mutating func sell(seconds: Int64, at priceMicros: Int64, in month: Month = november, gpuClass: String = "h100") {
    let price = Price(micros: priceMicros)
    let micros = price.total(gpus: 1, seconds: seconds)!.micros
    let item = InvoiceItem.gpuTime(gpuClass: gpuClass, price: price)
    sales.append(BillableItem(month: month, item: item, gpuSeconds: seconds, micros: micros))
  }

  mutating func adjust(by micros: Int64, in month: Month = november, description: String = "Slow disk") {
    let id: Digest = Blake2b.hash(Array("\(sales.count)".utf8))
    sales.append(BillableItem(month: month, item: .adjustment(id: id, description: description), micros: micros))
  }

  @discardableResult
  mutating func issue(_ month: Month = november, mode: InvoiceIssuer.Mode = .once) throws -> [Invoice] {
    let documents = try issuer().invoices(for: month, sales: sales, mode: mode)
    issued += documents
    return documents
  }

  /// Issues a month for which exactly one document is expected.
  mutating func issueOne(_ month: Month = november) throws -> Invoice {
    let documents = try issue(month)
    try #require(documents.count == 1)
    return documents[0]
  }

  @discardableResult
  mutating func cancel(_ invoice: Invoice) throws -> [Invoice] {
    let documents = try issuer().cancellations(of: invoice)
    issued += documents
    return documents
  }

  private func issuer() throws -> InvoiceIssuer {
    try InvoiceIssuer(
      settings: settings, seller: node, customer: customer, currency: currency, bankAccount: bankAccount,
      history: history, otherSeries: otherSeries, today: today)
  }
}
