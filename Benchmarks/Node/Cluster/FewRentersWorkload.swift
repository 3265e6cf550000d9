import Market
import NodeAPI

/// A large cluster that a few whole nodes rent, so that an earlier version can be measured in the same way.
struct FewRentersWorkload {
  /// Each new lease has a capacity check, and too many at once would time out on a small machine.
  private static let batchSize = 100
  private static let leasesPerRenter = 400

  private let machines: Int
  private let seconds: Int64

  init(_ scale: Scale) {
    machines = scale.clusterMachines
    seconds = scale.clusterSeconds
  }

  /// - Parameter baseline: where the earlier version runs; nil to measure without a floor.
  func measure(in laboratory: Laboratory, baseline: Laboratory?) async throws -> [Row] {
    var floor: Double?
    if let baseline { floor = try await baseline.closing(after: load) }
    let used = try await load(in: laboratory)
    return [Row("few-renters/processor", used, "% of core", floor: floor)]
  }

  private func load(in laboratory: Laboratory) async throws -> Double {
    let total = machines * ClusterProvider.leasesPerMachine
    let shares = stride(from: 0, to: total, by: Self.leasesPerRenter).map { min(Self.leasesPerRenter, total - $0) }
    let renters = try shares.indices.map { try laboratory.subject("renter-\($0)") }
    return try await ClusterProvider.run(machines: machines, renters: 80, in: laboratory) { provider in
      for renter in renters { try await renter.start(peers: [provider.address]) }
      laboratory.tell("running a trial lease on each of \(machines) machines")
      try await provider.offerAll()
      for (renter, share) in zip(renters, shares) {
        try await renter.waitForOffers(machines)
        try await buyLeases(share, by: renter)
        laboratory.tell("\(renter.name) has bought \(share) leases")
      }

      laboratory.tell("metering for \(2 * seconds) s")
      let use = try await provider.measure(seconds: seconds)
      for (renter, share) in zip(renters, shares) {
        let sound = try await renter.client.leases().count { $0.state == .ready && $0.reading?.pauseReason == nil }
        guard sound == share else {
          throw NodeBenchmarkError.wrong(what: "\(share - sound) leases of \(renter.name) are behind with readings")
        }
      }
      return use.totalLoad
    }
  }

  private func buyLeases(_ total: Int, by renter: Subject) async throws {
    var bid = OrderRequest(
      side: .bid, gpuClasses: [Laboratory.classes[0]], gpus: 1, priceMicros: ClusterProvider.priceMicros)
    bid.durationMs = 2 * 3_600_000
    bid.withinMs = 3 * 3_600_000
    for bought in stride(from: 0, to: total, by: Self.batchSize) {
      let count = min(bought + Self.batchSize, total)
      try await renter.place(bid, times: count - bought)
      try await renter.poll("the leases are ready", every: .seconds(1)) {
        try await renter.client.leases().count { $0.state == .ready } == count ? () : nil
      }
    }
  }
}
