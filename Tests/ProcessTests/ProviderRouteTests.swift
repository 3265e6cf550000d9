import Foundation
import NodeAPI
import NodeClient
import Testing

extension NodeProcessTests {
  @Suite("Suggested prices and payment methods over the API", .timeLimit(.minutes(5)))
  struct ProviderRouteTests {
    private static let bank = PaymentMethodsDocument.Bank(
      iban: "DE89370400440532013000", holder: "Example GmbH", rate: "1.08 from ECB")

    private func configuration(of node: TestNode) throws -> String {
      try String(contentsOfFile: node.file("config.yaml"), encoding: .utf8)
    }

    private func h100Prices(at node: TestNode) async throws -> [SuggestedPriceDocument] {
      try await node.client.call(API.suggestedPrices).prices.filter { $0.gpuClass == "h100-sxm-80g" }
    }

    @Test("the first provider gets the reference price, and the second what the first asks")
    func prices() async throws {
      try await TestMarket.with { market in
        let first = try market.node("first")
        let second = try market.node("second")
        try await first.start()
        try await second.start(peers: [try await first.address()])
        let reference = SuggestedPriceDocument(
          gpuClass: "h100-sxm-80g", priceMicros: 1_870_000, basis: .reference, referenceMicros: 1_870_000)
        #expect(try await h100Prices(at: second) == [reference])

        _ = try await first.client.place(.offer(gpus: 1, priceMicros: 2_345_678))
        try await agreement(of: [first, second])
        let asked = SuggestedPriceDocument(
          gpuClass: "h100-sxm-80g", priceMicros: 2_350_000, basis: .offers, referenceMicros: 1_870_000)
        #expect(try await h100Prices(at: second) == [asked])
        #expect(try await h100Prices(at: first) == [reference], "its own offer does not count")
      }
    }

    @Test("new payment methods reach other nodes at once, survive a restart, and leave the other settings alone")
    func paymentMethods() async throws {
      try await TestMarket.with { market in
        let provider = try market.node("provider")
        let renter = try market.node("renter")
        let head = "# Strangers pay first.\ncredit:\n  stranger: 0\npay:\n  confirm: exit 0\n  rate_grace: 1d\n"
        let tail = "\n# For the accountant.\nresale: {fee: 7%}\n"
        try provider.configure(head + "  other: cash\n" + tail)
        try await provider.start()
        try await renter.start(peers: [try await provider.address()])
        _ = try await provider.client.place(.offer(gpus: 1, priceMicros: 1_000_000))
        #expect(try await provider.client.call(API.paymentMethods) == PaymentMethodsDocument(other: "cash"))

        let wanted = PaymentMethodsDocument(bank: Self.bank, bitcoin: .init(lightning: "gpus@wallet.example"))
        #expect(try await provider.client.call(API.setPaymentMethods, body: wanted) == wanted)
        let text = try configuration(of: provider)
        #expect(text.hasPrefix(head) && text.hasSuffix(tail) && !text.contains("cash"), "\(text)")
        try await eventually("the renter sees the new methods") {
          try await renter.client.call(API.profile, provider.id()).terms?.payments.sorted() == ["bank", "lightning"]
        }

        _ = try await provider.stop()
        try await provider.start()
        #expect(try await provider.client.call(API.paymentMethods) == wanted)
      }
    }

    @Test("a request that is refused changes neither the file nor the methods in effect")
    func refusals() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        let original = "pay: {other: cheque}\n"
        try node.configure(original)
        let environment = TestNode.environment.merging(["P2PNODE_PAY_OTHER": "cash"]) { $1 }
        try node.launch(options: ["--http", "127.0.0.1:0"], environment: environment)
        let listener = try await HTTPListener(of: node)
        func put(_ body: String, as credentials: [String]) async throws -> RawAnswer {
          let headers = credentials + ["Content-Type: application/json"]
          return try await listener.ask("PUT", "/v1/payment-methods", headers, body: body)
        }

        let wrong = try await put(#"{"bank": {"iban": "DE88370400440532013000", "holder": "A"}}"#, as: listener.bearer)
        #expect(wrong.status == 400 && wrong.body.contains("pay.bank.iban"), "\(wrong)")
        #expect(try await put(#"{"other": "cash", "confirm": "true"}"#, as: listener.bearer).status == 400)
        let overridden = try await put(#"{"other": "gold"}"#, as: listener.bearer)
        #expect(overridden.status == 409 && overridden.body.contains("P2PNODE_PAY_OTHER"), "\(overridden)")

        let secret = try #require(
          try await node.client.call(API.createToken, body: TokenRequest(spendMicros: 1)).secret)
        let scoped = ["Authorization: Bearer \(secret)"]
        #expect(try await put(#"{"other": "cash"}"#, as: scoped).status == 403)
        #expect(try await listener.ask("GET", "/v1/payment-methods", scoped).status == 403)
        #expect(try await put(#"{"other": "cash"}"#, as: []).status == 401)

        #expect(try configuration(of: node) == original)
        let methods = try await node.client.call(API.paymentMethods)
        #expect(methods.other == "cash" && methods.overriddenBy == ["P2PNODE_PAY_OTHER"])
      }
    }
  }
}
