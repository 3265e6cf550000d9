import Market
import NodeAPI
import NodeConsole
import NodeCrypto
import TestIdentifiers
import Testing

@testable import APIFixtures

@Suite("Market data as a person reads it")
struct MarketDataTextTests {
  private let text = DocumentText(network: network, now: noon, calendar: utc, colours: false)

  private func index(_ gpuClass: String, _ valueMicros: Int64?, receipts: Int) -> IndexDocument {
    IndexDocument(
      gpuClass: gpuClass, valueMicros: valueMicros, windowMs: 24 * hour, gpuSeconds: Int64(receipts) * 3600,
      receipts: receipts, identities: 2 * receipts, timeMs: noon)
  }

  @Test("the index shows what was traded, and why a value is missing")
  func index() {
    let classes = [
      index("h100-sxm-80g", 2_194_301, receipts: 40), index("h100-nvl-94g", nil, receipts: 2),
      index("rtx4090-24g", nil, receipts: 0),
    ]
    #expect(
      text.index(classes) == """
        CLASS            INDEX   GPUH  TRADES  NODES
        h100-sxm-80g  2.194301  40.00      40     80
        h100-nvl-94g  -          2.00       2      4
        USD per GPU-hour over the 1d until Mon 12:00:00. A dash means that too few nodes traded to compute an index.
        """)
    #expect(
      text.index([index("h100-sxm-80g", nil, receipts: 0)])
        == "Nothing was traded in the 1d until Mon 12:00:00. Run `book` to see the market.")
  }

  @Test("candles have a row for each interval with a trade")
  func candles() throws {
    let range = try #require(IntervalRange(spanMs: 24 * hour, intervalMs: nil))
    let candle = CandleDocument(
      startMs: noon, endMs: noon + hour, openMicros: 2_000_000, highMicros: 2_500_000,
      lowMicros: 1_900_000, closeMicros: 2_100_000, gpuSeconds: 5400, trades: 3)
    #expect(
      text.candles([candle], gpuClass: "h100-sxm-80g", range: range) == """
        FROM          OPEN  HIGH   LOW  CLOSE  GPUH  TRADES
        Mon 12:00:00  2.00  2.50  1.90   2.10  1.50       3
        USD per GPU-hour. Each row covers 1h; intervals without known trades are omitted.
        """)
    #expect(
      text.candles([], gpuClass: "h100-sxm-80g", range: range)
        == "No h100-sxm-80g was traded in the last 1d. Run `book h100-sxm-80g` to see its orders.")
  }

  @Test("a fill is one line, without control characters from peers")
  func fill() {
    var trade = TradeDocument(
      id: .init(String(repeating: "1a", count: 32)), state: .settled, role: .buyer,
      offer: .init(String(repeating: "0f", count: 32)),
      bid: .init(String(repeating: "0b", count: 32)), provider: .init(String(repeating: "aa", count: 32)),
      buyer: .init(String(repeating: "bb", count: 32)), taker: "buyer", gpuClass: "h100-sxm-80g", gpus: 4,
      startMs: noon, endMs: noon + hour, priceMicros: 2_100_000, totalMicros: 8_400_000,
      currency: "USD", deadlineMs: noon, settledMs: noon)
    #expect(
      text.fill(trade)
        == "bought 4 x h100-sxm-80g at 2.10, Mon 12:00:00 to Mon 13:00:00, for 8.40 USD, from aaaaaaaaaa, "
        + "order 0b0b0b0b0b, trade 1a1a1a1a1a")
    trade.role = .provider
    trade.gpuClass = "h100\u{1B}[2J"
    #expect(text.fill(trade).hasPrefix("sold 4 x h100\u{FFFD}[2J at 2.10, "))
    #expect(text.fill(trade).hasSuffix("to bbbbbbbbbb, order 0f0f0f0f0f, trade 1a1a1a1a1a"))
  }
}
