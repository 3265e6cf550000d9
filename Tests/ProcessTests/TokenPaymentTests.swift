import NodeAPI
import NodeClient
import Testing

extension NodeProcessTests {
  @Suite(
    "Paying in tokens", .serialized, .timeLimit(.minutes(10)),
    .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
  struct TokenPaymentTests {
    /// A payee that takes a token, and a payer that is connected to it.
    private struct Parties {
      let chain: MockChain
      let payee: TestNode
      let payer: TestNode
      let payeeID: String
      let payerID: String

      init(in market: TestMarket, rate: String) async throws {
        chain = try await MockChain()
        payee = try market.node("payee")
        payer = try market.node("payer")
        payerID = try payer.id()
        payeeID = try payee.id()
        try configure(rate: rate)
        try await payee.start()
        try await payer.start(peers: [try await payee.address()])
      }

      /// The two have not traded, so the payer learns how to pay only as a known node.
      func configure(rate: String) throws {
        try payee.configure(chain.settings(rate: rate) + "\ncredit: {nodes: [\"\(payerID)\"]}\n")
      }

      func bill(_ amount: String) async throws -> BillDocument {
        try await eventually("there is a bill") {
          try await payer.document("pay", payeeID, amount, "by", "token") as BillDocument
        }
      }

      /// Reports a payment, and returns the id of its line.
      func report(_ payment: PaymentRequest) async throws -> String {
        try await payer.client.call(API.notePayment, payeeID, body: payment).id
      }

      /// Waits until the payee's line for a payment meets a condition.
      @discardableResult
      func line(_ id: String, _ what: String, _ holds: (AccountLineDocument) -> Bool) async throws
        -> AccountLineDocument
      {
        try await eventually(what) {
          try await payee.client.call(API.account, payerID).lines.first { $0.id == id && holds($0) }
        }
      }
    }

    @Test("a payment under way is confirmed after the payee has changed its rate and restarted twice")
    func changedRate() async throws {
      try await TestMarket.with { market in
        let parties = try await Parties(in: market, rate: "1.25 from our exchange, Monday")
        let bill = try await parties.bill("50")
        try #require(bill.sent == "40.000001 USDC")
        let id = try await parties.report(bill.payment)
        try await parties.line(id, "the payment waits") { $0.state == .claimed }
        for rate in ["1.25 from our exchange, Tuesday", "1.20 from our exchange, Wednesday"] {
          try await parties.payee.kill()
          try parties.configure(rate: rate)
          try await parties.payee.start()
        }
        try await parties.chain.send(units: 40_000_001)
        try await parties.line(id, "the payment is confirmed") { $0.state == .agreed }
      }
    }

    @Test("a transfer that was confirmed by hand under a rounded amount is not credited again")
    func creditedOnce() async throws {
      try await TestMarket.with { market in
        let parties = try await Parties(in: market, rate: "1")
        let bill = try await parties.bill("50")
        try await parties.chain.send(units: 50_000_001)
        let rounded: AccountLineDocument = try await parties.payer.document(
          "paid", parties.payeeID, "50", "reference", "my-wallet")
        try await eventually("the payee confirms") { try await parties.payee.command("confirm", rounded.id).isSuccess }

        let id = try await parties.report(bill.payment)
        let line = try await parties.line(id, "the program has looked at it") { $0.warnings?.count == 2 }
        #expect(line.state == .claimed)
        let shown = try await parties.payee.command("accounts", parties.payerID).output
        #expect(shown.contains("may already have used it"))
        #expect(shown.contains("You already confirmed my-wallet for about the same amount"))
      }
    }

    @Test("a rounded amount is left to the owner, and an overpayment is confirmed and pointed out")
    func otherAmounts() async throws {
      try await TestMarket.with { market in
        let parties = try await Parties(in: market, rate: "1")
        let id = try await parties.report(try await parties.bill("20").payment)
        try await parties.chain.send(units: 20_000_000)
        let rounded = try await parties.line(id, "the rounded transfer is reported") { $0.warnings != nil }
        #expect(rounded.state == .claimed)
        #expect(rounded.warnings?.first?.hasPrefix("20.00 arrived from 0x") == true)

        try await parties.chain.send(units: 25_000_001)
        let overpaid = try await parties.line(id, "the payment is confirmed") { $0.state == .agreed }
        #expect(overpaid.warnings?.first?.hasPrefix("5.00 more arrived") == true)
        #expect(parties.payee.log.contains("a payment needs your attention"))
      }
    }

    @Test("a stale rate is pointed out to the payer and to the owner")
    func staleRate() async throws {
      try await TestMarket.with { market in
        let parties = try await Parties(in: market, rate: "1.25 from ECB 2020-01-02")
        _ = try await parties.bill("50")
        #expect(
          try await parties.payer.command("pay", parties.payeeID, "50").output.contains("rate is from 2020-01-02"))
        #expect(try await parties.payee.command("accounts").output.contains("rate for USDC is from 2020-01-02"))
        #expect(parties.payee.log.contains("an exchange rate is out of date"))
      }
    }

    @Test("the settings refuse an address at which money would be lost, and say why")
    func mistypedAddress() async throws {
      let payee = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed"
      let contract = "0xfB6916095ca1df60bB79Ce92cE3Ea74c37c5d359"
      func token(_ address: String, _ contract: String) -> String {
        "token: {address: '\(address)', contract: '\(contract)', chain: 1, rate: 1}"
      }
      let correct = ["bitcoin: {address: bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4}", token(payee, contract)]
      let wrong = [
        "bitcoin: {address: bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t5}": "the address has an invalid checksum",
        "bitcoin: {address: 1BgGZ9tcN4rm9KBzDn7KprQz87SZ26SAMJ}": "the address has an invalid checksum",
        "bitcoin: {address: '\(payee)'}": "the address has an invalid checksum",
        token("\(payee.dropLast())c", contract): "the address has an invalid checksum",
        token(payee, "\(contract.dropLast())8"): "pay.token.contract cannot be",
        token(contract.lowercased(), contract): "the token's own contract",
        token("0x" + String(repeating: "0", count: 40), contract): "the zero address",
      ]
      try await TestMarket.with { market in
        let node = try market.node("node")
        for setting in correct {
          try node.configure("pay:\n  \(setting)\n")
          #expect(try await node.command("config").isSuccess, "\(setting)")
        }
        for (setting, reason) in wrong {
          try node.configure("pay:\n  \(setting)\n")
          let result = try await node.command("config")
          #expect(!result.isSuccess && result.error.contains(reason), "\(setting): \(result)")
        }
      }
    }
  }
}
