import Foundation
import NodeAPI
import NodeClient
import NodeCrypto
import Testing

extension MeasuredNodeTests {
  /// Keys are free, so a node gives all new ones together a fixed allowance. The suite's name keeps it out of
  /// CI, and puts it into `make attacks`.
  @Suite("A flood of new keys", .timeLimit(.minutes(15)))
  struct NewKeyAttackTests {
    private static let keyCount = 100_000
    private static let allowanceMebibytes = 32
    private static let allowance = allowanceMebibytes << 20
    /// A node counts each key as at least this much.
    private static let minimumBytesPerKey = 8 << 10
    private static let settings = "new_key_allowance: \(allowanceMebibytes)mib\n"
    /// What the status says when the allowance is full.
    private static let warning = "allowance for new keys is full"

    /// Without this, a flood that the node cannot read would pass the other test.
    @Test("a node with room for a few keys takes their entries, offers, profiles and proofs")
    func delivery() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        let flood = AttackKeyFlood(count: 500, genesis: market.genesis)
        try await flood.run(against: node) {
          try await eventually("all keys are offered") { flood.hasOfferedAll }
        }

        // A proof that arrives first makes the entry void.
        #expect(flood.fetchedCount >= flood.keys.count { $0.proof == nil })
        let frauds = flood.keys.count { $0.kind == .fork || $0.proof != nil }
        let offersOfLargeKeys = flood.keys.count { $0.kind == .large } * Int(market.genesis.limits.operationsPerEntry)
        let offers = offersOfLargeKeys + flood.keys.count { $0.kind == .offer || $0.kind == .profile }
        try await eventually("the node has \(offers) offers and \(frauds) proofs") {
          let status = try await node.client.call(API.status)
          return status.orders == offers && status.frozenFeeds == frauds
        }
        let author = try #require(flood.keys.last { $0.profile != nil }).author
        #expect(try RawRequest.get("/v1/profiles/\(author.hex)", from: node).body.contains("class-3"))
      }
    }

    @Test("100,000 keys cost no more than the allowance, displace no offer, and leave room for a newcomer")
    func flood() async throws {
      try await TestMarket.with { market in
        let flood = AttackKeyFlood(count: Self.keyCount, genesis: market.genesis)
        let node = try await join("node", market, through: nil)
        let honest = try await join("honest", market, through: node)
        let offers = [
          try await node.client.place(.offer(gpus: 4, priceMicros: 3_000_000)),
          try await honest.client.place(.offer(gpus: 4, priceMicros: 2_000_000)),
        ]
        try await agreement(of: [node, honest])
        let nodeCost = try await AttackCost(for: node)
        let honestCost = try await AttackCost(for: honest)

        try await flood.run(against: node) {
          try await sampling([nodeCost, honestCost]) {
            try await eventually("enough keys are offered to fill the allowance", within: .seconds(180)) {
              flood.offeredCount >= 2 * Self.allowance / Self.minimumBytesPerKey
            }
            try await expectTrades(of: try await join("newcomer", market, through: node), with: honest)
            try await eventually("all keys are offered", within: .seconds(300)) { flood.hasOfferedAll }
          }
        }

        print("The node fetched \(flood.fetchedCount) of \(Self.keyCount) keys.")
        for cost in [nodeCost, honestCost] {
          print("Growth of \(cost.node.name): \(cost.growth)")
          #expect(cost.growth.memory <= 4 * Self.allowance, "\(cost.node.name)")
          // The store's size includes its write-ahead log.
          #expect(cost.growth.store <= 3 * Self.allowance, "\(cost.node.name)")
          for offer in offers {
            #expect(try await cost.node.client.call(API.order, offer.id).state == .open, "\(cost.node.name)")
          }
        }
        // The flood reaches the honest peer only through the node.
        #expect(honestCost.growth.received <= 2 * Self.allowance)
        try await eventually("the status says that the allowance is full") {
          try await node.client.call(API.status).trouble?.contains(Self.warning) == true
        }
      }
    }

    /// Starts a node whose key is made by `init`, and so carries the proof of work that the flood's keys lack.
    private func join(_ name: String, _ market: TestMarket, through peer: TestNode?) async throws -> TestNode {
      let node = market.uncreatedNode(name)
      let words = ["init", "--network", market.networkFile, "--data", node.directory]
      let created = try await NodeBinary.run(words, environment: TestNode.environment)
      guard created.isSuccess else { throw UnexpectedResult(command: words, result: created) }
      try node.configure(Self.settings)
      let address = try await peer?.address()
      try await node.start(peers: address.map { [$0] } ?? [])
      return node
    }

    /// The newcomer buys from the honest node's earlier offer, and then sells to it for less.
    private func expectTrades(of newcomer: TestNode, with honest: TestNode) async throws {
      try await place(.bid(gpus: 1, priceMicros: 2_000_000), at: newcomer)
      try await expectReceipts(1, at: [newcomer, honest])
      try await place(.offer(gpus: 1, priceMicros: 1_000_000), at: newcomer)
      try await place(.bid(gpus: 1, priceMicros: 1_000_000), at: honest)
      try await expectReceipts(2, at: [newcomer, honest])
    }

    /// A node may refuse orders while it is catching up.
    private func place(_ order: OrderRequest, at node: TestNode) async throws {
      let _: OrderDocument = try await eventually("\(node.name) takes an order", within: .seconds(120)) {
        try await node.client.place(order)
      }
    }

    private func expectReceipts(_ count: Int, at nodes: [TestNode]) async throws {
      for node in nodes {
        try await eventually("\(node.name) has \(count) receipts", within: .seconds(120)) {
          try await node.client.receipts(.mine).count == count
        }
      }
    }

    /// Samples the costs while `body` runs, and once more afterwards.
    private func sampling(_ costs: [AttackCost], during body: () async throws -> Void) async throws {
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask {
          try await eventually("the flood ends", within: .seconds(900)) {
            if Task.isCancelled { return true }
            for cost in costs { try await cost.sample() }
            return false
          }
        }
        defer { group.cancelAll() }
        try await body()
      }
      for cost in costs { try await cost.sample() }
    }
  }
}
