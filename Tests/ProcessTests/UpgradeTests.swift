import Foundation
import NodeAPI
import NodeClient
import TestFiles
import Testing

extension NodeProcessTests {
  /// The stores in `Tests/Fixtures/stores`, each written by an earlier version of a node that had traded with three
  /// others. Its identity and network file are beside them. `version-9` is a provider's, with leases and payments.
  @Suite("Stores of earlier versions", .serialized, .timeLimit(.minutes(5)))
  struct UpgradeTests {
    private static let fixtures = repositoryRoot.appending(path: "Tests/Fixtures/stores")

    private static func node(in market: TestMarket, folder: String, store: String) throws -> TestNode {
      let node = market.uncreatedNode("node")
      try FileManager.default.createDirectory(
        atPath: node.directory, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o700])
      for (file, copy) in [("identity.key", "identity.key"), ("network.json", "network.json"), (store, "store.sqlite")]
      {
        try FileManager.default.copyItem(
          atPath: fixtures.appendingPathComponent(folder + file).path, toPath: node.file(copy))
        try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: node.file(copy))
      }
      return node
    }

    @Test("a store of version 9 has its leases and payments, and a payment that waits in it can be confirmed")
    func ledger() async throws {
      try await TestMarket.with { market in
        let node = try Self.node(in: market, folder: "version-9/", store: "store.sqlite")
        try node.launch()
        let account = try await node.account("the store is read") { _ in true }
        let agreed = BalanceDocument(
          soldMicros: 8_000_000, boughtMicros: 0, receivedMicros: 1_000_000, paidMicros: 0, correctedMicros: -250_000,
          netMicros: 6_750_000)
        #expect(account.agreed == agreed && account.claimed.receivedMicros == 2_000_000 && account.leasesKept == 2)
        #expect(account.doubt != nil, "the store is a copy, and the other node is not there")
        let lines = try await node.client.call(API.account, account.node).lines
        #expect(try await node.command("confirm", #require(lines.first { $0.state == .claimed }).id).isSuccess)
        #expect(try await node.command("accept", account.node).isSuccess)
        #expect(try await node.client.call(API.accounts).map(\.doubt) == [nil])
        try await node.kill()
        try node.launch()
        try await node.account("the confirmation is kept") { $0.agreed.netMicros == 4_750_000 }
      }
    }

    @Test(
      "a node starts on a store of each earlier version, with its trades and receipts",
      arguments: [1, 2, 3, 4])
    func upgrade(_ version: Int) async throws {
      try await TestMarket.with { market in
        let node = try Self.node(in: market, folder: "", store: "version-\(version).sqlite")
        // Nobody is there who could say where the feed ends, and the store is a copy.
        try node.launch()
        let resumed = try await eventually("the node answers") {
          let result = try await node.command("key", "resume")
          return result.isSuccess ? result : nil
        }
        #expect(resumed.output.hasPrefix("The node has resumed after entry "))
        let status = try await eventually("the node runs") {
          let status = try await node.client.call(API.status)
          return status.state == .running ? status : nil
        }
        #expect(status.ownTrades == 7 && status.feeds == 4 && status.ownSequence >= 24)
        let receipts = try await node.client.receipts(.mine)
        #expect(receipts.count == 7)
        for receipt in receipts { _ = try receipt.verify() }
        // The node can write to the store and read it again.
        let offer = try await node.client.place(.offer(gpus: 8, priceMicros: 1_000_000))
        // A node that is killed right after it has resumed may take its store for a copy again, and wait.
        _ = try await node.stop()
        try await node.start()
        #expect(try await node.client.call(API.order, offer.id).state == .open)
        #expect(Set(try await node.client.receipts(.mine)).isSuperset(of: receipts))
      }
    }
  }
}
