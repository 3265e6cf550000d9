import Foundation
import Gossip
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import PlayedMembers
import Testing

extension HostileMaker {
  fileprivate func connect(to node: TestNode) async throws {
    let address = try await node.address()
    try await connect(to: try #require(PeerAddress(address)))
  }
}

extension NodeProcessTests {
  @Suite("A provider that cheats two honest nodes", .serialized, .timeLimit(.minutes(5)))
  struct FraudTests {
    /// Two honest renters that are connected, and a hostile maker connected with both that has published an offer.
    private struct Scene {
      static let price = Price(micros: 2_000_000)

      let renters: [TestNode]
      let ids: [NodeID]
      let maker: HostileMaker
      /// The entry with the offer.
      let first: SignedEntry

      init(on market: TestMarket, gpus: Int32 = 4) async throws {
        let (one, other) = (try market.node("one"), try market.node("other"))
        let status = try await one.start()
        let second = try await other.start(peers: [try await one.address()])
        try await agreement(of: [one, other])
        renters = [one, other]
        ids = try [status, second].map { try #require(NodeID(hex: $0.node)) }
        maker = HostileMaker(genesis: market.genesis)
        try await maker.connect(to: one)
        try await maker.connect(to: other)
        first = maker.write([maker.offer(gpus: gpus, of: market.genesis.h100, at: Self.price)], after: nil)
        maker.push(first)
        for renter in renters {
          try await eventually("\(renter.name) sees the offer") {
            try await renter.client.call(API.orders, query: ["scope": "all"]).contains {
              $0.side == .offer && $0.state == .open
            }
          }
        }
      }

      /// Lets each of these renters bid for all of the offer in the same hour, and waits for their proposals.
      func bid(_ bidders: [TestNode], gpus: Int64 = 4) async throws -> [OrderDocument] {
        var bids: [OrderDocument] = []
        for bidder in bidders {
          var bid = OrderRequest.bid(gpus: gpus, priceMicros: 2_400_000)
          bid.durationMs = 3_600_000
          bid.withinMs = 3_700_000
          bids.append(try await bidder.client.place(bid))
        }
        try await eventually("\(bidders.count) proposals have come") { maker.proposals.count >= bidders.count }
        return bids
      }

      /// Waits until both renters have a proof of this kind and no order of the maker, then shows, exports and verifies
      /// it.
      func expectProven(_ kind: String, at sequence: UInt64) async throws {
        for renter in renters {
          let proofs = try await eventually("\(renter.name) holds a proof") {
            let proofs = try await renter.client.call(API.proofs)
            return proofs.isEmpty ? nil : proofs
          }
          #expect(proofs.map(\.decoded.author) == [maker.identity.nodeID.hex])
          #expect(proofs.map(\.decoded.kind) == [kind])
          #expect(proofs.map(\.decoded.sequence) == [sequence])
          #expect(
            try await renter.client.call(API.orders, query: ["scope": "all"]).allSatisfy {
              $0.owner != maker.identity.nodeID
            })
          #expect(try await renter.command("proofs").output.contains(kind))
          let file = renter.file("proofs.json")
          try await renter.command("proofs", "--json").output.write(toFile: file, atomically: true, encoding: .utf8)
          let verdict = try await renter.command("verify", file)
          #expect(verdict.isSuccess && verdict.output.hasPrefix("valid    proof 1"), "\(verdict)")
          var forged = proofs[0]
          forged.decoded.author = ids[0].hex
          try NodeJSON.encode(forged).write(to: URL(fileURLWithPath: file))
          #expect(try await renter.command("verify", file).isSuccess == false)
        }
        let statuses = try await agreement(of: renters)
        #expect(statuses.map(\.frozenFeeds) == [1, 1])
      }
    }

    @Test(
      "a maker that signs two entries with one sequence is proven a fraud; the cheated renter keeps its receipt")
    func fork() async throws {
      try await TestMarket.with { market in
        let scene = try await Scene(on: market)
        let bid = try await scene.bid([scene.renters[0]])[0]
        let accept = scene.maker.accept(scene.maker.proposals[0], after: scene.first.head)
        scene.maker.push(accept, to: [scene.ids[0]])
        try await eventually("the renter has its receipt") {
          try await !scene.renters[0].client.receipts(.mine).isEmpty
        }
        // A node that got the second version first could prove a phantom accept from the renter's receipt instead.
        try await agreement(of: scene.renters, trades: 1)
        scene.maker.push(scene.maker.write([], after: scene.first.head), to: [scene.ids[1]])
        try await scene.expectProven("fork", at: 2)
        #expect(try await scene.renters[0].client.receipts(.mine).map(\.decoded.bid) == [bid.id.hex])
        #expect(try await scene.renters[1].client.trades(.all).map(\.state) == [.settled])
        await scene.maker.shutdown()
      }
    }

    @Test("a maker that sells the same GPUs twice is proven a fraud; both receipts are valid, the later one disputed")
    func oversell() async throws {
      try await TestMarket.with { market in
        let scene = try await Scene(on: market)
        _ = try await scene.bid(scene.renters)
        let one = scene.maker.accept(scene.maker.proposals[0], after: scene.first.head)
        let other = scene.maker.accept(scene.maker.proposals[1], after: one.head)
        scene.maker.push(one)
        // Only to its renter: a node that gets the proof first accepts no more entries of this feed.
        scene.maker.push(other, to: [scene.maker.proposals[1].statement.taker])
        try await scene.expectProven("overfill", at: 3)
        for renter in scene.renters {
          let states = try await eventually("both trades are known") {
            let trades = try await renter.client.trades(.all)
            return trades.count == 2 && trades.allSatisfy { $0.settledMs != nil } ? trades.map(\.state) : nil
          }
          #expect(states.map(\.rawValue).sorted() == ["disputed", "settled"])
          #expect(try await renter.client.receipts(.mine).count == 1)
        }
        await scene.maker.shutdown()
      }
    }

