import NodeAPI
import NodeClient
import NodeCrypto
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("Hours that a lease releases", .serialized)
  struct RelistingTests {
    private func openOffers(of node: TestNode) async throws -> [OrderDocument] {
      try await node.client.call(API.orders).filter { $0.state == .open }
    }

    @Test("an offer placed by hand is replaced once by one that has them, also across crashes")
    func byHand() async throws {
      try await RentalScene.with { rental in
        let provider = rental.provider
        let original = try await openOffers(of: provider)[0]
        let lease = try await rental.buy()
        #expect(try await rental.renter.command("end", lease.name).isSuccess)
        let relisted = try await eventually("the hours are on sale again") {
          try await openOffers(of: provider).first { $0.id != original.id }
        }
        #expect(relisted.gpus == 2 && relisted.endMs == original.endMs && relisted.priceMicros == original.priceMicros)

        // A change of the standing offers returns after a full round of planning.
        func restartAndPlan() async throws {
          try await provider.kill()
          try await provider.start(options: ["--worker", rental.worker.socket])
          try await eventually("the worker has reported") {
            try await provider.client.call(API.standing).classes.first?.devices.isEmpty == false
          }
          #expect(try await provider.command("standing", "power", "0.30").isSuccess)
        }
        try await restartAndPlan()
        #expect(try await openOffers(of: provider).map { [$0.id: $0.gpus] } == [[relisted.id: 2]])
        let amended: OrderDocument = try await provider.document("amend", "\(original.id) at 3")
        #expect(amended.id == relisted.id && amended.priceMicros == 3_000_000)

        // The machine has room for them again, so only the node's memory keeps it from offering them a second time.
        #expect(try await provider.command("cancel", relisted.id.hex).isSuccess)
        try await restartAndPlan()
        #expect(try await openOffers(of: provider).isEmpty)
      }
    }

    @Test("a standing offer sells them in one piece with the hours around them")
    func standing() async throws {
      try await RentalScene.with(settings: "standing: [{price: 2}]\n", idle: ["--idle", "true"]) { rental in
        let lease = try await rental.buy()
        #expect(try await rental.provider.command("end", lease.name).isSuccess)
        let _: OrderDocument = try await rental.renter.document("bid", "2 h100-sxm-80g at 2 for 90m within 2h")
        try await rental.lease(at: rental.renter, "ready on both GPUs") { $0.gpus == 2 && $0.state == .ready }
      }
    }
  }
}
