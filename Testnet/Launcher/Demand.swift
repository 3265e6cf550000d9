import Market
import MarketFiles
import NodeAPI

/// Turns the jobs of the real trace into an endless series of bids, at a pace that a person can follow.
///
/// Most bids wait in the book below the best offer. Few buy, because each lease is a real container on this computer.
struct Demand: Sendable {
  /// GPUs that a bid may hold until a time.
  private struct Claim {
    let gpuClass: String
    let gpus: Int64
    let endMs: Timestamp
  }

  /// The trace's pauses and durations are kept within these.
  private static let pausesMs: ClosedRange<TimeSpan> = 10_000...25_000
  private static let durationsMs: ClosedRange<TimeSpan> = 240_000...900_000
  /// How long a bid stays in the book.
  private static let restingMs: TimeSpan = 300_000
  /// One bid in so many pays the asking price.
  private static let bidsPerPurchase: Int = 5
  /// The first bids come at once, and every second one of them buys, so that the market does not start empty.
  private static let openingBids: Int = 6
  /// What the other bids offer, as a percentage of the best offer.
  private static let lowPercentages: ClosedRange<Int64> = 80...98

  private let jobs: [Job]
  private let genesis: Genesis
  private var generator: SplitMix64
  private var position: Int
  private var count: Int = 0
  private var claims: [Claim] = []

  /// - Parameter jobs: at least one.
  init(jobs: [Job], genesis: Genesis, seed: UInt64) {
    self.jobs = jobs
    self.genesis = genesis
    generator = SplitMix64(seed: seed)
    position = Int(generator.uniform(in: 0...Int64(jobs.count - 1)))
  }

  /// The next job's bid, or nil if the machines have no room for it, and the pause until the job after it.
  ///
  /// - Parameter machines: those that are on sale now.
  mutating func next(among machines: [MachineOffer], nowMs: Timestamp) -> (bid: OrderRequest?, pauseMs: TimeSpan) {
    let job = jobs[position]
    position = (position + 1) % jobs.count
    count += 1
    let isOpening = count <= Self.openingBids
    let pauseMs = (TimeSpan.second * (jobs[position].submitSeconds - job.submitSeconds)).clamped(to: Self.pausesMs)
    let buys = count.isMultiple(of: isOpening ? 2 : Self.bidsPerPurchase)
    return (bid(for: job, buying: buys, among: machines, nowMs: nowMs), isOpening ? 0 : pauseMs)
  }

  private mutating func bid(for job: Job, buying: Bool, among machines: [MachineOffer], nowMs: Timestamp)
    -> OrderRequest?
  {
    claims.removeAll { $0.endMs <= nowMs }
    let mix = ClassMix(offers: machines, genesis: genesis)
    guard let supply = mix.draw(gpus: job.gpus, using: &generator) else { return nil }
    let slotMs = genesis.slotMilliseconds
    let durationMs = max(
      slotMs, (TimeSpan.second * job.durationSeconds).clamped(to: Self.durationsMs) / slotMs * slotMs)
    let withinMs = durationMs + Self.restingMs
    var priceMicros = supply.asks.upperBound
    if buying {
      // With a GPU of each class that no bid can hold, there is always a machine for the person at the console.
      let held = claims.filter { $0.gpuClass == supply.gpuClass }.reduce(0) { $0 + $1.gpus }
      guard held + job.gpus < supply.gpus else { return nil }
      claims.append(Claim(gpuClass: supply.gpuClass, gpus: job.gpus, endMs: nowMs + withinMs + slotMs))
    } else {
      let tick = genesis.limits.priceTickMicros
      priceMicros = supply.asks.lowerBound * generator.uniform(in: Self.lowPercentages) / 100 / tick * tick
    }
    var request = OrderRequest(side: .bid, gpuClasses: [supply.gpuClass], gpus: job.gpus, priceMicros: priceMicros)
    request.durationMs = durationMs
    request.withinMs = withinMs
    return request
  }
}

extension TimeSpan {
  fileprivate func clamped(to range: ClosedRange<TimeSpan>) -> TimeSpan {
    Swift.min(Swift.max(self, range.lowerBound), range.upperBound)
  }
}
