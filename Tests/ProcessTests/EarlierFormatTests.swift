import Market
import NodeAPI
import Testing

extension NodeProcessTests {
  @Suite("Markets whose files have an earlier format", .serialized, .timeLimit(.minutes(5)))
  struct EarlierFormatTests {
    @Test("they trade interruptible hours, and hide a provider that stops", arguments: [GenesisFormat.v1, .v2])
    func trading(format: GenesisFormat) async throws {
      try await TestMarket.with(format: format) { market in
        let provider = try market.node("provider")
        let renter = try market.node("renter")
        try await renter.start()
        try await provider.start(peers: [try await renter.address()])
        let offer = try await provider.client.place(.offer(gpus: 8, priceMicros: 1_000_000))
        _ = try await renter.client.place(.bid(gpus: 2, priceMicros: 1_000_000))
        try await agreement(of: [provider, renter], trades: 1)
        #expect(try await checkReceipts(of: [provider, renter]).count == 1)

        let bid = try await renter.command("bid", "1", "h100-sxm-80g", "at", "0.50", "for", "1h", "interruptible")
        #expect(bid.isSuccess, "\(bid)")
        try await agreement(of: [provider, renter], trades: 1)
        #expect(try await provider.stop() == .status(0))
        try await eventually("its offer is stale") { try await renter.client.call(API.order, offer.id).stale }
      }
    }
  }
}

extension ContainerTests {
  @Suite("Renting in a market whose file has an earlier format", .timeLimit(.minutes(10)))
  struct EarlierFormatRentalTests {
    @Test("rent ends in a shell")
    func renting() async throws {
      try await RentalScene.with(format: .v2) { rental in
        let lease = try await rental.rent("H100", "--for", "10m")
        #expect(try await rental.shell(lease, "echo $((6 * 7))") == "42\n")
      }
    }
  }
}
