import Gossip
import Market
import PlayedMembers
import Store

/// Members who have left and their trades.
///
/// They come in groups of one provider and nine renters. The renters buy from that provider and from the live ones in
/// turn, and all of them leave within minutes.
struct MarketHistory: Sendable {
  /// How long ago the trades were made.
  static let ages = 40 * Milliseconds.day...400 * Milliseconds.day
  private static let groupSize = 10
  /// The groups that one core signs before it writes them, which bounds the memory.
  private static let groupsPerBatch = 200
  private static let offeredGPUs = 64
  private static let offerDays: Int64 = 14
  private static let price = Price(micros: 2_500_000)

  let members: Int
  let trades: Int
  let providers: [PlayedProvider]
  let genesis: Genesis

  private var groups: Int { max(1, members / Self.groupSize) }

  /// Signs all feeds and writes them into a store.
  func write(to store: EntryStore, using generator: inout SplitMix64) throws {
    let now = Timestamp.present
    let batches = (groups + Self.groupsPerBatch - 1) / Self.groupsPerBatch
    let results = concurrently(batches, using: &generator) { batch, generator in
      var feeds: [[SignedEntry]] = []
      for group in batch * Self.groupsPerBatch..<min(groups, (batch + 1) * Self.groupsPerBatch) {
        feeds += self.feeds(ofGroup: group, now: now, using: &generator)
      }
      return Result { try store.append(feeds: feeds) }
    }
    for result in results { try result.get() }
  }

  /// The whole feeds of one group.
  func feeds(ofGroup group: Int, now: Timestamp, using generator: inout SplitMix64) -> [[SignedEntry]] {
    let tradeCount = trades.share(group, of: groups)
    var renters = (1..<members.share(group, of: groups)).map { _ in
      PlayedFeed(genesis: genesis, using: &generator)
    }
    var seller = PlayedFeed(genesis: genesis, using: &generator)
    var time = now - TimeSpan.random(in: Self.ages, using: &generator)
    let offer = Listing.offer(
      gpus: Self.offeredGPUs, price: Self.price, from: time, days: Self.offerDays, genesis: genesis)
    seller.place(offer, at: time)
    for trade in 0..<tradeCount {
      time = time + Milliseconds.second
      seller.tick(until: time)
      // Later leases are booked for later hours, so that the offer is never overfilled.
      let delay = Int64(trade / Self.offeredGPUs) * Milliseconds.hour
      let slots = Listing.slots(hours: 1, proposedAt: time + delay, genesis: genesis)
      let renter = trade % renters.count
      if trade.isMultiple(of: 2), let listing = seller.listing {
        seller.accept(renters[renter].rent(slots, from: listing, at: time))
      } else {
        let provider = providers[Int.random(in: providers.indices, using: &generator)]
        _ = renters[renter].rent(slots, from: provider.prunedListing(at: time, using: &generator), at: time)
      }
    }
    seller.cancel(at: time + Milliseconds.second)
    return ([seller] + renters).filter { !$0.entries.isEmpty }.map { feed in
      var feed = feed
      feed.close(now: now)
      return feed.entries
    }
  }
}

extension Int {
  /// What part `number` gets when this many things are divided into `parts` as evenly as possible.
  func share(_ number: Int, of parts: Int) -> Int { self * (number + 1) / parts - self * number / parts }
}
