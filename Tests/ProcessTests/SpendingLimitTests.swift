import NodeAPI
import NodeClient
import NodeCrypto
import Testing

extension NodeProcessTests {
  @Suite("The monthly limit", .timeLimit(.minutes(5)))
  struct SpendingLimitTests {
    /// Ten minutes for 1.00.
    private static let bid = OrderRequest.bid(gpus: 1, priceMicros: 6_000_000)

    @Test("open bids and purchases count, whether bids come at once, are amended, or follow a restart")
    func limit() async throws {
      try await TestMarket.with { market in
        let provider = try market.node("provider")
        let renter = try market.node("renter")
        try renter.configure("max_spend_per_month: 2.5\n")
        try await provider.start()
        try await renter.start(peers: [try await provider.address()])
        let first = try await renter.client.place(Self.bid)
        let attempts = (0..<4).map { _ in Task { try await renter.client.place(Self.bid) } }
        var placedCount = 1
        for attempt in attempts where (try? await attempt.value) != nil { placedCount += 1 }
        #expect(placedCount <= 2)
        if placedCount == 1 { _ = try await renter.client.place(Self.bid) }
        #expect(try await renter.command("amend", first.id.hex, "at", "12").error.contains("max_spend_per_month"))

        _ = try await provider.client.place(.offer(gpus: 2, priceMicros: 6_000_000))
        try await eventually("both bids have bought") { try await renter.client.leases().count == 2 }
        _ = try await renter.stop()
        try await renter.start(peers: [try await provider.address()])
        #expect(try await renter.client.call(API.status).ledger?.monthSpentMicros == 2_000_000)
        await #expect(throws: (any Error).self) { try await renter.client.place(Self.bid) }
      }
    }
  }
}
