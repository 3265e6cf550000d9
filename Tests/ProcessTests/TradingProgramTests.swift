import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeProcesses
import Testing

extension NodeProcessTests {
  @Suite("Programs that trade", .timeLimit(.minutes(10)))
  struct TradingProgramTests {
    private static let gpuClass = "h100-sxm-80g"
    private static let hour: TimeSpan = 3_600_000
    private static let day = 24 * hour
    /// The hours that the example quotes.
    private let start = Timestamp.present.roundedDown(to: day) + day * 2

    private func order(
      _ side: OrderDocument.Side, gpus: Int64 = 1, at cents: Int64, hours: Int64 = 1, tag: String? = nil
    )
      -> OrderRequest
    {
      var request = OrderRequest(side: side, gpuClasses: [Self.gpuClass], gpus: gpus, priceMicros: cents * 10_000)
      request.startMs = start
      request.endMs = start + hours * Self.hour
      request.tag = tag
      return request
    }

    private func token(on node: TestNode, _ change: (inout TokenRequest) -> Void) async throws -> NodeClient {
      var request = TokenRequest(spendMicros: 50_000_000)
      change(&request)
      var client = node.client
      client.token = try await node.client.call(API.createToken, body: request).secret
      return client
    }

    private func openOrders(_ client: NodeClient, tag: String? = nil) async throws -> Set<OrderID> {
      Set(try await client.call(API.orders, query: ["state": "open", "tag": tag]).map(\.id))
    }

    private func status(of request: () async throws -> some Any) async throws -> Int? {
      do { _ = try await request() } catch NodeClientError.problem(let problem) { return problem.status }
      return nil
    }

    @Test("a token sees and cancels only its own orders, by tag, and revoking it cancels the rest")
    func rights() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        let trader = try await token(on: node) { $0.mayTrade = true }
        let renter = try await token(on: node) { _ in }
        let owners = try await node.client.place(order(.bid, at: 100, tag: "a"))
        let first = try await trader.place(order(.bid, at: 101, tag: "a"))
        let second = try await trader.place(order(.bid, at: 102, tag: "b"))
        #expect(first.tag == "a")
        #expect(try await openOrders(trader) == [first.id, second.id])
        #expect(try await openOrders(node.client, tag: "a") == [owners.id])
        #expect(try await trader.call(API.activity).map(\.order) == [first.id.hex, second.id.hex])

        var cheaper = AmendRequest()
        cheaper.priceMicros = 10_000
        #expect(try await status { try await trader.call(API.cancelOrder, owners.id) } == 404)
        #expect(try await status { try await trader.call(API.amendOrder, owners.id, body: cheaper) } == 404)
        #expect(try await status { try await trader.place(order(.offer, at: 900)) } == 403)
        #expect(try await status { try await renter.place(order(.bid, at: 100)) } == 403)
        #expect(try await status { try await renter.call(API.cancelOrders, body: CancelRequest()) } == 403)

