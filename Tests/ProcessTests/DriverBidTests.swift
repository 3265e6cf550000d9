import NodeAPI
import NodeCrypto
import Testing

extension NodeProcessTests {
  @Suite("A bid that demands a driver", .timeLimit(.minutes(5)))
  struct DriverBidTests {
    @Test("it passes over a cheaper machine with an older driver, and is refused when nobody has the driver")
    func demanded() async throws {
      try await TestMarket.with { market in
        let old = try market.node("old")
        let recent = try market.node("recent")
        let renter = try market.node("renter")
        try await renter.start()
        for provider in [old, recent] { try await provider.start(peers: [try await renter.address()]) }
        let _: OrderDocument = try await old.document("offer", "1 h100-sxm-80g at 1.50 for 4h driver 550.54")
        let offer: OrderDocument = try await recent.document("offer", "1 h100-sxm-80g at 2 for 4h driver 570.86")
        try await agreement(of: [old, recent, renter])

        let words = "1 h100-sxm-80g at 2 for 1h driver"
        #expect(try await renter.command("bid", "\(words) 580").error.contains("the best on offer is driver 570.86"))
        #expect(try await !renter.command("bid", "\(words) 570 not-providers \(offer.owner)").isSuccess)
        let quote: QuoteDocument = try await renter.document("quote", "\(words) 570")
        #expect(quote.cheapest.pieces.map(\.provider) == [offer.owner])
        let bid: OrderDocument = try await renter.document("bid", "\(words) 570")
        #expect(bid.requirements?.providers == [offer.owner.hex])
        try await agreement(of: [old, recent, renter], trades: 1)
        #expect(try await renter.client.trades(.mine).map(\.offer) == [offer.id])
      }
    }
  }
}
