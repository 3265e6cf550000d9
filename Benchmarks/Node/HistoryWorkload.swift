/// What one reading costs two nodes with a long history, against two with a short one.
/// The two pairs take turns, so that a slow minute of the machine falls on both.
struct HistoryWorkload {
  /// A lease starts within seconds, and is read once a second.
  static let timing = Laboratory.Timing(slotSeconds: 2, proposalMilliseconds: 3000)
  private static let allowedRatio = 1.5

  private let scale: Scale
  private let runs: Int

  /// A workload of the given sizes.
  init(_ scale: Scale, runs: Int) {
    self.scale = scale
    self.runs = runs
  }

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    var pairs: [RentalPair] = []
    for leases in [scale.shortHistory, scale.longHistory] {
      laboratory.tell("making \(leases) leases")
      let pair = try await RentalPair(name: "\(leases)", in: laboratory)
      try await pair.makeHistory(leases: leases)
      pairs.append(pair)
    }

    laboratory.tell("reading meters")
    for pair in pairs { try await pair.buyRunningLeases(scale.runningLeases) }
    for pair in pairs { try await pair.waitForFirstReadings() }
    let rows = try await compare("reading", pairs) { try await $0.takeReadings(seconds: scale.readingSeconds) }
    for pair in pairs { try await pair.worker.stop() }
    return rows
  }

  /// A row for the provider and one for the renter: the long history's cost, with the short one's as the floor.
  private func compare(
    _ name: String, _ pairs: [RentalPair], _ run: (RentalPair) async throws -> RentalPair.Cost
  ) async throws -> [Row] {
    var providers = [Series(), Series()]
    var renters = [Series(), Series()]
    for _ in 0..<runs {
      for (index, pair) in pairs.enumerated() {
        let cost = try await run(pair)
        providers[index].append(cost.providerMilliseconds)
        renters[index].append(cost.renterMilliseconds)
      }
    }
    return [("provider", providers), ("renter", renters)].map { party, costs in
      let (short, long) = (costs[0], costs[1])
      return Row("history/\(name)/\(party)", long, "ms", floor: short, goal: .atMost(Self.allowedRatio))
    }
  }
}
