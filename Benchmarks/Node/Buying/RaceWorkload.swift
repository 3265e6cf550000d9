import NodeAPI
import NodeClient

/// As many renters as there are machines, each machine at another price: first one after another, and then all at once.
struct RaceWorkload {
  private struct Round {
    var served: Int = 0
    let seconds: Double
  }

  let count: Int

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    // This process plays every worker. With one node's share of the processors, they would all seem to have died.
    laboratory.launcher = ["/usr/bin/chrt", "--idle", "0"]
    let server = try await laboratory.server()
    var providers: [WorkingProvider] = []
    var renters: [Subject] = []
    for number in 0..<count {
      // One GPU for each round.
      providers.append(try await WorkingProvider(number, gpus: 2, server: server.address, in: laboratory))
      renters.append(try laboratory.subject("renter\(number)"))
      try await renters[number].start(peers: [server.address])
    }
    laboratory.tell("one after another")
    let floor = try await round(providers, renters, isSimultaneous: false, in: laboratory)
    guard floor.served == count else {
      throw NodeBenchmarkError.wrong(what: "\(floor.served) renters in a row are served")
    }
    laboratory.tell("all at once")
    let race = try await round(providers, renters, isSimultaneous: true, in: laboratory)
    return [
      Row("race/served", Double(race.served), "renters", floor: Double(count), goal: .atLeast(1)),
      Row("race/time", race.seconds, "s", floor: floor.seconds, goal: .atMost(3)),
    ]
  }

  private func round(
    _ providers: [WorkingProvider], _ renters: [Subject], isSimultaneous: Bool, in laboratory: Laboratory
  ) async throws -> Round {
    for renter in renters { try await renter.waitForOrders(0) }
    var offers: [String] = []
    for (number, provider) in providers.enumerated() {
      offers.append(try await provider.offer(gpus: 1, atMicros: 2_000_000 + 10_000 * Int64(number)))
    }
    for renter in renters { try await renter.waitForOrders(count) }
    let runs = renters.map { RentRun(on: $0, in: laboratory) }
    let start = ContinuousClock.now
    var purchases: [Task<String?, Never>] = []
    for run in runs {
      let purchase = Task { await run.buy() }
      purchases.append(purchase)
      if !isSimultaneous { _ = await purchase.value }
    }
    var leases: [String?] = []
    for purchase in purchases { leases.append(await purchase.value) }
    var round = Round(seconds: (ContinuousClock.now - start).seconds)
    for (run, lease) in zip(runs, leases) where try await run.becomesReady(lease) { round.served += 1 }
    for (provider, offer) in zip(providers, offers) { _ = try await provider.node.client.call(API.cancelOrder, offer) }
    return round
  }
}
