/// What the feeds of released nodes cost, which write checkpoints seldom and do not close their feeds.
struct ReleasedWorkload {
  private let scale: MarketScale

  /// A market with fewer providers, since each has days of ticks, and with as many leases for each.
  init(_ scale: MarketScale) {
    var smaller = scale
    smaller.providers = scale.releasedProviders
    smaller.leases = scale.leases * scale.releasedProviders / scale.providers
    self.scale = smaller
  }

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    try await PlayedMarket.playing(scale, style: .released, in: laboratory) { market in
      try await market.node.start()
      try await market.node.waitUntilSteady()
      try await market.node.connect()
      let join = try await MarketJoin("new", in: market)
      try await market.node.stop()
      let diskBytes = try await market.age(members: scale.members, trades: scale.trades)
      return [
        Row("released/join/provider", Double(join.bytes) / 1e3 / Double(scale.providers), "KB"),
        join.search.row("released/join/first-plan"), Row("released/disk/member", diskBytes, "bytes"),
      ]
    }
  }
}
