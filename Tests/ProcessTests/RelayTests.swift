import Foundation
import NodeAPI
import NodeClient
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite(
    "Behind NAT", .serialized, .timeLimit(.minutes(10)),
    .enabled(if: NATLab.obstacle == nil, Comment(rawValue: NATLab.obstacle ?? "")))
  struct RelayTests {
    @Test(
      "two strangers behind NAT pay first and get a shell through a relay, keep it when the relay is replaced, and pay after restarts"
    )
    func relayed() async throws {
      let lab = try NATLab(servers: 2, homes: 2, delayMilliseconds: 10)
      defer { lab.remove() }
      try await TestMarket.with { market in
        let provider = try market.node("provider")
        try provider.configure("pay: {other: cash}\ncredit: {stranger: 0}\n")
        let worker = try WorkerProcess(
          executable: NodeBinary.path, directory: provider.directory, image: await WorkerProcess.makeImage(),
          gpus: WorkerProcess.standIns(2))
        let rental = Rental(
          market: market, provider: provider, renter: try market.node("renter"), worker: worker, price: 2)
        do {
          try await run(rental, in: lab)
        } catch {
          Issue.record(error, "\(market.nodes.map { $0.logTail() }.joined(separator: "\n\n"))")
        }
        #expect(await worker.stop() == nil)
      }
    }

    private func run(_ rental: Rental, in lab: NATLab) async throws {
      let provider = rental.provider
      let renter = rental.renter
      let first = try rental.market.node("first")
      let second = try rental.market.node("second")
      try await rental.worker.start()
      try await first.start(on: .server(0), in: lab)
      try await startMembers(of: rental, in: lab)
      let offer: OrderDocument = try await eventually("the provider offers") {
        try await provider.document("offer", "2 h100-sxm-80g at 2 for 2h")
      }
      let bill: BillDocument = try await eventually("the renter knows how to pay") {
        let bill: BillDocument = try await renter.document("pay", provider.id(), "3")
        return bill.ways.isEmpty ? nil : bill
      }
      try await renter.pay(bill, to: provider)
      let lease = try await rental.buy()
      #expect(try await rental.shell(lease, "echo one | tee file") == "one\n")
      try await expectStatus(of: rental, relay: first, in: lab)
      let pings: [PingDocument] = try await renter.document("ping", offer.id, first.id())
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
      try await startMembers(of: rental, in: lab)
      try await renter.pay(renter.document("pay", provider.id(), "5", "by", "other", "to", "cash"), to: provider)
      try await renter.account("the payment is agreed") { $0.agreed.paidMicros == 8_000_000 }
    }

    private func startMembers(of rental: Rental, in lab: NATLab) async throws {
      let servers: [NATLab.Host] = [.server(0), .server(1)]
      try await rental.provider.start(
        on: .home(0), in: lab, peers: servers, options: ["--worker", rental.worker.socket])
      try await rental.renter.start(on: .home(1), in: lab, peers: servers)
      try await eventually("the renter runs") { try await rental.renter.client.call(API.status).state == .running }
    }

    private func expectStatus(of rental: Rental, relay: TestNode, in lab: NATLab) async throws {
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
