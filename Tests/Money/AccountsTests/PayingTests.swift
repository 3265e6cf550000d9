import Leases
import Market
import Records
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

@Suite("Ways to pay")
struct PayingTests {
  private let address = "0x" + String(repeating: "a", count: 40)
  private let contract = "0x" + String(repeating: "c", count: 40)

  private var token: PaymentMethod {
    var way = PaymentMethod(.token, address: address, currency: "DAI", rate: Rate(micros: 1_000_000, source: "par"))
    (way.contract, way.chain, way.decimals) = (contract, 8453, 18)
    return way
  }

  private func payment(by way: PaymentMethod, account: Int64 = 1, reference: String = "R-1") -> Payment {
    var payment = Books().payment(12_345_678)
    payment.reference = reference
    payment.send(by: way, account: account)
    return payment
  }

  @Test("links and codes have the amount, rounded up to what the way can carry")
  func links() {
    let coin = payment(
      by: PaymentMethod(
        .bitcoin, address: "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4", currency: "BTC",
        rate: Rate(micros: 100_000_000_000, source: "test")))
    #expect(
      coin.link == "bitcoin:bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4?amount=0.00012346&message=R-1"
        && coin.micros == 12_346_000)
    #expect(
      payment(by: token, account: 42).link
        == "ethereum:\(contract)@8453/transfer?address=\(address)&uint256=12350042000000000000")
    var bank = PaymentMethod(
      .bank, address: "DE89370400440532013000", currency: "EUR", rate: Rate(micros: 1_100_000, source: "ECB"))
    bank.holder = "Ä & B"
    #expect(payment(by: bank).codeText == "BCD\n002\n1\nSCT\n\nÄ & B\nDE89370400440532013000\nEUR11.23\n\n\nR-1")
    #expect(
      payment(by: bank).link
        == "payto://iban/DE89370400440532013000?amount=EUR:11.23&message=R-1&receiver-name=%C3%84%20%26%20B")
  }

  @Test("an address has no typing error that can be found, and nothing that changes a link")
  func addresses() {
    #expect(
      PaymentMethod.isAddress("DE89370400440532013000", of: .bank)
        && !PaymentMethod.isAddress("DE89370400440532013001", of: .bank))
    #expect(!PaymentMethod.isAddress("bc1qw508d6qejxtdg4y5r3zarvary0?amount=9", of: .bitcoin))
    #expect(
      PaymentMethod.isAddress("a@b.example", of: .lightning)
        && !PaymentMethod.isAddress("a@b.example/?", of: .lightning))
    #expect(!PaymentMethod.isAddress("cash\u{1B}[2J", of: .other))
  }

  @Test("a payment is worth what was sent")
  func worth() {
    var payment = payment(by: token)
    payment.micros += 1
    #expect(throws: DocumentError.self) { try payment.check() }
  }

  @Test("a message with any byte changed is refused or says something else, and never counts")
  func damaged() throws {
    var (books, policy) = (Books(), MoneyPolicy())
    policy.methods = [token]
    books.post(.policy(policy), to: 0)
    try books.note(payment(by: token))
    try books.answer(payment(by: token))
    let bytes = AccountMessage(entries: books.sides[1].payments.map(AccountEntry.payment)).encoded()
    for index in bytes.indices {
      var (changed, fresh) = (bytes, Books())
      changed[index] ^= 1 << (index % 8)
      fresh.post(.received(.account(changed), from: renter.nodeID), to: 0)
      fresh.settle()
      #expect(fresh.sides[0].payments.isEmpty, "byte \(index)")
    }
  }
}