    @Test("a maker whose checkpoint omits a sale is proven a fraud, and the renter keeps its receipt")
    func restate() async throws {
      try await TestMarket.with { market in
        let scene = try await Scene(on: market)
        let bid = try await scene.bid([scene.renters[0]])[0]
        let accept = scene.maker.accept(scene.maker.proposals[0], after: scene.first.head)
        scene.maker.push(accept)
        try await eventually("the renter has its receipt") {
          try await !scene.renters[0].client.receipts(.mine).isEmpty
        }
        scene.maker.push(try scene.maker.restate(scene.first, after: accept.head, sold: 1))
        try await scene.expectProven("false-checkpoint", at: 3)
        #expect(try await scene.renters[0].client.receipts(.mine).map(\.decoded.bid) == [bid.id.hex])
        #expect(try await scene.renters[1].client.trades(.all).map(\.state) == [.settled])
        await scene.maker.shutdown()
      }
    }

    @Test("a maker that accepts one trade twice has sold it once, which is not a fraud")
    func acceptTwice() async throws {
      try await TestMarket.with { market in
        let scene = try await Scene(on: market, gpus: 4)
        _ = try await scene.bid([scene.renters[0]])
        let one = scene.maker.accept(scene.maker.proposals[0], after: scene.first.head)
        let again = scene.maker.accept(scene.maker.proposals[0], after: one.head)
        scene.maker.push(one)
        scene.maker.push(again)
        let statuses = try await agreement(of: scene.renters, trades: 1)
        #expect(statuses.map(\.frozenFeeds) == [0, 0] && statuses.map(\.trades) == [1, 1])
        #expect(try await scene.renters[0].client.receipts(.mine).map(\.decoded.acceptedSequence) == [2])
        await scene.maker.shutdown()
      }
    }

    @Test("a maker that dates an entry before the last one is proven a fraud")
    func backdate() async throws {
      try await TestMarket.with { market in
        let scene = try await Scene(on: market)
        scene.maker.push(scene.maker.write([], after: scene.first.head, at: scene.first.time - 1))
        try await scene.expectProven("backdated", at: 2)
        await scene.maker.shutdown()
      }
    }

    @Test("a leg that its maker has accepted is held while the purchase's other maker does not answer")
    func heldLeg() async throws {
      try await TestMarket.with { market in
        let scene = try await Scene(on: market)
        let renter = scene.renters[0]
        let silent = HostileMaker(genesis: market.genesis)
        try await silent.connect(to: renter)
        let offered = silent.write([silent.offer(gpus: 4, of: market.genesis.h100, at: Scene.price)], after: nil)
        silent.push(offered)
        try await eventually("the renter sees both offers") {
          try await renter.client.call(API.orders, query: ["scope": "all"]).count {
            $0.side == .offer && $0.state == .open
          } == 2
        }
        var bid = OrderRequest.bid(gpus: 8, priceMicros: 2_400_000)
        bid.split = true
        bid.allOrNone = true
        _ = try await renter.client.place(bid)
        var (last, lastSilent) = (scene.first.head, offered.head)
        try await eventually("both legs are proposed") {
          // Nobody buys from an owner whose feed has been silent for three seconds.
          let ticks = (scene.maker.write([], after: last), silent.write([], after: lastSilent))
          scene.maker.push(ticks.0)
          silent.push(ticks.1)
          (last, lastSilent) = (ticks.0.head, ticks.1.head)
          return !scene.maker.proposals.isEmpty && !silent.proposals.isEmpty
        }
        scene.maker.push(scene.maker.accept(try #require(scene.maker.proposals.last), after: last))
        let held = try await eventually("the accepted leg is held") {
          try await renter.client.trades(.mine).first {
            $0.state == .held && $0.provider == scene.maker.identity.nodeID
          }
        }
        #expect(held.purchase != nil && held.heldBecause == TradeDocument.purchaseUndecided)
        for maker in [scene.maker, silent] { await maker.shutdown() }
      }
    }

    @Test("a maker that writes on without answering has not sold, and the renter's bid is free again")
    func withhold() async throws {
      try await TestMarket.with { market in
        let scene = try await Scene(on: market)
        let bid = try await scene.bid([scene.renters[0]])[0]
        let deadline = scene.maker.proposals[0].statement.deadline
        try await eventually("the deadline has passed", within: .seconds(30)) { Timestamp.machine > deadline + 1 }
        let held = try await eventually("the trade is held") {
          try await scene.renters[0].client.trades(.mine).first { $0.state == .held }
        }
        #expect(held.heldBecause == TradeDocument.makerSilent)
        scene.maker.push(scene.maker.write([], after: scene.first.head))
        try await eventually("the renter takes its reservation back") {
          try await scene.renters[0].client.trades(.mine).first?.state == .released
        }
        #expect(try await scene.renters[0].client.call(API.order, bid.id).state == .open)
        #expect(try await agreement(of: scene.renters).map(\.frozenFeeds) == [0, 0])
        await scene.maker.shutdown()
      }
    }
  }
}
