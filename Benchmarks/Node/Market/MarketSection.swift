/// What a large market costs a node, and how well buying works in it. The benchmark plays most members.
struct MarketSection: Section {
  let name = "market"
  private let options: Options

  /// A section of the workloads that `options` select.
  init(options: Options) { self.options = options }

  nonisolated func measure(progress: Progress) async throws -> [Row] {
    let timing = Laboratory.Timing(tickMilliseconds: Int(FeedRhythm.tickMilliseconds))
    var buying = timing
    buying.slotSeconds = 10
    let server = ServerWorkload(count: options.market.serverMembers, seconds: 2 * options.market.idleSeconds)
    let workloads: [LaboratoryWorkload] = [
      ("reference", timing, { try await ReferenceWorkload(options.market, runs: options.runs).measure(in: $0) }),
      ("rest", timing, { try await RestWorkload(options.market).measure(in: $0) }),
      ("traffic", timing, { try TrafficWorkload(options.market, in: $0).measure() }),
      ("unusable", buying, { try await UnusableWorkload(count: options.market.unusableOffers).measure(in: $0) }),
      ("race", buying, { try await RaceWorkload(count: options.market.racingRenters).measure(in: $0) }),
      ("server", timing, { try await server.measure(in: $0) }),
    ]
    return try await measure(workloads, with: options) { workload, step in progress("\(name)/\(workload): \(step)") }
  }
}
