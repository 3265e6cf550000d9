import Gossip
import Market
import PlayedMembers

/// A peer that has the market's feeds and makes up new keys, each with one expensive offer.
///
/// It claims the first ones in its comparisons, and pushes more for as long as it runs.
struct KeyFlood {
  /// The pushes that bring as many keys as were claimed. At the reference size that is 250 keys a second, a little more
  /// than a node verifies of one peer's pushes.
  private static let pushesToDouble = 800
  private static let pause = Duration.milliseconds(100)
  private static let price = Price(micros: 900_000_000)

  private let source: FeedSource
  private let pushing: Task<Void, Never>

  /// Dials the aged node and begins.
  init(in market: PlayedMarket) throws {
    let laboratory = market.laboratory
    let genesis = laboratory.genesis
    let claimed = concurrently(market.scale.floodKeys, using: &laboratory.generator) { _, generator in
      Self.feed(genesis: genesis, using: &generator)
    }
    let source = try FeedSource(
      market.peer.source.feeds + claimed, genesis: genesis, knownAddress: market.proxy.address, takesEntries: true,
      seed: laboratory.generator.next())
    source.connect(to: market.node.address)
    source.start()
    self.source = source
    let keysPerPush = max(1, claimed.count / Self.pushesToDouble)
    pushing = Task { [seed = laboratory.generator.next()] in
      var generator = SplitMix64(seed: seed)
      while (try? await Task.sleep(for: Self.pause)) != nil {
        source.publish((0..<keysPerPush).flatMap { _ in Self.feed(genesis: genesis, using: &generator) })
      }
    }
  }

  func stop() async {
    pushing.cancel()
    await source.stop()
  }

  private static func feed(genesis: Genesis, using generator: inout SplitMix64) -> [SignedEntry] {
    let now = Timestamp.present
    var feed = PlayedFeed(genesis: genesis, using: &generator)
    feed.place(Listing.offer(gpus: 1, price: price, from: now, days: 1, genesis: genesis), at: now)
    return feed.entries
  }
}
