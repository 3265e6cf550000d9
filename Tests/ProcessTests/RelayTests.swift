import Foundation
import NodeAPI
import NodeClient
import NodeCrypto
import NodeProcesses
import TestLength
import Testing

extension ContainerTests {
  @Suite(
    "Behind NAT", .serialized, .timeLimit(.minutes(TestLength.isFull ? 30 : 10)),
    .enabled(if: NATLab.obstacle == nil, Comment(rawValue: NATLab.obstacle ?? "")))
  struct RelayTests {
    private static let workspaceBytes = TestLength.isFull ? 1_000_000_000 : 20_000_000

    @Test(
      "a workspace is saved over a punched connection, then through the relay, and then through a mapped port",
      .needs("miniupnpd"))
    func paths() async throws {
      try await Homes.with(NATLab(servers: 1, homes: 2)) { homes in
        try homes.server.configure("relay: {mbit_per_second: 10000}\n")
        try await homes.startAndOffer()
        try await homes.plan(showing: .direct)
        let lease = try await homes.rentWorkspace()
        #expect(try await homes.relayedShare(ofSaving: Self.workspaceBytes, in: lease) < 0.01)

        try homes.lab.setRouter(0, to: .randomising)
        #expect(try await homes.relayedShare(ofSaving: Self.workspaceBytes, in: lease) > 1)
        #expect(try await homes.plan(showing: .relayed).warnings.contains { $0.contains("10000 Mbit/s") })

        try await mapPort(of: homes.provider, atHome: 0, by: .upnp, in: homes)
        try await homes.plan(showing: .direct)
        #expect(try await homes.relayedShare(ofSaving: Self.workspaceBytes, in: lease) < 0.01)
        try homes.provider.configure("")
        _ = try await homes.provider.client.call(API.reloadSettings)
        try await eventually("the port is closed") { try !isPortMapped(atHome: 0, in: homes) }
        try await eventually("the provider knows that") {
          try await homes.provider.client.call(API.status).reachability?.state == .unreachable
        }

        try await mapPort(of: homes.renter, atHome: 1, by: .natPMP, in: homes)
        #expect(try await homes.renter.stop() == .status(0))
        #expect(try !isPortMapped(atHome: 1, in: homes))
      }
    }

    private func mapPort(of node: TestNode, atHome index: Int, by method: PortMappingDocument.Method, in homes: Homes)
      async throws
    {
      try homes.lab.startPortMapper(on: index, speaksNATPMP: method == .natPMP, in: homes.server.directory)
      try await eventually("miniupnpd listens") { try !homes.lab.run(on: .router(index), "ss", "-Hlun").isEmpty }
      try node.configure("port_mapping: true\n")
      _ = try await node.client.call(API.reloadSettings)
      try await eventually("\(node.name) is reachable by \(method)") {
        let reachability = try await node.client.call(API.status).reachability
        return reachability?.state == .reachable && reachability?.portMapping?.method == method
      }
      #expect(try isPortMapped(atHome: index, in: homes))
    }

    private func isPortMapped(atHome index: Int, in homes: Homes) throws -> Bool {
      try homes.lab.run(on: .router(index), "nft", "list", "ruleset").contains("dnat")
    }

    @Test("a relay that is nearly used up refuses transfers with the cause, and keeps shells, last saves and outputs")
    func limited() async throws {
      try await Homes.with(NATLab(servers: 1, homes: 2, router: .randomising)) { homes in
        try homes.limitServer(usedMegabytes: 745)
        try await homes.startAndOffer()
        // The two homes have already greeted each other through the relay.
        let leftBytes = try #require(await homes.plan(showing: .relayed).quote.path?.transferBytes)
        #expect((4_950_000...5_000_000).contains(leftBytes))
        let lease = try await homes.rentWorkspace()
        let checksum = try await homes.write(20_000_000, in: lease)
        let save = try await homes.renter.command("workspace", "work", "save")
        #expect(!save.isSuccess, "\(save)")
        for node in [homes.renter, homes.provider] {
          try await eventually("\(node.name) is told") {
            try await node.command("status").output.contains("--open-port")
          }
        }
        #expect(try await homes.rental.shell(lease, "echo here") == "here\n")
        let stop = try await homes.renter.command("workspace", "work", "stop")
        #expect(try await homes.savedChecksum() == checksum, "\(stop)")

        let project = try Project(homes.renter)
        let task = "mkdir -p outputs; head -c 10000000 /dev/urandom > outputs/model"
        let job = try await project.run([NodeBinary.path, "launch", "--yes", "--for", "10m", "--", task])
        #expect(job.exit == .status(0) && (job.output + job.error).contains("the relay's reserve"), "\(job)")
      }
    }

