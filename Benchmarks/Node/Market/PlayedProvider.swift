import Gossip
import Market
import NodeCrypto

/// A provider that has been selling since before the market's history began. Only the end of its feed is ever written.
struct PlayedProvider: Sendable {
  /// A part of the provider's feed that begins with a checkpoint, and the feeds of the renters of its running leases.
  struct Excerpt: Sendable {
    var feed: PlayedFeed
    var renters: [[SignedEntry]]
  }

  private static let leaseHours: Int64 = 12
  /// How long ago the running leases were bought.
  private static let leaseAges = 2 * Milliseconds.minute...4 * Milliseconds.hour
  /// An offer lasts for longer than the longest excerpt, and stays within the laboratory's horizon.
  private static let offerDays: Int64 = 28

  let identity: Identity
  let price: Price
  private let genesis: Genesis
  private let since: Timestamp
  /// Its place among all providers, from 0 to below 1. It spreads their entries and checkpoints evenly.
  private let phase: Double

  /// Provider `number` of `count`. The first one is the cheapest by far.
  init(
    _ number: Int, of count: Int, now: Timestamp, genesis: Genesis, using generator: inout SplitMix64
  ) {
    self.genesis = genesis
    identity = Identity(seed: Digest.random(using: &generator).bytes)
    price = Price(micros: number == 0 ? 2_000_000 : 2_200_000 + 1_000 * Int64(number))
    since = now - MarketHistory.ages.upperBound - Milliseconds.day
    phase = (Double(number) + 0.5) / Double(count)
  }

  /// What the provider offered at a time whose entries all nodes have pruned.
  func prunedListing(at time: Timestamp, offer: OrderID? = nil, using generator: inout SplitMix64) -> Listing {
    Listing(
      seller: identity, offer: offer ?? .random(using: &generator), price: price, sequence: sequence(at: time) - 1,
      entry: .random(using: &generator))
  }

  /// What a node holds of the feed at `now`: everything from the last but one checkpoint on.
  func excerpt(at now: Timestamp, leases: Int, using generator: inout SplitMix64) throws -> Excerpt {
    let cycle = Double(FeedRhythm.entriesPerCheckpoint) * Double(FeedRhythm.entryIntervalMilliseconds)
    let start = now - TimeSpan(Int64(cycle * (1 + phase)))
    let times = (0..<leases).map { _ in now - TimeSpan.random(in: Self.leaseAges, using: &generator) }.sorted()
    var renters: [[SignedEntry]] = []
    func rent(from listing: Listing, at time: Timestamp, using generator: inout SplitMix64) -> PlayedSale {
      var renter = PlayedFeed(genesis: genesis, using: &generator)
      let slots = Listing.slots(hours: Self.leaseHours, proposedAt: time, genesis: genesis)
      let sale = renter.rent(slots, from: listing, at: time)
      renter.close(now: now)
      renters.append(renter.entries)
      return sale
    }

    var offer = standingOffer(placedAt: start - Milliseconds.day, gpus: max(8, leases + 1))
    for time in times where time < start {
      let listing = prunedListing(at: time, offer: offer.id, using: &generator)
      offer.take(rent(from: listing, at: time, using: &generator).slots)
    }
    var feed = try PlayedFeed(
      of: identity, prunedThrough: sequence(at: start), at: start, counts: earlierCounts, offer: offer,
      genesis: genesis)
    for time in times where time >= start {
      feed.tick(until: time)
      guard let listing = feed.listing else { preconditionFailure("a provider has no offer") }
      feed.accept(rent(from: listing, at: time, using: &generator))
    }
    feed.tick(until: now)
    return Excerpt(feed: feed, renters: renters)
  }

  private func sequence(at time: Timestamp) -> UInt64 { UInt64((time - since) / FeedRhythm.entryIntervalMilliseconds) }

  private func standingOffer(placedAt time: Timestamp, gpus: Int) -> PlayedOffer {
    let offer = Listing.offer(gpus: gpus, price: price, from: time, days: Self.offerDays, genesis: genesis)
    return PlayedOffer(offer, by: identity.nodeID, sequence: sequence(at: time), at: time, genesis: genesis)
  }

  /// The record of the pruned entries. No node can check it, and it is the same for all, so that the price decides.
  private var earlierCounts: FeedCounts {
    var counts = FeedCounts()
    counts.since = since
    counts.accepts = 100
    counts.settled = counts.accepts
    counts.sold = GPUTime(gpuSeconds: Int64(counts.settled) * 3600)
    return counts
  }
}
