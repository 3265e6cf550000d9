import Invoicing
import Market
import NodeCrypto
import Testing

extension GoldenInputs {
  /// An invoice with both kinds of line, and a credit note that corrects it.
  static func invoices() throws -> [String: [UInt8]] {
    let month = try #require(Month("2026-11"))
    let business = BusinessDetails(name: "A & B", address: "Ring 2", country: Country("DE"), taxID: "DE136695976")
    var settings = InvoiceSettings()
    settings.seller = business
    settings.taxBasisPoints = 1900
    settings.exchangeRates[month] = ExchangeRate(currency: "EUR", micros: 920_000, source: "ECB")
    settings.note = "HRB 12345"
    let issuer = try InvoiceIssuer(
      settings: settings, seller: Blake2b.hash([1]), customer: Customer(node: Blake2b.hash([2]), stated: business),
      currency: "USD", history: InvoiceHistory([]), otherSeries: [], today: month.lastDay)

    let lease = InvoiceItem.gpuTime(gpuClass: "h100", price: Price(micros: 2_000_000))
    let sales = [
      BillableItem(month: month, item: lease, gpuSeconds: 3600, micros: 2_000_000),
      BillableItem(month: month, item: .adjustment(id: Blake2b.hash([3]), description: "Setup"), micros: 500_000),
      BillableItem(month: month, item: .adjustment(id: Blake2b.hash([4]), description: "Outage"), micros: -250_000),
    ]
    let documents = try issuer.invoices(for: month, sales: sales, mode: .once)
    return Dictionary(uniqueKeysWithValues: zip(["invoice", "credit-note"], documents.map { $0.encoded() }))
  }
}
