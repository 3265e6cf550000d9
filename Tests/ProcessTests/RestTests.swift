import Foundation
import NodeAPI
import NodeClient
import Testing

extension NodeProcessTests {
  @Suite("Resting", .serialized, .timeLimit(.minutes(5)))
  struct RestTests {
    /// A provider with an offer at 3 USD, and a renter that has seen it and rests.
    private func withRestingRenter(_ body: (_ provider: TestNode, _ renter: TestNode) async throws -> Void) async throws
    {
      try await TestMarket.with { market in
        let provider = try market.node("provider")
        let renter = try market.node("renter")
        try await provider.start()
        _ = try await provider.client.place(.offer(gpus: 2, priceMicros: 3_000_000))
        try await renter.start(peers: [try await provider.address()])
        try await agreement(of: [provider, renter])
        try await renter.setRest(after: "1s")
        try await renter.waitUntilResting()
        try await body(provider, renter)
      }
    }

    @Test("monitoring leaves a node at rest, and shows no outage")
    func monitoring() async throws {
      try await withRestingRenter { provider, renter in
        try await eventually("the provider has no peer") { try await provider.client.call(API.status).peers == 0 }
        let before = try await renter.client.call(API.status)
        #expect(before.state == .running && before.catchUp == nil && before.trouble == nil && before.unreached == nil)
        for path in ["/health", "/ready"] {
          let answer = try RawRequest.get(path, from: renter)
          #expect(answer.status == 200 && answer.body.contains(#""resting":true"#) && answer.body.contains(#""ok""#))
        }
        let metrics = try RawRequest.get("/metrics", from: renter).body.split(separator: "\n")
        #expect(metrics.contains("p2pnode_resting 1") && metrics.contains("p2pnode_ready 1"))
        #expect(try await renter.command("status").output.contains("resting since"))
        #expect(try await renter.command("peers").output.contains("because the node rests"))
        for command in ["leases", "orders", "trades", "accounts", "invoices", "jobs"] {
          #expect(try await renter.command(command).isSuccess)
        }
        #expect(try await renter.client.call(API.status).rest == before.rest)
      }
    }

    @Test("a request that needs the market wakes the node, and gets the present book and prices")
    func waking() async throws {
      try await withRestingRenter { provider, renter in
        _ = try await provider.client.place(.offer(gpus: 2, priceMicros: 1_000_000))
        let book = try await renter.command("book", "h100-sxm-80g")
        #expect(book.output.contains("1.00") && !book.output.contains("catching up"), "\(book)")
        #expect(try await renter.client.call(API.status).rest?.lacksPrices == true)

        try await renter.waitUntilResting()
        _ = try await provider.client.place(.offer(gpus: 2, priceMicros: 500_000))
        _ = try await renter.client.place(.bid(gpus: 2, priceMicros: 3_000_000))
        try await agreement(of: [provider, renter], trades: 1)
        #expect(try await renter.client.trades(.all).map(\.priceMicros) == [500_000])
        try await eventually("its lease keeps it awake") {
          try await renter.client.call(API.status).rest == RestDocument(.awake, awakeFor: .lease, lacksPrices: false)
        }
      }
    }

    @Test("a node that cannot reach the market after a rest shows no old book, even with consent")
    func offline() async throws {
      try await withRestingRenter { provider, renter in
        try await provider.kill()
        let quote = try await renter.command("quote", "1", "h100-sxm-80g", "for", "1h", "partial-market")
        #expect(!quote.isSuccess && quote.error.contains("no peers are connected"), "\(quote)")
        let book = try await renter.command("book", "h100-sxm-80g")
        #expect(!book.isSuccess && !book.output.contains("3.00"), "\(book)")
        #expect(try await renter.command("leases").isSuccess)
      }
    }

    @Test("a client that follows events wakes the node, and so does turning the setting off")
    func eventsAndSetting() async throws {
      try await withRestingRenter { _, renter in
        let listener = Task { try await renter.client.events([.leases], gpuClass: nil, after: nil) { _ in } }
        try await eventually("the client keeps it awake") {
          try await renter.client.call(API.status).rest == RestDocument(.awake, awakeFor: .client, lacksPrices: true)
        }
        listener.cancel()
        try await renter.waitUntilResting()
        try await renter.setRest(after: "off")
        try await eventually("it is awake") { try await renter.client.call(API.status).rest?.state == .awake }
      }
    }
  }
}

extension TestNode {
  fileprivate func setRest(after span: String) async throws {
    try configure("rest_after: \(span)")
    _ = try await client.call(API.reloadSettings)
  }

  func waitUntilResting() async throws {
    try await eventually("\(name) rests") { try await client.call(API.status).isResting }
  }
}
