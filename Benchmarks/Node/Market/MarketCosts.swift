import NodeAPI

/// What the market costs the aged node with the history that it has now.
struct MarketCosts {
  /// How often a plan and the book are asked for. The quickest answer counts.
  private static let requests = 10
  /// The orders on each side of the book that is asked for.
  private static let bookLimit = 20

  /// The feeds in memory.
  let feeds: Int
  let restartSeconds: Double
  /// The share of one core that the node uses while the providers tick.
  let idleShare: Double
  let planSeconds: Double
  let bookSeconds: Double
  let residentBytes: Int
  let anonymousBytes: Int
  let join: MarketJoin

  /// Restarts the node, which has to be steady, and leaves it running.
  init(_ name: String, in market: PlayedMarket, restarts: Int) async throws {
    let node = market.node
    let client = node.subject.client
    // Otherwise, catching up with the entries since the history was written would count as its cost.
    try await node.connect()
    market.laboratory.tell("restarting")
    var starts = Series()
    for _ in 0..<restarts {
      try await node.stop()
      starts.append(try await node.start())
    }
    restartSeconds = starts.minimum
    try await node.connect()

    market.laboratory.tell("doing nothing for \(market.scale.idleSeconds) s")
    try await Task.sleep(for: .seconds(market.scale.steadySeconds))
    let before = try ProcessUse(node.subject.identifier).processorSeconds
    try await Task.sleep(for: .seconds(market.scale.idleSeconds))
    idleShare = (try ProcessUse(node.subject.identifier).processorSeconds - before) / Double(market.scale.idleSeconds)

    // A plan calls some played providers, which cannot answer and are then left out.
    try await Self.checkOffers(in: market)
    market.laboratory.tell("planning")
    let calls = market.answering.call(node.address)
    defer { calls.cancel() }
    guard try await PlanSearch(asking: client, for: market.cheapest, limitSeconds: market.scale.limitSeconds).isFound
    else { throw NodeBenchmarkError.wrong(what: "the aged node does not plan the cheapest machine") }
    planSeconds = try await Self.leastSeconds { _ = try await client.call(API.planPurchase, body: PlanSearch.request) }
    bookSeconds = try await Self.leastSeconds {
      _ = try await client.call(API.bookSummaries)
      _ = try await client.call(API.classBook, query: ["gpu_class": Laboratory.classes[0], "limit": Self.bookLimit])
    }
    residentBytes = try ProcessUse(node.subject.identifier).residentBytes
    anonymousBytes = try Memory.anonymousBytes(of: "\(node.subject.identifier)")
    feeds = try await client.call(API.status).feeds
    join = try await MarketJoin(name, in: market)
  }

  /// The rows of one history. With `shorter`, each cost has another row that compares it with that history.
  func rows(_ history: String, comparedWith shorter: MarketCosts? = nil) -> [Row] {
    let own = costs.map { cost in
      var row = cost
      row.name = "\(cost.name)/\(history)"
      return row
    }
    let growth = zip(costs, shorter?.costs ?? []).map { cost, floor in
      Row("\(cost.name)/growth", cost.value, cost.unit, floor: floor.value, goal: .atMost(1.2))
    }
    let others = [
      Row("join/time/\(history)", join.seconds, "s", floor: join.floorSeconds, goal: .atMost(1.5)),
      join.search.row("join/first-plan/\(history)"), Row("feeds/\(history)", Double(feeds), "in memory"),
    ]
    return own + others + growth
  }

  /// What must not grow with the history. A floor here is a budget, since bytes do not depend on the machine.
  private var costs: [Row] {
    [
      Row("memory", Double(residentBytes) / 1e6, "MB", floor: 200, goal: .atMost(1)),
      Row("memory/anonymous", Double(anonymousBytes) / 1e6, "MB"),
      Row("restart", restartSeconds, "s"), Row("idle", 100 * idleShare, "% of core"),
      Row("plan", 1000 * planSeconds, "ms"), Row("book", 1000 * bookSeconds, "ms"),
      Row("join/bytes", Double(join.bytes) / 1e6, "MB", floor: 30, goal: .atMost(1)),
    ]
  }

  /// A provider that counts as silent, or has a false checkpoint, would make the market smaller than it is said to be.
  private static func checkOffers(in market: PlayedMarket) async throws {
    let offers = try await market.node.subject.client.call(API.bookSummaries).reduce(0) { $0 + $1.offers }
    guard offers == market.scale.providers else {
      throw NodeBenchmarkError.wrong(what: "\(offers) offers can be taken; \(market.scale.providers) are played")
    }
  }

  private static func leastSeconds(of request: () async throws -> Void) async throws -> Double {
    var times = Series()
    for _ in 0..<requests {
      let start = ContinuousClock.now
      try await request()
      times.append((ContinuousClock.now - start).seconds)
    }
    return times.minimum
  }
}
