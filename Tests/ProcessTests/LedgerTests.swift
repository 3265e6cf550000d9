import Foundation
import NodeAPI
import NodeClient
import NodeCrypto
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("Credit and restores with real leases", .serialized, .timeLimit(.minutes(10)))
  struct LedgerTests {
    @Test("a provider that strangers pay first gets its account back from the key alone, after a rotation")
    func payFirstAndRestore() async throws {
      let settings = "credit: {stranger: 0, early_end: used}\npay: {other: cash}"
      try await RentalScene.with(price: 36, settings: settings) { rental in
        let (provider, renter) = (rental.provider, rental.renter)
        try await eventually("the buyer is told to pay first") {
          let quote = try await renter.command("quote", "1 h100-sxm-80g for 10m").output
          return quote.contains("requires payment in advance") && quote.contains("Ending early costs the time")
        }
        let bid: OrderDocument = try await renter.document("bid", "1 h100-sxm-80g at 36 for 10m within 2h")
        #expect(bid.gpusTraded ?? 0 == 0)
        try await renter.pay(renter.document("pay", provider.id(), "7"), to: provider)
        let lease = try await rental.lease(at: renter, "metered") { $0.reading?.agreedMicros ?? 0 > 0 }
        #expect(lease.owesRest == false)

        let rotation = ["key", "rotate", "--data", provider.directory]
        let refused = try await NodeBinary.run(rotation, environment: TestNode.environment)
        #expect(!refused.isSuccess && refused.error.contains(lease.id.short(8)), "\(refused)")
        #expect(try await renter.command("end", lease.name).isSuccess)
        try await eventually("the key is replaced") {
          try await NodeBinary.run(rotation, environment: TestNode.environment).isSuccess
        }
        let before = try await provider.account("all is signed") { $0.claimed.netMicros == 0 }
        #expect(before.agreed.soldMicros < lease.totalMicros / 2 && before.agreed.receivedMicros == 7_000_000)
        try await eventually("the renter knows the new key") {
          try await renter.client.call(API.accounts).first?.node == provider.id()
        }

        _ = try await provider.stop()
        try provider.removeStore()
        // The new key has written nothing, so the node does not trade until `key resume`. Accounts do not wait for that.
        try provider.launch(peers: [try await renter.address()])
        try await provider.account("the account is back") { $0.agreed == before.agreed && $0.doubt == nil }
      }
    }

    @Test("a booking beyond the cover lapses, and a false report leaves a claim that the provider can waive")
    func lapseAndFalseReport() async throws {
      try await RentalScene.with(price: 10, settings: "credit: {cover_within: 2s, early_end: window}") { rental in
        let (provider, renter) = (rental.provider, rental.renter)
        let booking = "2 h100-sxm-80g at 10 for 70m from +30m within 80m"
        try await eventually("the buyer is told") {
          try await renter.command("quote", booking).output.contains("will cancel this booking")
        }
        let _: OrderDocument = try await renter.document("bid", booking)
        let lapsed = try await rental.lease(at: renter, "lapsed") { $0.reason != nil }
        #expect(lapsed.reason?.hasSuffix("it was not paid for: the booking was not covered in time") == true)

        let lease = try await rental.buy(for: "20m")
        #expect(lease.owesRest == true)
        #expect(try await renter.command("lease", lease.name, "report", "it is broken").isSuccess)
        #expect(try await renter.command("end", lease.name).isSuccess)
        try await renter.account("the rest is claimed") { $0.claimed.boughtMicros > lease.totalMicros / 2 }
        #expect(try await provider.command("waive", renter.id()).isSuccess)
        try await renter.account("the claim is gone") { $0.claimed.boughtMicros == 0 }
        #expect(try await renter.command("lease", lease.name, "sign").error.contains("settled or waived"))
      }
    }
  }
}
