import NodeAPI
import NodeClient
import NodeCrypto
import Testing

extension NodeProcessTests {
  @Suite("Many orders", .timeLimit(.minutes(5)))
  struct LongListTests {
    @Test("they come whole, in pages and by state, and a program can ask for nothing but a new one's id")
    func orders() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start(options: ["--http", "127.0.0.1:0"])
        let listener = try await HTTPListener(of: node)
        let headers = listener.bearer + ["Content-Type: application/json", "Prefer: wait=5, return=minimal"]
        let body = try NodeJSON.text(OrderRequest.offer(gpus: 1, priceMicros: 2_000_000))
        let answer = try await listener.ask("POST", "/v1/orders", headers, body: body)
        #expect(answer.status == 201 && answer.body.isEmpty && answer.headers["preference-applied"] == "return=minimal")
        var ids = [String(try #require(answer.headers["location"]).trimmingPrefix("/v1/orders/"))]
        for _ in 1..<150 { ids.append(try await node.client.place(.offer(gpus: 1, priceMicros: 2_000_000)).id.hex) }
        _ = try await node.client.call(API.cancelOrder, String(ids[148].prefix(10)))

        func listed(_ query: APIRequest.Query) async throws -> [String] {
          try await node.client.call(API.orders, query: query).map(\.id.hex)
        }
        #expect(try await listed([:]) == ids)
        #expect(try await listed(["limit": 2, "state": "open"]) == [ids[147], ids[149]])
        #expect(try await listed(["state": "closed"]) == [ids[148]])
        #expect(try await listed(["limit": 2, "before": ids[2]]) == [ids[0], ids[1]])
      }
    }
  }
}
