import NodeAPI
import Testing

extension NodeProcessTests {
  @Suite("Heartbeats", .serialized, .timeLimit(.minutes(5)))
  struct HeartbeatTests {
    @Test("a provider that has died is not rented from, and then leaves the book")
    func deadProvider() async throws {
      try await TestMarket.with { market in
        let nodes = try ["renter", "cheap", "expensive"].map { try market.node($0) }
        let (renter, cheap, expensive) = (nodes[0], nodes[1], nodes[2])
        try await renter.start()
        for (provider, price) in [(cheap, Int64(1_000_000)), (expensive, 2_000_000)] {
          try await provider.start(peers: [try await renter.address()])
          _ = try await provider.client.place(.offer(gpus: 2, priceMicros: price))
        }
        try await agreement(of: nodes)
        var request = PurchaseRequest(
          machines: [MachineRequest(gpuClasses: ["h100-sxm-80g"], gpus: 1)], durationMs: 60_000)
        request.byHand = true
        func plannedPrices() async throws -> [Int64] {
          try await renter.client.call(API.planPurchase, body: request).plans.map(\.terms.priceMicros)
        }
        #expect(try await plannedPrices() == [1_000_000, 2_000_000])

        try await cheap.kill()
        try await eventually("the connection is gone") { try await renter.client.call(API.status).peers == 1 }
        #expect(try await plannedPrices() == [2_000_000])
        try await eventually("only the living provider is listed") {
          let book = try await renter.client.call(API.classBook, query: ["gpu_class": "h100-sxm-80g"])
          return book.offers.map(\.priceMicros) == [2_000_000]
        }
        #expect(try await expensive.client.call(API.status).ownSequence == 1)
      }
    }
  }
}
