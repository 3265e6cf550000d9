/// The same live market with a short and a long history, and then under a flood of new keys.
struct ReferenceWorkload {
  /// A restart takes seconds, and minutes for a node that restores the whole history.
  private static let maximumRestarts = 2
  private static let diskBudgetBytes = 1000.0

  private let scale: MarketScale
  private let restarts: Int

  init(_ scale: MarketScale, runs: Int) {
    self.scale = scale
    restarts = min(runs, Self.maximumRestarts)
  }

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    try await PlayedMarket.playing(scale, in: laboratory) { market in
      var rows: [Row] = []
      // The run is long, so its results are told as they come.
      func add(_ more: [Row]) {
        laboratory.tell("\n" + Report(rows: more, footer: "").table())
        rows += more
      }

      _ = try await market.age(members: scale.members, trades: scale.trades)
      let short = try await MarketCosts("first", in: market, restarts: restarts)
      add(short.rows("x1"))
      try await market.node.stop()

      let more = scale.growth - 1
      let diskBytes = try await market.age(members: more * scale.members, trades: more * scale.trades)
      add([Row("disk/member", diskBytes, "bytes", floor: Self.diskBudgetBytes, goal: .atMost(1))])
      let long = try await MarketCosts("second", in: market, restarts: restarts)
      add(long.rows("x\(scale.growth)", comparedWith: short))

      return rows + (try await FloodScenario(market: market).measure())
    }
  }
}
