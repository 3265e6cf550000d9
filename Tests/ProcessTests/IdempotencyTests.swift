import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import Testing

extension NodeProcessTests {
  @Suite("Idempotency keys", .serialized, .timeLimit(.minutes(5)))
  struct IdempotencyTests {
    private static let rounds = 8
    private static let ordersPerRound = 5

    @Test("requests with one key, at the same time, later or after a restart, place one order")
    func oneOrder() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        let request = OrderRequest.offer(gpus: 8, priceMicros: 2_000_000)
        let ids = try await withThrowingTaskGroup { group in
          for _ in 0..<10 { group.addTask { try await node.client.place(request, key: "monday/1").id } }
          return try await group.reduce(into: Set<OrderID>()) { $0.insert($1) }
        }
        let id = try #require(ids.first)
        #expect(ids.count == 1)
        #expect(try await node.client.place(request, key: "monday/1").id == id)
        #expect(try await node.client.place(request, key: "monday/2").id != id)
        #expect(try await node.client.place(request).id != id)
        _ = try await node.client.call(API.cancelOrder, id)
        try await node.kill()
        try await node.start()
        let again = try await node.client.place(request, key: "monday/1")
        #expect(again.id == id && again.state == .cancelled, "the order as it is now")
        #expect(try await node.client.call(API.orders).count == 3)

        for (key, other, kind) in [
          ("monday/1", OrderRequest.offer(gpus: 7, priceMicros: 2_000_000), "idempotency"),
          ("", request, "bad-request"), (String(repeating: "k", count: 256), request, "bad-request"),
        ] {
          let error = await #expect(throws: NodeClientError.self) { _ = try await node.client.place(other, key: key) }
          guard case .problem(let problem)? = error else {
            Issue.record("\(String(describing: error))")
            continue
          }
          #expect(problem.type == "urn:p2pnode:\(kind)" && problem.status == (kind == "idempotency" ? 422 : 400))
        }
        // A refused request leaves its key free.
        var bad = request
        bad.gpus = 0
        await #expect(throws: NodeClientError.self) { _ = try await node.client.place(bad, key: "monday/3") }
        _ = try await node.client.place(request, key: "monday/3")
      }
    }

    @Test("a share and a token are granted once for each key, at the same time and across a crash")
    func otherRoutes() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        let client = NodeClient(dataDirectory: node.directory, retryPauses: [])
        let end = try await client.call(API.status).timeMs + 86_400_000
        @Sendable func grant(_ basisPoints: Int64, key: String) async throws -> ClaimDocument {
          var share = ClaimRequest(.share)
          share.node = String(repeating: "ab", count: 32)
          share.basisPoints = basisPoints
          share.endMs = end
          var request = APIRequest(API.grantClaim, body: share)
          request.idempotencyKey = key
          return try await client.answer(to: request)
        }
        var tokenRequest = APIRequest(API.createToken, body: TokenRequest(spendMicros: 1))
        tokenRequest.idempotencyKey = "token"

        // A refused request leaves its key free.
        await #expect(throws: NodeClientError.self) { try await grant(20_000, key: "share") }
        let ids = try await withThrowingTaskGroup(of: String.self) { group in
          for _ in 0..<10 { group.addTask { try await grant(1000, key: "share").id } }
          return try await group.reduce(into: Set<String>()) { $0.insert($1) }
        }
        let token: TokenDocument = try await client.answer(to: tokenRequest)
        try await node.kill()
        try await node.start()

        #expect(try await [grant(1000, key: "share").id] == ids)
        let repeated: TokenDocument = try await client.answer(to: tokenRequest)
        #expect(repeated.name == token.name && token.secret != nil && repeated.secret == nil)
        for key in ["share", "token"] {
          let error = await #expect(throws: NodeClientError.self) { try await grant(2000, key: key) }
          #expect(error?.problem.type == "urn:p2pnode:idempotency")
        }
        #expect(try await client.call(API.claims).count == 1)
        #expect(try await client.call(API.tokens).count == 1)
      }
    }

    @Test("repeating the requests after a node was killed while placing orders places each order once")
    func killedInBetween() async throws {
      try await TestMarket.with { market in
        var generator = SplitMix64(seed: 17)
        // A restarted node asks a peer where its feed ends.
        let (other, node) = (try market.node("other"), try market.node("node"))
        try await other.start()
        let address = try await other.address()
        try await node.start(peers: [address])
        var expected = 0
        for round in 0..<Self.rounds {
          let keys = (0..<Self.ordersPerRound).map { "\(round)-\($0)" }
          let questions = Int.random(in: 0...12, using: &generator)
          await withTaskGroup { group in
            for (number, key) in keys.enumerated() {
              let request = OrderRequest.offer(gpus: Int64(number + 1), priceMicros: Int64(round + 1) * 1_000_000)
              group.addTask { _ = try? await node.client.place(request, key: key) }
            }
            // A random number of requests makes the moment of the kill random without a clock.
            for _ in 0..<questions { _ = try? await node.client.call(API.status) }
            try? await node.kill()
            _ = try? await node.start(peers: [address])
          }
          expected += keys.count
          for (number, key) in keys.enumerated() {
            let request = OrderRequest.offer(gpus: Int64(number + 1), priceMicros: Int64(round + 1) * 1_000_000)
            _ = try await node.client.place(request, key: key)
          }
          #expect(try await node.client.call(API.orders).count == expected, "round \(round)")
        }
      }
    }

    @Test("a client that has lost its connection repeats the request, which places one order")
    func clientRetries() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        let request = OrderRequest.offer(gpus: 8, priceMicros: 2_000_000)
        // The node may take long to start on a busy machine.
        let pauses = [Duration](repeating: .milliseconds(500), count: 240)
        let client = NodeClient(dataDirectory: node.directory, retryPauses: pauses)
        // A connection to a stopped process is made, but never answered.
        node.send(SIGSTOP)
        try await eventually("the node has stopped") { try node.isStopped }
        async let placed = client.place(request)
        try await eventually("the request is on its way") { try node.hasWaitingConnection }
        try await node.kill()
        try await node.start()
        #expect(try await placed.state == .open)
        #expect(try await node.client.call(API.orders).count == 1)
      }
    }
  }
}
