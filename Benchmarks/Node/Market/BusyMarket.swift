import Gossip
import HeapModule
import Market
import NodeCrypto
import Settlement

/// The members of a market that trade all day, and what they publish as time passes.
struct BusyMarket {
  /// What a member publishes.
  enum News {
    case entry(SignedEntry)
    case heartbeat(Bulletin)
  }

  private enum Step: Hashable, Comparable {
    case trade
    /// A standing offer rolls on once a day, which replaces one that has sold this much.
    case renew(provider: Int)
    case restate(provider: Int)
    case close(renter: Int)
    case beat(provider: Int)
  }

  private struct Due: Comparable {
    let time: Timestamp
    let step: Step

    static func < (left: Self, right: Self) -> Bool { (left.time, left.step) < (right.time, right.step) }
  }

  /// With 50,000 trades a day, about 5,000 leases run at a time.
  private static let leaseHours: ClosedRange<Int64> = 1...4
  private static let closingMilliseconds = 11 * Milliseconds.minute

  let genesis: Genesis
  private(set) var providers: [PlayedFeed]
  private var renters: [PlayedFeed]
  private let meanGapMilliseconds: TimeSpan
  private var due = Heap<Due>()
  private var firstOffers: [News] = []
  private var generator: SplitMix64

  /// A market in which every provider has placed its offer at `start`. The first provider is the cheapest.
  init(_ scale: MarketScale, genesis: Genesis, start: Timestamp, seed: UInt64) {
    var generator = SplitMix64(seed: seed)
    self.genesis = genesis
    providers = (0..<scale.providers).map { _ in PlayedFeed(genesis: genesis, using: &generator) }
    renters = (0..<max(1, scale.leases)).map { _ in PlayedFeed(genesis: genesis, using: &generator) }
    meanGapMilliseconds = Milliseconds.day / Int64(max(1, scale.trades))
    for number in providers.indices {
      let phase = TimeSpan.random(in: 1...Milliseconds.day - 1, using: &generator)
      due.insert(Due(time: start + phase, step: .renew(provider: number)))
    }
    self.generator = generator
    for number in providers.indices {
      placeOffer(of: number, at: start)
      firstOffers += providers[number].takeEntries().map(News.entry)
    }
    due.insert(Due(time: start + 1, step: .trade))
  }

  /// Has the providers send heartbeats from `time` on. Until then, nobody listens.
  mutating func startHeartbeats(at time: Timestamp) {
    for number in providers.indices {
      let phase = TimeSpan.random(in: 0...genesis.liveness.intervalMilliseconds - 1, using: &generator)
      due.insert(Due(time: time + phase, step: .beat(provider: number)))
    }
  }

  /// What has been published since the last call, up to `end`.
  mutating func advance(to end: Timestamp) -> [News] {
    var news = exchange(&firstOffers, with: [])
    while let next = due.min, next.time <= end {
      due.removeMin()
      news += take(next.step, at: next.time)
    }
    return news
  }

  private mutating func take(_ step: Step, at time: Timestamp) -> [News] {
    switch step {
    case .trade: return trade(at: time)
    case .renew(let number):
      providers[number].cancel(at: max(time, providers[number].head.time))
      placeOffer(of: number, at: providers[number].head.time)
      due.insert(Due(time: time + Milliseconds.day, step: step))
      return providers[number].takeEntries().map(News.entry)
    case .restate(let number):
      providers[number].restateIfDue(at: time, isIdle: false)
      return providers[number].takeEntries().map(News.entry)
    case .close(let number):
      renters[number].restateIfDue(at: time, isIdle: true)
      return renters[number].takeEntries().map(News.entry)
    case .beat(let number): return beat(number, at: time)
    }
  }

  private mutating func trade(at time: Timestamp) -> [News] {
    due.insert(Due(time: time + TimeSpan.random(in: 1...meanGapMilliseconds * 2 - 1, using: &generator), step: .trade))
    let provider = Int.random(in: providers.indices, using: &generator)
    let renter = Int.random(in: renters.indices, using: &generator)
    guard let listing = providers[provider].listing else { preconditionFailure("a provider has no offer") }
    let start = max(time, providers[provider].head.time, renters[renter].head.time)
    let hours = Int64.random(in: Self.leaseHours, using: &generator)
    let sale = renters[renter].rent(
      Listing.slots(hours: hours, proposedAt: start, genesis: genesis), from: listing, at: start)
    providers[provider].accept(sale)
    due.insert(Due(time: start + Milliseconds.second, step: .restate(provider: provider)))
    due.insert(Due(time: start + Self.closingMilliseconds, step: .close(renter: renter)))
    let entries = renters[renter].takeEntries() + providers[provider].takeEntries()
    return entries.sorted { ($0.time, $0.sequence) < ($1.time, $1.sequence) }.map(News.entry)
  }

  /// An entry is a sign of life too, and puts the next heartbeat off.
  private mutating func beat(_ number: Int, at time: Timestamp) -> [News] {
    let feed = providers[number]
    let interval = genesis.liveness.intervalMilliseconds
    let isDue = feed.head.time + interval <= time
    due.insert(Due(time: (isDue ? time : feed.head.time) + interval, step: .beat(provider: number)))
    return isDue ? [.heartbeat(feed.heartbeat(at: time))] : []
  }

  private mutating func placeOffer(of number: Int, at time: Timestamp) {
    let price = Price(micros: number == 0 ? 2_000_000 : 2_200_000 + 1_000 * Int64(number))
    providers[number].place(Listing.offer(gpus: 32, price: price, from: time, days: 7, genesis: genesis), at: time)
  }
}