    @Test("without any path nothing is bought, and the routers decide whether there is a direct one")
    func routers() async throws {
      let lab = try NATLab(servers: 1, homes: 2, router: .randomising, delayMilliseconds: 30)
      try await Homes.with(lab) { homes in
        try homes.limitServer(usedMegabytes: 950)
        try await homes.startAndOffer()
        #expect(try await homes.plan(showing: .blocked).obstacle?.contains("allowance is used up") == true)

        let table: [(LabRouter, LabRouter, PathDocument.Kind)] = [
          (.dropping, .dropping, .direct), (.dropping, .rejecting, .direct), (.rejecting, .dropping, .direct),
          (.rejecting, .rejecting, .direct), (.dropping, .randomising, .blocked), (.randomising, .dropping, .blocked),
        ]
        for (providers, renters, kind) in TestLength.isFull ? table : [] {
          try lab.setRouter(0, to: providers)
          try lab.setRouter(1, to: renters)
          try await restart(homes.renter, on: .home(1), in: lab)
          try await homes.plan(showing: kind)
        }

        try lab.addIPv6()
        try await restart(homes.server, on: .server(0), in: lab)
        try await homes.plan(showing: .direct)
      }
    }

    private func restart(_ node: TestNode, on host: NATLab.Host, in lab: NATLab) async throws {
      _ = try await node.stop()
      try await node.start(on: host, in: lab, peers: [.server(0)].filter { $0 != host })
    }

    @Test(
      "two strangers behind NAT pay first and get a shell through a relay, keep it when the relay is replaced, and pay after restarts"
    )
    func relayed() async throws {
      let lab = try NATLab(servers: 2, homes: 2, router: .randomising, delayMilliseconds: 10)
      try await Homes.with(lab) { try await rentAndReplaceRelay(in: $0) }
    }

    private func rentAndReplaceRelay(in homes: Homes) async throws {
      let (lab, rental, provider, renter) = (homes.lab, homes.rental, homes.provider, homes.renter)
      let (first, second) = (homes.server, try rental.market.node("second"))
      let servers: [NATLab.Host] = [.server(0), .server(1)]
      try provider.configure("pay: {other: cash}\ncredit: {stranger: 0}\n")
      let offer = try await homes.startAndOffer(servers: servers)
      let bill: BillDocument = try await eventually("the renter knows how to pay") {
        let bill: BillDocument = try await renter.document("pay", provider.id(), "3")
        return bill.ways.isEmpty ? nil : bill
      }
      try await renter.pay(bill, to: provider)
      let lease = try await rental.buy()
      #expect(try await rental.shell(lease, "echo one | tee file") == "one\n")
      try await expectStatus(of: rental, relay: first, in: lab)
      let pings: [PingDocument] = try await renter.document("ping", offer.id.hex, first.id())
      #expect(try pings.map(\.node) == [provider.id(), first.id()])
      #expect(pings.map(\.path) == [.relayed, .direct])
      #expect(try #require(pings[0].roundTripMs) >= 19, "the figure includes the lines of both homes")

      #expect(try await first.stop() == .status(0))
      try await second.start(on: .server(1), in: lab)
      #expect(try await rental.shell(lease, "cat file") == "one\n")
      let replacement = try second.id()
      try await eventually("the link for readings is back") {
        try await renter.client.call(API.peers).contains { $0.relay == replacement }
      }
      #expect(try await provider.client.leases().map(\.state) == [.ready])

      #expect(try await renter.command("end", lease.name).isSuccess)
      try await rental.lease(at: provider, "ended by both") { $0.state == .ended && $0.isAgreed == true }
      for node in [provider, renter, second] { try await node.kill() }
      try await first.start(on: .server(0), in: lab)
      #expect(
        try #require(try await first.client.call(API.status).relaying).monthBytes > 0, "the budget survives a restart")
      try await homes.startMembers(servers: servers)
      try await renter.pay(renter.document("pay", provider.id(), "5", "by", "other", "to", "cash"), to: provider)
      try await renter.account("the payment is agreed") { $0.agreed.paidMicros == 8_000_000 }
    }

    private func expectStatus(of rental: RentalScene, relay: TestNode, in lab: NATLab) async throws {
      let address = "\(lab.address(of: .server(0))):\(TestNode.labPort)"
      try await eventually("the server knows its address") {
        try await relay.client.call(API.status).reachability?.address == address
      }
      try await eventually("the provider knows that it needs the relay") {
        try await rental.provider.client.call(API.status).reachability?.relays.map(\.address) == [address]
      }
      #expect(try await rental.provider.command("status").output.contains("forward TCP port \(TestNode.labPort)"))
    }
  }
}
