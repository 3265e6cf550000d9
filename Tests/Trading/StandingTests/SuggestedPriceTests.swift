import Foundation
import Market
import MarketFiles
import NodeAPI
import NodeCrypto
import TestFiles
import Testing

@testable import MarketData
@testable import Standing

@Suite("Suggested prices")
struct SuggestedPriceTests {
  private static let testnet = repositoryRoot.appending(path: "Testnet")
  /// Its reference price is 0.3713 USD.
  private static let known = "rtx4090-24g"
  private static let unknown = "a100-sxm-80g"

  private func file(_ name: String) throws -> String {
    try String(contentsOf: Self.testnet.appendingPathComponent(name), encoding: .utf8)
  }

  private func genesis(currency: String = "USD", tick: Int64 = 100) throws -> Genesis {
    let text = try file("network.json").replacing("\"USD\"", with: "\"\(currency)\"")
      .replacing("\"price_tick_micros\": 100", with: "\"price_tick_micros\": \(tick)")
    return try Genesis(file: Array(text.utf8))
  }

  /// The suggestion in words, such as `0.35 offers`.
  ///
  /// - Parameter asks: the prices of each provider, in micro-units.
  private func suggestion(
    _ gpuClass: String = known, index: Int64? = nil, asks: [[Int64]] = [], in market: Genesis? = nil
  ) throws -> String? {
    let offers = try asks.enumerated().flatMap { number, prices in
      let provider = try #require(NodeID(hex: String(repeating: "\(number)", count: 64)))
      return prices.map { SuggestedPrice.Ask(provider: provider, price: Price(micros: $0)) }
    }
    let market = try market ?? genesis()
    guard let found = SuggestedPrice.of(gpuClass, index: index.map(Price.init), asks: offers, genesis: market) else {
      return nil
    }
    try OrderRules.check(Price(micros: found.priceMicros), genesis: market)
    return "\(Market.Decimal.format(micros: found.priceMicros)) \(found.basis)"
  }

  @Test("the reference prices are the medians of the asking prices in the data file")
  func references() throws {
    let files = try MarketData.Files(
      classes: file("data/gpu-classes.csv"), offers: file("data/gpu-offers.csv"), demand: file("data/gpu-demand.csv"))
    let offers = try MarketData(files, genesis: genesis()).offers
    let medians = Dictionary(grouping: offers, by: \.gpuClass).mapValues { offers in
      let prices = offers.map(\.priceMicros).sorted()
      return (prices[(prices.count - 1) / 2] + prices[prices.count / 2]) / 2
    }
    #expect(ReferencePrices.micros == medians)
  }

  @Test("the index comes before offers, and offers before the reference price")
  func order() throws {
    #expect(try suggestion(index: 610_000, asks: [[500_000]]) == "0.61 index")
    #expect(try suggestion(asks: [[500_000]]) == "0.50 offers")
    #expect(try suggestion() == "0.37 reference")
    #expect(try suggestion(Self.unknown) == nil)
  }

  @Test("without a reference price, strangers cannot make a suggestion")
  func noReference() throws {
    #expect(try suggestion(index: 400_000, asks: [[400_000]], in: genesis(currency: "EUR")) == nil)
    #expect(try suggestion(Self.unknown, index: 400_000, asks: [[400_000]]) == nil)
  }

  @Test("no number of keys moves the price out of its bounds", arguments: [100, 185_000, 1_114_000] as [Int64])
  func outliers(price: Int64) throws {
    let absurd = Array(repeating: [price], count: 9)
    #expect(try suggestion(index: price, asks: absurd) == "0.37 reference")
    #expect(try suggestion(index: price, asks: absurd + [[500_000]]) == "0.50 offers")
  }

  @Test("each provider counts with its lowest price")
  func median() throws {
    #expect(try suggestion(asks: [[900_000, 400_000], [600_000]]) == "0.50 offers")
  }

  @Test("a price is rounded to cents or two digits, and to what the market allows")
  func rounding() throws {
    #expect(try suggestion(index: 1_104_999) == "1.10 index")
    #expect(try suggestion("rtx3080-10g") == "0.093 reference")
    #expect(try suggestion(index: 400_000, in: genesis(tick: 250_000)) == "0.50 index")
    #expect(try suggestion(in: genesis(tick: 1_000_000)) == "1.00 reference")
  }
}
