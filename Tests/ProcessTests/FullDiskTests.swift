import Foundation
import NodeAPI
import NodeClient
import Testing

extension NodeProcessTests {
  @Suite(
    "A full disk", .serialized, .enabled(if: SmallDisk.isAvailable, "only root may mount a small disk"),
    .timeLimit(.minutes(5)))
  struct FullDiskTests {
    @Test("orders are refused while the disk is full; with room again the node trades, and nothing is lost")
    func fullDisk() async throws {
      try await TestMarket.with { market in
        let mountPoint = market.directory.file("disk")
        try FileManager.default.createDirectory(atPath: mountPoint, withIntermediateDirectories: false)
        let disk = try SmallDisk(at: mountPoint, megabytes: 16)
        let provider = try market.node("provider", in: mountPoint + "/provider")
        let renter = try market.node("renter")
        let nodes = [provider, renter]
        try await provider.start()
        let address = try await provider.address()
        try await renter.start(peers: [address])
        let offer = try await provider.client.place(.offer(gpus: 8, priceMicros: 1_000_000))
        _ = try await renter.client.place(.bid(gpus: 2, priceMicros: 1_000_000))
        try await agreement(of: nodes, trades: 1)
        let receipts = try await provider.client.receipts(.mine)

        try disk.fill()
        let why = "the disk that holds \(provider.file("store.sqlite")) is full; free some space"
        // The provider cannot store or answer this bid yet. It must not get lost.
        let waiting = try await renter.client.place(.bid(gpus: 2, priceMicros: 1_000_000))
        try await eventually("the node notices") { try await provider.client.call(API.status).trouble == why }
        let refused = try await provider.command("offer", "1 h100-sxm-80g at 5 for 1h", "--json")
        #expect(refused.exit == .status(1))
        #expect(
          try NodeJSON.decode(ProblemDocument.self, from: refused.output.utf8)
            == ProblemDocument(
              type: "urn:p2pnode:store", title: "The node cannot write to its database", status: 507,
              detail: "cannot write to the database: \(why). Nothing was placed"))
        let state = try await provider.client.call(API.status).state
        #expect(state == .running)

        disk.free()
        try await eventually("the node has recovered") { try await provider.client.call(API.status).trouble == nil }
        try await agreement(of: nodes, trades: 2)
        #expect(try await renter.client.call(API.order, waiting.id).state == .filled)
        #expect(try await provider.client.call(API.order, offer.id).state == .open)
        #expect(try await provider.client.call(API.orders).map(\.id) == [offer.id])
        #expect(Set(try await provider.client.receipts(.mine)).isSuperset(of: receipts))

        // A node that cannot write can still be stopped.
        try disk.fill()
        _ = try await renter.client.place(.offer(gpus: 1, priceMicros: 9_000_000))
        try await eventually("the node notices again") { try await provider.client.call(API.status).trouble == why }
        #expect(try await provider.stop() == .status(0))
        disk.free()
        try await provider.start(peers: [try await renter.address()])
        try await agreement(of: nodes, trades: 2)
        #expect(try await checkReceipts(of: nodes).count == 2)
      }
    }

    @Test("the first order on a full disk is queued, as its answer says, and takes effect when there is room again")
    func queuedOrder() async throws {
      try await TestMarket.with { market in
        let mountPoint = market.directory.file("disk")
        try FileManager.default.createDirectory(atPath: mountPoint, withIntermediateDirectories: false)
        let disk = try SmallDisk(at: mountPoint, megabytes: 16)
        let node = try market.node("node", in: mountPoint + "/node")
        try await node.start()
        try disk.fill()
        let error = await #expect(throws: NodeClientError.self) {
          try await node.client.place(.offer(gpus: 8, priceMicros: 1_000_000))
        }
        #expect(error?.problem.status == 507)
        #expect(
          error?.problem.detail
            == "cannot write to the database: the disk that holds \(node.file("store.sqlite")) is full; "
            + "free some space. The order is queued and takes effect if writing succeeds later; check `orders`")
        disk.free()
        try await eventually("the node has recovered") { try await node.client.call(API.status).trouble == nil }
        try await node.kill()
        try await node.start()
        #expect(try await node.client.call(API.orders).map(\.state) == [.open])
      }
    }
  }
}
