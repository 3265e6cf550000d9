import NodeAPI

/// What waking costs a renter in the reference market, compared with joining it, and what its rest costs.
struct RestWorkload {
  /// A resting node looks around every 30 s.
  private static let idleSpans: Int = 4
  private static let processorBudgetPercent: Double = 0.1

  private let scale: MarketScale
  private let runs: Int

  init(_ scale: MarketScale) {
    self.scale = scale
    // The target is for the best of five.
    runs = scale == .full ? 5 : 1
  }

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    try await PlayedMarket.playing(scale, in: laboratory) { market in
      _ = try await market.age(members: scale.members, trades: scale.trades)
      try await market.node.connect()
      var joins = Series()
      var wakes = Series()
      var lastRows: [Row] = []
      for run in 1...runs {
        joins.append(try await MarketJoin("joining-\(run)", in: market).seconds)
        let renter = try await market.returningNode("resting-\(run)")
        let wake = try await wake(renter, in: market)
        wakes.append(wake.seconds)
        if run == runs { lastRows = wake.rows + (try await measureRest(of: renter, in: market)) }
        await renter.kill()
      }
      return [Row("rest/wake", wakes, "s", floor: joins, goal: .atMost(1.5))] + lastRows
    }
  }

  /// The node comes to rest with last week's feeds, because the line is down. It is woken by the request for a plan.
  private func wake(_ renter: Subject, in market: PlayedMarket) async throws -> (seconds: Double, rows: [Row]) {
    market.laboratory.tell("a node rests, and wakes a week later")
    market.proxy.forward(to: nil)
    renter.restAfter = "1s"
    let address = try await renter.launch(peers: [market.proxy.address.description])
    try await waitUntilResting(renter)
    market.proxy.forward(to: market.node.address)

    let bytesBefore = market.proxy.byteCount
    let start = ContinuousClock.now
    let searching = Task { [client = renter.client, cheapest = market.cheapest, limit = scale.limitSeconds] in
      try await PlanSearch(asking: client, for: cheapest, limitSeconds: limit)
    }
    defer { searching.cancel() }
    let calls = try await market.answer(renter, at: address)
    defer { calls.cancel() }
    let search = try await searching.value
    let megabytes = Double(market.proxy.byteCount - bytesBefore) / 1e6
    return ((search.end - start).seconds, [Row("rest/wake/bytes", megabytes, "MB"), search.row("rest/first-plan")])
  }

  private func measureRest(of renter: Subject, in market: PlayedMarket) async throws -> [Row] {
    let seconds = Self.idleSpans * scale.idleSeconds
    market.laboratory.tell("resting for \(seconds) s")
    try await waitUntilResting(renter)
    try await Task.sleep(for: .seconds(scale.steadySeconds))
    let bytesBefore = market.proxy.byteCount
    let before = try ProcessUse(renter.identifier).processorSeconds
    try await Task.sleep(for: .seconds(seconds))
    let percent = 100 * (try ProcessUse(renter.identifier).processorSeconds - before) / Double(seconds)
    return [
      Row("rest/processor", percent, "% of core", floor: Self.processorBudgetPercent, goal: .atMost(1)),
      Row("rest/bytes", Double(market.proxy.byteCount - bytesBefore), "bytes", floor: 1, goal: .atMost(0)),
    ]
  }

  private func waitUntilResting(_ renter: Subject) async throws {
    try await renter.wait("it rests", seconds: Int64(scale.limitSeconds), every: .milliseconds(250)) {
      $0.isResting ? () : nil
    }
  }
}
