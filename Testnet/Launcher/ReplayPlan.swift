import Market
import MarketFiles
import NodeAPI

/// Which orders the nodes of a testnet place, and when. The same data, options and seed give the same plan.
struct ReplayPlan: Sendable {
  /// A machine that is on sale from the start.
  struct PlannedOffer: Hashable, Sendable {
    /// The machine.
    let machine: MachineOffer

    /// The standing offer that keeps it on sale.
    var standing: StandingOfferDocument {
      var offer = StandingOfferDocument(
        gpus: "\(machine.gpus) \(machine.gpuClass)", price: Decimal.format(micros: machine.priceMicros))
      (offer.ahead, offer.region) = (
        DurationText.format(ReplayPlan.offerWindowMilliseconds), machine.region
      )
      return offer
    }
  }

  /// A bid to place during the replay.
  struct PlannedBid: Hashable, Sendable {
    /// Milliseconds from the start of the replay.
    let offsetMilliseconds: TimeSpan
    /// The class's id.
    let gpuClass: String
    /// GPUs, wanted in one piece.
    let gpus: Int64
    /// The length of the run, in whole slots.
    let durationMilliseconds: TimeSpan
    /// The limit in micro-units per GPU-hour, rounded down to a price that the network allows.
    let priceMicros: Int64
    /// How long after the bid is placed its run may start, in milliseconds.
    let leadMilliseconds: TimeSpan

    /// The request for the node's API at the time `now`, in milliseconds since 1970.
    func request(now: Timestamp) -> OrderRequest {
      var request = OrderRequest(side: .bid, gpuClasses: [gpuClass], gpus: gpus, priceMicros: priceMicros)
      request.startMs = leadMilliseconds > 0 ? now + leadMilliseconds : nil
      request.durationMs = durationMilliseconds
      request.withinMs = durationMilliseconds + ReplayPlan.slackMilliseconds
      return request
    }
  }

  /// The length of a slot on a real market in seconds. One slot of the testnet stands for it.
  static let realSlotSeconds: Int64 = 900
  /// The length of each offer's window: 12 h.
  static let offerWindowMilliseconds: TimeSpan = 12 * 3_600_000
  /// The longest run that a bid asks for: 6 h.
  static let longestRunMilliseconds: TimeSpan = 6 * 3_600_000
  /// By how much a bid's window is longer than its run: 4 h.
  static let slackMilliseconds: TimeSpan = 4 * 3_600_000
  /// Where providers deliver, from when on the first job is wanted: in 1 h. Until then their workers serve whoever buys at
  /// the console.
  static let firstLeadMilliseconds: TimeSpan = 3_600_000
  /// Over how long the jobs' starts are spread then: 4 h. Containers start one by one instead of hundreds at once.
  static let leadSpanMilliseconds: TimeSpan = 4 * 3_600_000

  /// The offers, in the data's order.
  let offers: [PlannedOffer]
  /// The bids by time.
  let bids: [PlannedBid]
  /// How many jobs were cut to ``longestRunMilliseconds``.
  let cutJobs: Int
  /// The seed of the draws.
  let seed: UInt64
  /// What keeps arriving in a living market, which has no ``bids``; nil in a replay.
  let demand: Demand?

  /// A plan for a living market, with one small machine for each provider. The data must have a job.
  init(livingWithProviders count: Int, data: MarketData, genesis: Genesis, seed: UInt64) {
    self.seed = seed
    offers = Listings.machines(forProviders: count, among: data.offers).map(PlannedOffer.init)
    bids = []
    cutJobs = 0
    demand = Demand(jobs: data.jobs, genesis: genesis, seed: seed)
  }

  /// A plan to replay the first `replay` jobs, which the data must have.
  ///
  /// - Parameters:
  ///   - seconds: how long the replay takes in real time. Submit times are scaled to it linearly, after the longest
  ///     tenth of all pauses has been shortened: the trace begins with months in which almost nothing was submitted.
  ///   - seed: for drawing each job's class and limit price.
  ///   - isDelivered: whether containers run what is sold.
  init(
    data: MarketData, genesis: Genesis, replay: Int, seconds: Int64, seed: UInt64, isDelivered: Bool = false
  ) {
    precondition((0...data.jobs.count).contains(replay) && seconds >= 0, "a plan past the data")
    self.seed = seed
    demand = nil
    offers = data.offers.map(PlannedOffer.init)
    let mix = ClassMix(offers: data.offers, genesis: genesis)
    let jobs = data.jobs.prefix(replay)
    let submits = Self.withoutLongPauses(jobs.map(\.submitSeconds))
    let span = max(submits.last ?? 0, 1)
    let longestSlots = max(Self.longestRunMilliseconds / genesis.slotMilliseconds, 1)

    let tick = genesis.limits.priceTickMicros
    var generator = SplitMix64(seed: seed)
    var cutJobs = 0
    bids = zip(jobs, submits).enumerated().map { index, pair in
      let (job, submit) = pair
      guard let supply = mix.draw(gpus: job.gpus, using: &generator) else {
        preconditionFailure("a job that is larger than every machine was not refused")
      }
      let slots = max((job.durationSeconds + Self.realSlotSeconds - 1) / Self.realSlotSeconds, 1)
      if slots > longestSlots { cutJobs += 1 }
      return PlannedBid(
        offsetMilliseconds: submit * seconds * 1000 / span, gpuClass: supply.gpuClass,
        gpus: job.gpus, durationMilliseconds: min(slots, longestSlots) * genesis.slotMilliseconds,
        priceMicros: generator.uniform(in: supply.asks) / tick * tick,
        leadMilliseconds: isDelivered
          ? Self.firstLeadMilliseconds + Self.leadSpanMilliseconds * Int64(index) / Int64(replay) : 0)
    }
    self.cutJobs = cutJobs
  }

  /// A bid for a person to type: an hour of one GPU of the class that most machines have, at a price that they all take.
  var example: String? {
    let machines = Dictionary(grouping: offers.map(\.machine), by: \.gpuClass)
    let commonest = machines.max { ($0.value.count, $1.key) < ($1.value.count, $0.key) }
    guard let (gpuClass, machines) = commonest, let price = machines.map(\.priceMicros).max() else { return nil }
    return "bid 1 \(gpuClass) at \(Decimal.format(micros: price)) for 1h"
  }

  /// Ascending times as seconds since the first, each pause cut to the ninth decile of all pauses.
  private static func withoutLongPauses(_ times: [Int64]) -> [Int64] {
    let pauses = zip(times, times.dropFirst()).map { $1 - $0 }
    guard !pauses.isEmpty else { return times.map { _ in 0 } }
    let longest = pauses.sorted()[pauses.count * 9 / 10]
    return pauses.reduce(into: [0]) { $0.append(($0.last ?? 0) + min($1, longest)) }
  }

  /// Deals `items` to `count` hands in turn. Each hand keeps the items' order.
  static func deal<Item>(_ items: [Item], to count: Int) -> [[Item]] {
    precondition(count > 0, "nobody to deal to")
    return (0..<count).map { hand in stride(from: hand, to: items.count, by: count).map { items[$0] } }
  }
}
