import Market
import MarketData
import NodeCrypto
import Testing

@testable import Standing

@Suite("A hundred sellers that follow the index")
struct FollowerTests {
  /// The index after 30 days from 2.00, in cents. Each hour buyers take the cheapest 30 of 100 followers.
  ///
  /// - Parameter outside: the price of 30 more sellers, who follow nobody.
  private func index(percent: ClosedRange<Int64>, isPlain: Bool = false, outside: Int64 = .max) -> Int64 {
    var chance = SplitMix64(seed: 1)
    var (index, time) = (Int64(2_000_000), Seller.monday)
    let factors = (0..<100).map { _ in 1_000_000 + 10_000 * Int64.random(in: percent, using: &chance) }
    var prices = factors.map { FollowedPrice(index: index, factor: $0, at: time) }
    let nodes = (0..<130).map { _ in NodeID.random(using: &chance) }
    var day: [SettledTrade] = []
    for _ in 0..<30 * 24 {
      time = time + .hour
      for seller in prices.indices { prices[seller].follow({ index }, factor: factors[seller], at: time) }
      let asks = (isPlain ? factors.map(index.scaled) : prices.map(\.micros)) + repeatElement(outside, count: 30)
      day =
        day.suffix(23 * 30)
        + zip(nodes, asks).sorted { $0.1 < $1.1 }.prefix(30).compactMap { node, micros in
          SettledTrade(
            id: .random(using: &chance), gpuClass: "h100", provider: node, buyer: .random(using: &chance),
            price: Price(micros: micros),
            gpuTime: GPUTime(gpuSeconds: 3600), time: time)
        }
      index = SpotIndex.point(at: time, of: day).price?.micros ?? 0
    }
    return (index + 5000) / 10_000
  }

  @Test("they neither chase each other down nor up, and meet a market that really falls")
  func table() {
    #expect([false, true].map { index(percent: -3 ... -3, isPlain: $0) } == [194, 32])
    #expect([false, true].map { index(percent: -10 ... -1, isPlain: $0) } == [182, 1])
    #expect([false, true].map { index(percent: 3...3, isPlain: $0) } == [206, 1189])
    #expect([false, true].map { index(percent: -3 ... -3, isPlain: $0, outside: 1_500_000) } == [150, 25])
  }

  @Test("a price follows a rise with its margin, meets a fall, and ignores what is small or within the hour")
  func single() {
    var price = FollowedPrice(index: 1000, factor: 900_000, at: .zero)
    let steps: [(minutes: Int64, index: Int64?)] = [(30, 2000), (60, 2000), (120, 1795), (180, nil), (240, 1500)]
    let seen = steps.map { minutes, index in
      price.follow({ index }, factor: 900_000, at: .zero + minutes * .minute)
      return price.micros
    }
    #expect(seen == [900, 1800, 1800, 1800, 1500])
  }
}
