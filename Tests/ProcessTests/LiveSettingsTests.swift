import Foundation
import NodeAPI
import NodeClient
import Testing

extension NodeProcessTests {
  @Suite("Changing the settings of a running node", .timeLimit(.minutes(5)))
  struct LiveSettingsTests {
    @Test("reload applies the file, names what needs a restart, and refuses an error")
    func reload() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        try node.configure("pay: {other: cash}\nnew_key_allowance: 1gib\n")
        let applied = try await node.command("reload")
        #expect(applied.isSuccess && applied.output.hasSuffix("to apply: new_key_allowance\n"), "\(applied)")

        try node.configure("pay: {other: gold}\ncredit:\u{A0}{stranger: 5}\n")
        let refused = try await node.command("reload")
        #expect(!refused.isSuccess && refused.error.contains("Line 2 has a non-breaking space"), "\(refused)")
        #expect(try await node.client.call(API.paymentMethods).other == "cash")
      }
    }

    @Test("invoice details are changed one by one, and a refused change leaves the file alone")
    func invoiceDetails() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try node.configure("invoice: {address: Hamburg, tax_id: DE136695976, due_days: 30}\n")
        let environment = TestNode.environment.merging(["P2PNODE_INVOICE_TAX_PERCENT": "19"]) { $1 }
        try node.launch(options: ["--http", "127.0.0.1:0"], environment: environment)
        let listener = try await HTTPListener(of: node)
        func put(_ body: String) async throws -> RawAnswer {
          let headers = listener.bearer + ["Content-Type: application/json"]
          return try await listener.ask("PUT", "/v1/invoice-settings", headers, body: body)
        }
        func file() throws -> String { try String(contentsOfFile: node.file("config.yaml"), encoding: .utf8) }

        let saved = try await put(#"{"name": "A: B", "tax_id": "", "exchange_rates": ["2026-12 0.92 EUR from ECB"]}"#)
        try #require(saved.status == 200, "\(saved)")
        let details = try await node.client.call(API.invoiceSettings)
        #expect(details.name == "A: B" && details.address == "Hamburg" && details.taxId == nil)
        #expect(details.exchangeRates == ["2026-12 0.92 EUR from ECB"])

        let before = try file()
        #expect(before.contains("due_days"))
        #expect(try await put(#"{"name": "C", "country": "Germany"}"#).status == 400)
        #expect(try await put(#"{"name": "C", "tax_percent": "7"}"#).status == 409)
        #expect(try file() == before)
      }
    }
  }
}