        var request = CancelRequest()
        request.tag = "a"
        #expect(try await trader.call(API.cancelOrders, body: request).map(\.id) == [first.id])
        #expect(try await openOrders(node.client) == [owners.id, second.id])
        let budget = TokenBudgetRequest(spendMicros: 1_000_000, periodMs: nil)
        _ = try await node.client.call(API.setTokenBudget, "token-1", body: budget)
        try await eventually("a bid beyond the new budget is cancelled") { try await openOrders(trader).isEmpty }
        _ = try await trader.place(order(.bid, at: 100))
        _ = try await node.client.call(API.revokeToken, "token-1")
        try await eventually("its bid is cancelled") { try await openOrders(node.client) == [owners.id] }
      }
    }

    @Test("a cursor outlives a restart, and is void after a restore")
    func cursor() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        _ = try await node.client.place(order(.bid, at: 100))
        let cursor = try #require(try await node.client.call(API.activity).last?.cursor)
        try await node.kill()
        try await node.start()
        let later = try await node.client.place(order(.bid, at: 101, tag: "a"))
        #expect(try await node.client.call(API.activity, query: ["after": cursor]).map(\.order) == [later.id.hex])

        _ = try await node.stop()
        let store = URL(filePath: node.file("store.sqlite"))
        try FileManager.default.copyItem(at: store, to: URL(filePath: node.file("copy")))
        try node.removeStore()
        try FileManager.default.moveItem(at: URL(filePath: node.file("copy")), to: store)
        try node.launch()
        try await eventually("the node answers") { (try? await node.client.call(API.status)) != nil }
        #expect(try await status { try await node.client.call(API.activity, query: ["after": cursor]) } == 410)
        #expect(try await node.client.call(API.activity, query: ["after": "start"]).last?.tag == "a")
      }
    }

    @Test("random orders and amendments never take a token beyond its limits", arguments: [nil, 1500] as [TimeSpan?])
    func limits(periodMs: TimeSpan?) async throws {
      try await TestMarket.with { market in
        let pair = try await SharedMarket(on: market)
        let selling = TokenSellingDocument(lowestPriceMicros: 150_000, gpuSeconds: 12 * 3600)
        let client = try await token(on: pair.first) {
          $0.spendMicros = 1_000_000
          $0.periodMs = periodMs
          $0.selling = selling
        }
        var generator = SplitMix64(seed: UInt64(periodMs ?? 0))
        func draw(_ range: ClosedRange<Int64>) -> Int64 { .random(in: range, using: &generator) }
        var refusals = 0
        for _ in 0..<150 {
          let side: OrderDocument.Side = draw(0...1) == 0 ? .bid : .offer
          var request = order(
            side, gpus: draw(1...4), at: side == .bid ? draw(2...12) : draw(13...20), hours: draw(1...2))
          request.split = side == .bid ? true : nil
          let open = try await client.call(API.orders, query: ["state": "open"])
          let refusal: Int?
          if let chosen = open.randomElement(using: &generator), draw(0...2) > 0 {
            var change = AmendRequest()
            change.gpus = draw(1...6)
            change.priceMicros = 10_000 * (chosen.side == .bid ? draw(2...12) : draw(13...20))
            let cancels = draw(0...3) == 0
            var taker = order(chosen.side == .bid ? .offer : .bid, at: chosen.side == .bid ? 1 : 30)
            taker.endMs = chosen.endMs
            taker.timeInForce = "ioc"
            let racing = draw(0...2) == 0 ? taker : nil
            async let taken: OrderDocument? = if let racing { try? await pair.second.client.place(racing) } else { nil }
            refusal = try await status {
              cancels
                ? try await client.call(API.cancelOrder, chosen.id)
                : try await client.call(API.amendOrder, chosen.id, body: change)
            }
            _ = await taken
          } else {
            refusal = try await status { try await client.place(request) }
          }
          if refusal == 403 { refusals += 1 }
        }
        _ = try await client.call(API.cancelOrders, body: CancelRequest())
        try await agreement(of: [pair.first, pair.second])

        let fills = try await client.call(API.activity, query: ["limit": 1000]).filter { $0.kind == .filled }
        #expect(refusals > 0 && Set(fills.compactMap(\.terms?.side)) == [.bid, .offer])
        for last in fills {
          let period = fills.filter { (0..<(periodMs ?? .max)).contains(last.timeMs - $0.timeMs) }
          let sales = period.compactMap(\.terms).filter { $0.side == .offer }
          #expect(period.filter { $0.terms?.side == .bid }.compactMap(\.amountMicros).reduce(0, +) <= 1_000_000)
          #expect(sales.map { $0.gpus * ($0.endMs - $0.startMs) / 1000 }.reduce(0, +) <= selling.gpuSeconds)
          #expect(sales.allSatisfy { $0.priceMicros >= selling.lowestPriceMicros })
        }
      }
    }

    @Test(
      "the example keeps its position and leaves no quote behind, whenever it or its node is killed",
      .enabled(if: TestPython.isInstalled, "needs Python"))
    func marketMaker() async throws {
      try await TestMarket.with { market in
        let pair = try await SharedMarket(on: market)
        let (node, customer) = (pair.first, pair.second)
        let client = try await token(on: node) {
          $0.selling = TokenSellingDocument(lowestPriceMicros: 10_000, gpuSeconds: 10_000 * 3600)
        }
        let folder = try TemporaryDirectory()
        let variables = [
          "P2PNODE_DATA": node.directory, "P2PNODE_TOKEN": client.token ?? "", "PYTHONDONTWRITEBYTECODE": "1",
          "PYTHONPATH": TestPython.root + "/Packaging/python",
        ]
        func launch() throws -> ChildProcess {
          try ChildProcess(
            executable: TestPython.path,
            arguments: [
              TestPython.root + "/Examples/market_maker.py", Self.gpuClass, "0.02", folder.file("state.json"),
            ],
            environment: NodeBinary.environment.merging(variables) { $1 }, input: .file("/dev/null"),
            output: folder.file("log"), error: folder.file("log"))
        }
        func take(_ side: OrderDocument.Side, from quote: OrderDocument) async throws -> OrderDocument {
          var request = order(side, at: side == .bid ? 100 : 1)
          request.startMs = quote.startMs
          request.endMs = quote.endMs
          request.timeInForce = "ioc"
          return try await customer.client.place(request)
        }
        func quotes() async throws -> [OrderDocument] {
          try await customer.client.call(API.orders, query: ["scope": "all"]).filter { !$0.own }
        }

        var maker = try launch()
        defer { maker.send(SIGKILL) }
        var generator = SplitMix64(seed: 7)
        for victim in ["program", "node", "both", "program", "node"].shuffled(using: &generator) {
          let quote = try await eventually("it quotes both sides") {
            let quotes = try await quotes()
            return Set(quotes.map(\.side)).count == 2 ? quotes[0] : nil
          }
          #expect(quote.tag == nil)
          for _ in 0..<Int.random(in: 1...3, using: &generator) {
            let taker = try await take(Bool.random(using: &generator) ? .bid : .offer, from: quote)
            // Otherwise the kill comes in the middle of the trade.
            if Bool.random(using: &generator) {
              _ = try await customer.client.call(API.order, taker.id, query: ["wait_ms": 5000])
            }
          }
          if victim == "program",
            let sale = try await customer.client.trades(.mine).last(where: { $0.role == .buyer && $0.state == .settled }
            )
          {
            _ = try await customer.command("end", sale.id.hex, "--yes")
          }
          if victim != "node" { maker.send(SIGKILL) }
          if victim != "program" { try await node.kill() }
          let late = victim == "both" ? try await take(.bid, from: quote) : nil
          if victim != "program" { try await node.start(peers: [try await customer.address()]) }
          if victim != "node" {
            try await eventually("its quotes are gone") { try await quotes().isEmpty }
            if let late { #expect(try await customer.client.call(API.order, late.id).gpusTraded == 0) }
            maker = try launch()
          }
          try await eventually("its position is the node's") {
            let position = try await client.call(API.position)
            let net = position.hours.map(\.gpuSeconds).reduce(0, +) - position.sales.map(\.gpuSeconds).reduce(0, +)
            let saved = try? Data(contentsOf: URL(filePath: folder.file("state.json")))
            let state = try saved.map { try JSONSerialization.jsonObject(with: $0) } as? [String: Any]
            return state?["gpu_hours"] as? Double == Double(net) / 3600
          }
        }
        let kinds = try await client.call(API.activity, query: ["limit": 1000]).map(\.kind)
        #expect(kinds.contains(.filled) && kinds.contains(.ended))
        let log = try String(contentsOfFile: folder.file("log"), encoding: .utf8)
        #expect(!log.contains("Traceback"), "\(log)")
      }
    }
  }
}
