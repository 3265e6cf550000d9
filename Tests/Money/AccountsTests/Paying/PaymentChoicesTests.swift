import Accounts
import Payments
import Testing

@testable import LeaseFixtures

@Suite("The names of payment methods")
struct PaymentChoicesTests {
  private static let iban: String = "DE89370400440532013000"
  private static let rate: Rate? = Rate(micros: 1_080_000, source: "ECB")

  private static func account(_ kind: PaymentMethod.Kind, _ address: String, in currency: String, rate: Rate? = nil)
    -> PaymentMethod
  {
    var method = PaymentMethod(kind, address: address, currency: currency, rate: rate)
    method.holder = "Example GmbH"
    return method
  }

  private static let euros: PaymentMethod = account(.bank, iban, in: "EUR")
  private static let pricedEuros: PaymentMethod = account(.bank, iban, in: "EUR", rate: rate)
  private static let dollars: PaymentMethod = account(.other, "IBAN de89 3704 0044 0532 0130 00", in: "USD")
  private static let pounds: PaymentMethod = account(.other, "sort code 12-34-56, account 7", in: "GBP", rate: rate)
  private static let cash: PaymentMethod = PaymentMethod(.other, address: "cash", currency: "USD")

  @Test(
    "one account is one method, called bank, and only a second account or cash is called other",
    arguments: [
      ([euros, dollars], ["bank"]), ([pricedEuros, dollars], ["bank"]), ([dollars], ["bank"]), ([pounds], ["bank"]),
      ([pricedEuros, pounds], ["bank", "other"]), ([pricedEuros, cash], ["bank", "other"]),
    ])
  func names(methods: [PaymentMethod], expected: [String]) {
    #expect(PaymentChoices(methods, currency: "USD").names == expected)
  }

  @Test(
    "the name and rate on a bill lead back to its method, and `other` still means what it did",
    arguments: [[], [euros], [pricedEuros]], [dollars, pounds, cash])
  func roundTrip(euroAccounts: [PaymentMethod], second: PaymentMethod) {
    let choices = PaymentChoices(euroAccounts + [second], currency: "USD")
    #expect(choices.method(named: choices.name(of: second), hasRate: second.rate != nil) == second)
    #expect(choices.method(named: "other", hasRate: false) == second)
  }

  @Test("a payer stays with an account when its owner sets a rate for euros")
  func sameAccount() {
    let choices = PaymentChoices([.exampleToken(), Self.pricedEuros, Self.dollars], currency: "USD")
    #expect(choices.preferredMethod(lastUsed: Self.dollars) == Self.pricedEuros)
  }
}
