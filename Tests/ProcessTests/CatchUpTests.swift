import Foundation
import NodeAPI
import Testing

extension NodeProcessTests {
  @Suite("Catching up", .serialized, .timeLimit(.minutes(5)))
  struct CatchUpTests {
    /// Makes one trade between `provider` and `renter`, and waits until all of `nodes` know it.
    private func trade(_ provider: TestNode, _ renter: TestNode, known nodes: [TestNode]) async throws {
      let before = try await agreement(of: nodes)[0].trades
      _ = try await provider.client.place(.offer(gpus: 2, priceMicros: 1_000_000))
      _ = try await renter.client.place(.bid(gpus: 2, priceMicros: 1_000_000))
      try await agreement(of: nodes, trades: before + 1)
    }

    @Test("a node that joins late, and one that was cut off, get the same book as the others")
    func lateAndCutOff() async throws {
      try await TestMarket.with { market in
        let nodes = try ["provider", "renter", "silent", "late"].map { try market.node($0) }
        let (provider, renter, silent, late) = (nodes[0], nodes[1], nodes[2], nodes[3])
        try await provider.start()
        let address = try await provider.address()
        for node in [renter, silent] { try await node.start(peers: [address]) }
        _ = try await silent.client.place(.offer(gpus: 1, priceMicros: 900_000_000))
        try await trade(provider, renter, known: [provider, renter, silent])
        let sequence = try await silent.client.call(API.status).ownSequence

        silent.send(SIGSTOP)
        try await trade(provider, renter, known: [provider, renter])
        // Its orders stay in the book, but no node takes them.
        try await eventually("the others see that the owner of the order is silent") {
          try await provider.client.call(API.orders, query: ["scope": "all"]).filter(\.stale).map(\.staleBecause) == [
            "silent"
          ]
        }
        let classes = try await provider.client.call(API.bookSummaries)
        #expect(classes.compactMap(\.staleOffers) == [1] && classes.allSatisfy { $0.bestOfferMicros != 900_000_000 })
        try await eventually("the others have dropped the silent peer") {
          let counts = [
            try await provider.client.call(API.status).peers, try await renter.client.call(API.status).peers,
          ]
          return counts == [1, 1]
        }
        try await late.start(peers: [address])
        try await trade(late, renter, known: [provider, renter, late])

        silent.send(SIGCONT)
        let statuses = try await agreement(of: nodes, trades: 3)
        #expect(statuses.map(\.frozenFeeds) == [0, 0, 0, 0])
        #expect(statuses[2].ownSequence >= sequence)
        try await trade(silent, late, known: nodes)
        #expect(try await checkReceipts(of: nodes).count == 4)
        // In the end all nodes are connected, although only one address was given.
        try await eventually("each is connected to each") {
          var counts: [Int] = []
          for node in nodes { counts.append(try await node.client.call(API.status).peers) }
          return counts == [3, 3, 3, 3]
        }
      }
    }

    @Test("a node that has not caught up says so, and buys only with consent")
    func partialMarket() async throws {
      try await TestMarket.with { market in
        let provider = try market.node("provider")
        let renter = try market.node("renter")
        try await provider.start()
        _ = try await provider.client.place(.offer(gpus: 2, priceMicros: 1_000_000))
        let address = try await provider.address()
        provider.send(SIGSTOP)
        let waiting = try await renter.start(peers: [address])
        #expect(waiting.catchUp?.stage == .waitingForPeers)
        let refused = try await renter.command("quote", "1", "h100-sxm-80g", "for", "1h")
        #expect(!refused.isSuccess && refused.error.contains("partial-market"))
        #expect(try await renter.command("quote", "1", "h100-sxm-80g", "for", "1h", "partial-market").isSuccess)

        _ = try await renter.client.place(.bid(gpus: 2, priceMicros: 1_000_000))
        provider.send(SIGCONT)
        try await agreement(of: [provider, renter], trades: 1)
        try await eventually("the renter has caught up") { try await renter.client.call(API.status).catchUp == nil }
      }
    }

    @Test("a restored backup fetches its own feed from the peers before it writes, and does not fork")
    func restoredBackup() async throws {
      try await TestMarket.with { market in
        let nodes = try ["provider", "renter"].map { try market.node($0) }
        let (provider, renter) = (nodes[0], nodes[1])
        try await provider.start()
        let address = try await provider.address()
        try await renter.start(peers: [address])
        try await trade(provider, renter, known: nodes)
        #expect(try await renter.stop() == .status(0))
        let backup = market.directory.file("backup")
        try FileManager.default.copyItem(atPath: renter.directory, toPath: backup)

        let old = try await renter.start(peers: [address])
        try await trade(provider, renter, known: nodes)
        let receipts = try await renter.client.receipts(.mine)
        let sequence = try await renter.client.call(API.status).ownSequence
        try #require(receipts.count == 2 && sequence > old.ownSequence)
        #expect(try await renter.stop() == .status(0))
        try FileManager.default.removeItem(atPath: renter.directory)
        try FileManager.default.moveItem(atPath: backup, toPath: renter.directory)
        #expect(try await renter.document("receipts", "--offline", as: [ReceiptDocument].self).count == 1)

        let restored = try await renter.start(peers: [address])
        #expect(restored.ownSequence >= sequence)
        try await trade(provider, renter, known: nodes)
        #expect(try await agreement(of: nodes).map(\.frozenFeeds) == [0, 0])
        #expect(Set(try await renter.client.receipts(.mine)).isSuperset(of: receipts))
        #expect(try await checkReceipts(of: nodes).count == 3)
      }
    }
  }
}
