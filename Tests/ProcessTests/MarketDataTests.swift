import Foundation
import Market
import NodeAPI
import NodeClient
import Testing

extension NodeProcessTests.TradeMade {
  @Suite("The spot index, candles and verifying over the API", .timeLimit(.minutes(5)))
  struct MarketDataTests {
    private let renter: TestNode
    private let provider: TestNode

    init() throws {
      let shared = try #require(FirstTrade.shared)
      (renter, provider) = (shared.renter, shared.provider)
    }

    @Test("both nodes show the same candle, with the price of the trade")
    func candles() async throws {
      let range = try #require(IntervalRange(spanMs: 86_400_000, intervalMs: 3_600_000))
      let candles = try await renter.client.call(
        API.candles, query: ["gpu_class": "h100-sxm-80g", "interval_ms": range.intervalMs, "count": range.count])
      #expect(candles.map(\.closeMicros).allSatisfy { $0 == 2_100_000 })
      #expect(candles.reduce(0) { $0 + $1.gpuSeconds } == 4 * 3 * 3600)
      #expect(candles.reduce(0) { $0 + $1.trades } == 1)
      #expect(
        try await provider.client.call(
          API.candles, query: ["gpu_class": "h100-sxm-80g", "interval_ms": range.intervalMs, "count": range.count])
          == candles)
      #expect(
        try await renter.client.call(
          API.candles, query: ["gpu_class": "a100-sxm-80g", "interval_ms": range.intervalMs, "count": range.count]
        ).isEmpty)
      let text = try await renter.command("candles", "h100-sxm-80g", "for", "6h")
      #expect(text.isSuccess)
      #expect(text.output.contains("2.10"))
    }

    @Test("two nodes are too few for an index, and the answer says how many there are")
    func index() async throws {
      // The window ends at the last full minute, and the trade may be more recent.
      let known = try await eventually("the trade is in the window", within: .seconds(90)) {
        let index = try await renter.client.call(API.currentIndex).first { $0.gpuClass == "h100-sxm-80g" }
        return index?.receipts == 1 ? index : nil
      }
      #expect(known.valueMicros == nil)
      #expect(known.identities == 2)
      #expect(known.gpuSeconds == 4 * 3 * 3600)
      #expect(known.timeMs.sinceEpoch % 60_000 == 0)
      let classes = try await renter.client.call(API.network).gpuClasses.map(\.id)
      #expect(try await renter.client.call(API.currentIndex).map(\.gpuClass) == classes)
      let range = try #require(IntervalRange(spanMs: 300_000, intervalMs: 60_000))
      let series = try await renter.client.call(
        API.indexHistory, query: ["gpu_class": "h100-sxm-80g", "interval_ms": range.intervalMs, "count": range.count])
      #expect(series.count == 5)
      #expect(series.map(\.timeMs) == series.map(\.timeMs).sorted())
      #expect(series.last?.receipts == 1)
      let text = try await renter.command("index")
      #expect(text.isSuccess)
      #expect(text.output.contains("too few nodes traded"))
    }

    @Test("the API verifies a receipt like the command, and refuses an altered one")
    func verify() async throws {
      let list = try await renter.command("receipts", "--json")
      let verdicts = try await renter.client.verify(Array(list.output.utf8))
      #expect(verdicts.map(\.valid) == [true])
      let altered = list.output.replacing("\"gpus\" : 4", with: "\"gpus\" : 8")
      let refused = try await renter.client.verify(Array(altered.utf8))
      #expect(refused.map(\.error) == ["decoded.gpus is 8; allowed: 4, as signed"])
      await #expect(throws: (any Error).self) { try await renter.client.verify(Array("[{".utf8)) }
      #expect(try await renter.client.verify(Array("[]".utf8)).isEmpty)
    }
  }
}

extension NodeClient {
  fileprivate func verify(_ file: [UInt8]) async throws -> [ReceiptVerdict] {
    var request = APIRequest(API.verify)
    request.body = file
    return try await answer(to: request)
  }
}
