import Foundation
import NodeAPI
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("Renting with one command", .timeLimit(.minutes(10)))
  struct RentTests {
    @Test("rent starts the node, shows the price, buys only when it is told to, and opens a shell")
    func rent() async throws {
      try await Rental.with { rental in
        let renter = rental.renter
        func rent(_ words: String, passphrase: [String: String] = TestNode.environment) async throws -> FinishedCommand
        {
          // Without its runtime directory, the node does not become a service of the user's systemd.
          let line = "unset XDG_RUNTIME_DIR; echo 'nvidia-smi -L; echo $WORD' | \"$0\" rent --data \"$1\" \(words)"
          return try await FinishedCommand.run(
            "/bin/sh", ["-c", line, NodeBinary.path, renter.directory], environment: passphrase, within: .seconds(180))
        }
        try await renter.kill()
        try renter.configure("peers: [\"\(try await rental.provider.address())\"]\nlisten: 127.0.0.1:0\n")
        let refused = try await rent("", passphrase: ["P2PNODE_PASSPHRASE": "another"])
        #expect(refused.exit == .status(1) && refused.error.contains("passphrase"), "\(refused)")

        let asked = try await rent("H100:2 --for 90m")
        let rented = try await rent("h100 --for 30m --env WORD=hello --yes", passphrase: [:])
        let tooExpensive = try await rent("h100 --max-price 1.99 --yes")
        let leases = try await renter.client.leases()
        #expect(try await renter.command("stop").output.contains("lease LEASE unattended"))

        #expect(
          asked.error.contains("runs in the background") && asked.error.contains("nothing was rented"), "\(asked)")
        #expect(asked.error.contains(/2 x h100-sxm-80g .* 4\.00 +6\.00/), "\(asked)")
        #expect(rented.output.hasPrefix("GPU 0: ") && rented.output.hasSuffix("\nhello\n"), "\(rented)")
        #expect(tooExpensive.error.contains("no such machine") && leases.map(\.totalMicros) == [1_000_000])
      }
    }

    @Test("a bid without a time gets the soonest hours, and one with a window the cheapest")
    func soonest() async throws {
      try await TestMarket.with { market in
        let (provider, renter) = (try market.node("provider"), try market.node("renter"))
        try await provider.start()
        try await renter.start(peers: [try await provider.address()])
        let now: OrderDocument = try await provider.document("offer", "8 h100-sxm-80g at 2.10 for 12h")
        let later: OrderDocument = try await provider.document("offer", "8 h100-sxm-80g at 2.0999 from +20h for 3h")
        try await agreement(of: [provider, renter])
        for (count, words) in ["1 h100-sxm-80g at 2.40 for 1h", "1 h100-sxm-80g at 2.40 for 1h within 24h"].enumerated()
        {
          let _: OrderDocument = try await renter.document("bid", words)
          try await agreement(of: [provider, renter], trades: count + 1)
        }
        #expect(
          try await renter.client.trades(.mine).sorted { $0.startMs < $1.startMs }.map(\.offer) == [now.id, later.id])
      }
    }
  }
}
