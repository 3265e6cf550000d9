import Market
import NodeAPI
import Testing

private let earlierFormats: [GenesisFormat] = [.v1, .v2]

extension NodeProcessTests {
  @Suite("Trading in the first two formats", .serialized, .timeLimit(.minutes(5)))
  struct EarlierFormatTests {
    @Test("a provider ticks, goes stale when it dies, and trades again after a restart", arguments: earlierFormats)
    func trading(format: GenesisFormat) async throws {
      try await TestMarket.with(format: format) { market in
        let provider = try market.node("provider")
        let renter = try market.node("renter")
        try await renter.start()
        try await provider.start(peers: [try await renter.address()])
        let offer = try await provider.client.place(.offer(gpus: 8, priceMicros: 1_000_000))
        try await eventually("the provider ticks") { try await provider.client.call(API.status).ownSequence > 2 }
        _ = try await renter.client.place(.bid(gpus: 2, priceMicros: 1_000_000))
        try await agreement(of: [provider, renter], trades: 1)

        try await provider.kill()
        try await eventually("its offer is stale") { try await renter.client.call(API.order, offer.id).stale }
        _ = try await renter.client.place(.bid(gpus: 2, priceMicros: 1_000_000))
        try await provider.start(peers: [try await renter.address()])
        try await agreement(of: [provider, renter], trades: 2)
        #expect(try await checkReceipts(of: [provider, renter]).count == 2)
      }
    }
  }
}

extension ContainerTests {
  @Suite("Renting in the first two formats", .timeLimit(.minutes(10)))
  struct EarlierFormatRentalTests {
    @Test("rent ends in a shell", arguments: earlierFormats)
    func renting(format: GenesisFormat) async throws {
      try await RentalScene.with(format: format) { rental in
        let lease = try await rental.rent("H100", "--for", "10m")
        #expect(try await rental.shell(lease, "echo $((6 * 7))") == "42\n")
      }
    }
  }
}
