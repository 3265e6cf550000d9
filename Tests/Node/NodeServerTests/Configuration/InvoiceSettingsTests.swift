import Invoicing
import Market
import NodeCrypto
import Testing

@testable import NodeServer

@Suite("The invoice settings")
struct InvoiceSettingsTests {
  /// Only digits, so that YAML could take it for a number.
  private static let node = String(repeating: "12", count: 32)

  private func settings(_ file: String) throws(ConfigurationError) -> InvoiceSettings {
    try InvoiceSettings(
      ConfigurationLayers(
        flags: [:], environment: [:], path: "config.yaml", draft: file, classes: [], sections: [MoneySettings.self]))
  }

  @Test("every setting is read, including Norway's code and the entries for customers")
  func complete() throws {
    let read = try settings(
      """
      invoice:
        name: Fjord AS
        country: NO
        tax_percent: 25.5
        tax_exemption: Small business
        due_days: 30
        note: "Org. no. 123: registered"
        exchange_rates: [2026-12 10.25 NOK from Norges Bank]
        customers:
          - node: \(Self.node)
            name: "Müller, Söhne & {Co}"
            country: no
            tax: exempt
      """)
    #expect(read.seller == BusinessDetails(name: "Fjord AS", country: Country("NO")))
    #expect(read.taxBasisPoints == 2550 && read.dueDays == 30 && read.note == "Org. no. 123: registered")
    let rate = ExchangeRate(currency: "NOK", micros: 10_250_000, source: "Norges Bank")
    #expect(read.exchangeRates == [try #require(Month("2026-12")): rate])
    let details = BusinessDetails(name: "Müller, Söhne & {Co}", country: Country("NO"))
    let override = InvoiceSettings.CustomerOverride(details: details, tax: .exempt(reason: "Small business"))
    #expect(read.customers == [try #require(NodeID(hex: Self.node)): override])
  }

  @Test(
    "a bad value is an error that names the setting",
    arguments: [
      ("country: Germany", "invoice.country"),
      ("due_days: -1", "invoice.due_days"),
      ("exchange_rates: [0.92 from ECB]", "invoice.exchange_rates"),
      ("exchange_rates: [2026-12 1 EUR from A, 2026-12 2 EUR from B]", "invoice.exchange_rates lists 2026-12 twice"),
      ("customers: [somebody]", "entry 1 of invoice.customers"),
      ("customers: [{name: A}]", "node in entry 1"),
      ("customers: [{node: \(node)}, {node: \(node)}]", "node in entry 2"),
      ("customers: [{node: \(node), vat: 20}]", "a key in entry 1"),
      ("customers: [{node: \(node), tax: 0}]", "tax in entry 1"),
      ("customers: [{node: \(node), tax: exempt}]", "invoice.tax_exemption"),
    ])
  func refusals(line: String, expected: String) {
    let error = #expect(throws: ConfigurationError.self) { try settings("invoice: {\(line)}") }
    #expect(error?.description.contains(expected) == true)
  }
}
