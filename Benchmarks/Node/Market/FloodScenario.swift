import NodeAPI

/// A new node and one that was away for a week both plan a purchase, during a flood of new keys and a fork.
struct FloodScenario {
  let market: PlayedMarket

  /// - Precondition: the aged node runs, and is connected with the providers.
  func measure() async throws -> [Row] {
    market.laboratory.tell("signing last week's feeds and the first keys of the flood")
    let returning = try await market.returningNode("returning")
    let flood = try KeyFlood(in: market)
    do {
      return try await measure(new: market.newNode("new"), returning: returning, during: flood)
    } catch {
      await flood.stop()
      throw error
    }
  }

  private func measure(new: Subject, returning: Subject, during flood: KeyFlood) async throws -> [Row] {
    market.laboratory.tell("two nodes join during the flood and a fork")
    // The flood has reached the aged node before anybody joins.
    try await Task.sleep(for: .seconds(market.scale.steadySeconds))
    let aged = market.node.subject
    let newSearch = try await join(new)
    let returningSearch = try await join(returning)
    let watch = ForkWatch(peer: market.peer, client: aged.client, scale: market.scale)
    async let fork = watch.measure()
    var rows = try await newSearch.value + returningSearch.value
    rows.append(Row("flood/feeds", Double(try await aged.wait("it answers") { $0.feeds }), "in memory"))
    rows.append(Row("flood/memory", Double(try ProcessUse(aged.identifier).residentBytes) / 1e6, "MB"))
    // A node that the flood keeps from checking the proof freezes the feed now.
    await flood.stop()
    return rows + (try await fork)
  }

  /// Starts a node behind the slow line. The task ends with its rows when it has the right plan.
  private func join(_ subject: Subject) async throws -> Task<[Row], any Error> {
    let start = ContinuousClock.now
    let calls = try await market.join(subject)
    let name = "flood/\(subject.name)"
    return Task { [client = subject.client, cheapest = market.cheapest, limit = market.scale.limitSeconds] in
      defer { calls.cancel() }
      let search = try await PlanSearch(asking: client, for: cheapest, limitSeconds: limit)
      return [search.row("\(name)/first-plan"), Row("\(name)/time", (search.end - start).seconds, "s")]
    }
  }
}
