import NodeAPI
import NodeClient
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite(
    "Before the first trade", .serialized, .timeLimit(.minutes(10)),
    .enabled(if: NATLab.obstacle == nil, Comment(rawValue: NATLab.obstacle ?? "")))
  struct FirstContactTests {
    @Test("a renter reaches a provider on its LAN, and through the server if the provider's port is closed to it")
    func paths() async throws {
      let lab = try NATLab(servers: 2, homes: 2, router: .randomising)
      try await Homes.with(lab) { homes in
        try lab.addHousemate(in: 0)
        try await homes.startAndOffer()
        try await eventually("the provider states its terms over the relay") {
          try await homes.plan(showing: .relayed).quote.account?.credit != nil
        }

        try await homes.renter.kill()
        try await homes.renter.start(on: .housemate(0), in: lab, peers: [.server(0)])
        try await homes.plan(showing: .direct)

        try await homes.provider.kill()
        let rule = "type filter hook input priority 0; ip saddr \(lab.address(of: .home(0))) drop;"
        try lab.run(on: .server(1), "nft", "table ip closed { chain incoming { \(rule) }; }")
        try await homes.provider.start(
          on: .server(1), in: lab, peers: [.server(0)], options: ["--worker", homes.rental.worker.socket])
        try await eventually("the provider's port is open") {
          try await homes.provider.client.call(API.status).reachability?.state == .reachable
        }
        #expect(try await homes.plan(showing: .relayed).obstacle == nil)
      }
    }
  }
}
