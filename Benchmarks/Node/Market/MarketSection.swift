/// What a large, old market costs a node. The benchmark plays all other members.
struct MarketSection: Section {
  let name = "market"
  private let options: Options

  /// A section of the workloads that `options` select.
  init(options: Options) { self.options = options }

  nonisolated func measure(progress: Progress) async throws -> [Row] {
    let timing = Laboratory.Timing(tickMilliseconds: Int(FeedStyle.tickMilliseconds))
    var ticking = timing
    ticking.format = .v2
    let workloads: [LaboratoryWorkload] = [
      ("reference", timing, { try await ReferenceWorkload(options.market, runs: options.runs).measure(in: $0) }),
      ("released", ticking, { try await ReleasedWorkload(options.market).measure(in: $0) }),
      ("traffic", timing, { try TrafficWorkload(options.market, in: $0).measure() }),
    ]
    let start = ContinuousClock.now
    return try await measure(workloads, with: options) { workload, step in
      progress("\(name)/\(workload), \(Int((ContinuousClock.now - start).seconds)) s: \(step)")
    }
  }
}
