import NodeAPI
import NodeConsole
import Testing

@testable import APIFixtures

@Suite("What an account waits for")
struct AccountTextTests {
  private func account(sold: Int64 = 0, received: Int64 = 0) -> AccountDocument {
    func balance(sold: Int64, received: Int64) -> BalanceDocument {
      BalanceDocument(
        soldMicros: sold, boughtMicros: 0, receivedMicros: received, paidMicros: 0, correctedMicros: 0,
        netMicros: sold - received)
    }
    return AccountDocument(
      node: String(repeating: "a", count: 64), currency: "USD", agreed: balance(sold: sold, received: received),
      claimed: balance(sold: 0, received: 0), limitMicros: 0, sells: false, buys: true, leasesKept: 0, leasesBroken: 0,
      leasesAccused: 0)
  }

  @Test("a renter without credit is mentioned only while it owes something")
  func prepayingRenter() {
    #expect(text().tasks(account(sold: 500, received: 500)).isEmpty)
    #expect(text().tasks(account(sold: 500, received: 400)).joined().contains("has no credit left"))
  }

  @Test("a renter is not told to pay while its wallet is paying")
  func paymentUnderWay() {
    var account = account()
    account.buys = false
    #expect(text().tasks(account).joined().hasSuffix("To pay: pay aaaaaaaaaa"))
    account.sendingMicros = 300_000
    #expect(text().tasks(account).joined().hasSuffix("payment of 0.30 USD is under way, so do not pay again."))
  }
}
