import Invoicing
import Market
import NodeCrypto
import Testing

@Suite("Tax and required details")
struct TaxTests {
  private var seller = TestSeller()

  init() { seller.sell(seconds: 3600, at: 1_190_000) }

  /// The error that issuing fails with after a change to the seller.
  private func failure(after change: (inout TestSeller) -> Void) throws -> String {
    var changed = seller
    change(&changed)
    return try #require(throws: InvoicingError.self) { try changed.issue() }.description
  }

  @Test(
    "the treatment follows from where the customer is, and the customer owes the market price either way",
    arguments: [
      ("DE", "DE811907980", TaxTreatment.standard(basisPoints: 1900)),
      ("DE", "", .standard(basisPoints: 1900)),
      ("FR", "fr 40 303265045", .reverseCharge),
      ("GR", "EL094259216", .reverseCharge),
      ("CH", "CHE-116.281.710", .outsideScope),
      ("US", "", .outsideScope),
    ])
  mutating func defaults(country: String, taxID: String, expected: TaxTreatment) throws {
    seller.customer = TestSeller.customer(in: country, taxID: taxID)
    let invoice = try seller.issueOne()
    #expect(invoice.tax == expected)
    #expect(invoice.total.count == 119)
    #expect((invoice.exchangeRate != nil) == (country == "DE"))
    #expect(invoice.html().contains("Reverse charge") == (expected == .reverseCharge))
  }

  @Test("the seller's settings complete and override what a customer states")
  mutating func overrides() throws {
    seller.customer = Customer(node: seller.customer.node, stated: BusinessDetails(name: "anon", address: "Rue 3"))
    let details = BusinessDetails(name: "Marie Curie", country: Country("FR"))
    seller.settings.customers[seller.customer.node] = .init(details: details, tax: .standard(basisPoints: 2000))
    let invoice = try seller.issueOne()
    #expect([invoice.customer.name, invoice.customer.address] == ["Marie Curie", "Rue 3"])
    #expect(invoice.tax == .standard(basisPoints: 2000))
  }

  @Test("a market in the national currency needs no exchange rate")
  mutating func nationalCurrency() throws {
    seller.currency = "EUR"
    seller.settings.exchangeRates = [:]
    #expect(try seller.issueOne().exchangeRate == nil)
  }

  @Test("a missing fact about the seller is an error that names its setting")
  func missingSettings() throws {
    #expect(try failure { $0.settings.seller.name = nil }.hasPrefix("invoice.name"))
    #expect(try failure { $0.settings.seller.address = nil }.hasPrefix("invoice.address"))
    #expect(try failure { $0.settings.seller.country = nil }.hasPrefix("invoice.country"))
    #expect(try failure { $0.settings.seller.taxID = nil }.hasPrefix("invoice.tax_id"))
    #expect(try failure { $0.settings.taxBasisPoints = 0 }.contains("invoice.tax_exemption"))
    #expect(try failure { $0.settings.exchangeRates[TestSeller.november] = nil }.contains("invoice.exchange_rates"))
    #expect(try failure { $0.settings.seller.country = Country("PL") }.contains("VAT number"))
  }

  @Test("a rate into another currency than the national one is not used")
  func wrongCurrency() throws {
    let rate = ExchangeRate(currency: "CHF", micros: 880_000, source: "SNB")
    #expect(try failure { $0.settings.exchangeRates[TestSeller.november] = rate }.contains("shown in EUR"))
  }

  @Test("an unclear fact about the customer is an error, never a guess")
  func unclearCustomer() throws {
    let node = seller.customer.node
    let withoutCountry = Customer(node: node, stated: BusinessDetails(name: "A", address: "B"))
    let blankName = Customer(node: node, stated: BusinessDetails(name: " ", address: "B", country: Country("DE")))
    let germanNumberInFrance = TestSeller.customer(in: "FR", taxID: "DE811907980")
    #expect(try failure { $0.customer = withoutCountry }.contains("set country for node \(node.hex)"))
    #expect(try failure { $0.customer = blankName }.contains("set name for node"))
    #expect(try failure { $0.customer = TestSeller.customer(in: "FR") }.contains("set tax for node"))
    #expect(try failure { $0.customer = germanNumberInFrance }.contains("set tax for node"))

    let reverseChargeWithoutNumber = try failure { seller in
      seller.customer = TestSeller.customer(in: "FR")
      seller.settings.customers[node] = .init(tax: .reverseCharge)
    }
    #expect(reverseChargeWithoutNumber.contains("set tax_id for node"))
  }
}
