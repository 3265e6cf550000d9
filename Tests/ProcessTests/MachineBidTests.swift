import Gossip
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Profiles
import Testing

@testable import NodeServer

extension NodeProcessTests {
  @Suite("Buying by a provider's profile", .timeLimit(.minutes(5)))
  struct MachineBidTests {
    private static let gpuClass = "h100-sxm-80g"

    /// A provider in this process, so that the test decides what its profile states.
    private func provider(
      in market: TestMarket, peer: PeerAddress, priceMicros: Int64, gigabytes: UInt32, largest: UInt32
    ) async throws -> EarlyPeerTests.Node {
      let node = try await EarlyPeerTests.Node(market.genesis, knows: [peer])
      var machine = MachineProfile(gpuClass: Self.gpuClass)
      machine.memoryMiBPerGPU = gigabytes << 10
      machine.diskMiBPerGPU = 100 << 10
      machine.largestMachineGPUs = largest
      machine.measured = [.memory]
      await node.begin()
      node.runtime.updateProfile { [machine] in $0.machines = [machine] }
      try await eventually("the provider runs") { await node.runtime.read { core, _ in core.state == .running } }
      var request = OrderRequest(side: .offer, gpuClasses: [Self.gpuClass], gpus: 8, priceMicros: priceMicros)
      request.durationMs = 4 * 3_600_000
      let offer = try OrderResolver(genesis: market.genesis, now: NodeClock().now).resolve(request)
      _ = try await node.runtime.submit(.place(offer, isApart: false)).get()
      return node
    }

    @Test("a plan has the terms of a provider whose first offer has overtaken them")
    func lateTerms() async throws {
      try await TestMarket.with { market in
        let (provider, renter) = (try market.node("provider"), try market.node("renter"))
        try provider.configure("profile: {name: Attic}\n")
        try await renter.start()
        let id = try await provider.start(peers: [try await renter.address()]).node
        // A bid publishes the name alone. The profile with the terms then has to wait for its turn.
        _ = try await provider.client.place(.bid(gpus: 1, priceMicros: 500_000))
        try await eventually("the renter has the name") { try await renter.client.call(API.profile, id).name != nil }
        _ = try await provider.client.place(.offer(gpus: 2, priceMicros: 1_000_000))

        var request = PurchaseRequest(
          machines: [MachineRequest(gpuClasses: [Self.gpuClass], gpus: 1)], durationMs: 60_000)
        request.byHand = true
        let plan = try await eventually("there is a plan") { [request] in
          try await renter.client.call(API.planPurchase, body: request).plans.first
        }
        #expect(plan.quote.terms != nil)
      }
    }

    @Test("the book shows the machines, and a bid gets one that is large enough, also after an amend and a restart")
    func chosen() async throws {
      try await TestMarket.with { market in
        let renter = try market.node("renter")
        try await renter.start()
        let address = try #require(PeerAddress(try await renter.address()))
        let small = try await provider(in: market, peer: address, priceMicros: 1_000_000, gigabytes: 16, largest: 2)
        let large = try await provider(in: market, peer: address, priceMicros: 2_000_000, gigabytes: 128, largest: 8)
        try await eventually("the renter knows both machines") {
          try await renter.client.call(API.classBook, query: ["gpu_class": Self.gpuClass, "limit": 2]).offers
            .compactMap(\.machine).count == 2
        }
        let owners = try await renter.client.call(API.classBook, query: ["gpu_class": Self.gpuClass, "limit": 2]).offers
          .map(\.owner)
        #expect(try await renter.command("book", Self.gpuClass).output.contains("137 GB  107 GB*"))
        let profile: ProfileDocument = try await renter.document("profile", owners[0].short(12))
        #expect(profile.machines.map(\.machine.memoryMib) == [16 << 10])

        let quote: QuoteDocument = try await renter.document("quote", "2 \(Self.gpuClass) for 1h ram at least 200g")
        #expect(quote.cheapest.pieces.map(\.machine?.memoryMib) == [256 << 10])
        let wide: QuoteDocument = try await renter.document("quote", "4 \(Self.gpuClass) for 1h")
        #expect(wide.cheapest.pieces.map(\.provider) == [owners[1]], "the cheaper one has no machine with 4 GPUs")
        let refused = try await renter.command("bid", "1 \(Self.gpuClass) at 2 for 1h disk at least 256g")
        #expect(refused.error.contains("the best on offer is 107 GB disk"))

        let waiting: OrderDocument = try await renter.document("bid", "1 \(Self.gpuClass) at 0.90 for 1h")
        let amended: OrderDocument = try await renter.document("amend", "\(waiting.id) ram at least 64g")
        #expect(amended.requirements?.providers == [owners[1].hex] && amended.requirements?.minimumMemoryMib == 61_036)
        _ = try await renter.stop()
        try await renter.start(peers: [small.address.description, large.address.description])
        let _: OrderDocument = try await renter.document("amend", "\(waiting.id) at 2")
        try await eventually("the bid has bought") {
          try await renter.client.trades(.mine).contains { $0.state == .settled }
        }
        #expect(try await renter.client.trades(.mine).allSatisfy { $0.provider == owners[1] })
        for node in [small, large] { await node.runtime.stop(seconds: 0) }
      }
    }
  }
}
