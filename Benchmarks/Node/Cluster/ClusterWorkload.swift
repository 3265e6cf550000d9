import Gossip
import Market
import NodeAPI
import NodeCrypto
import Programs

/// A large cluster with a renter for each machine.
struct ClusterWorkload {
  /// So many renters buy at a time, since their proposals expire if they wait for too long.
  private static let batchSize = 25

  private let machines: Int
  private let seconds: Int64

  init(_ scale: Scale) {
    machines = scale.clusterMachines
    seconds = scale.clusterSeconds
  }

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    OpenFileLimit.raise()
    let crowd = Crowd(genesis: laboratory.genesis)
    let rows = try await ClusterProvider.run(machines: machines, renters: machines, in: laboratory) { provider in
      try await rentAll(of: provider, to: crowd, in: laboratory)
      laboratory.tell("metering for \(2 * seconds) s")
      let use = try await provider.measure(seconds: seconds)
      let page = try await ContinuousClock().measure { _ = try await provider.node.client.call(API.standing) }
      let behind = machines * ClusterProvider.leasesPerMachine - (try await crowd.soundLeases())
      return [
        Row("cluster/processor", use.totalLoad, "% of core"),
        Row("cluster/processor/worker", use.load.worker, "% of core"),
        Row("cluster/resident", use.megabytes.node + use.megabytes.worker, "MB"),
        Row("cluster/resident/worker", use.megabytes.worker, "MB"),
        Row("cluster/leases-behind", Double(behind), "count"),
        Row("cluster/child-processes", Double(try provider.childProcessesOfWorker()), "count"),
        Row("cluster/owner-page", page.seconds * 1000, "ms"),
      ]
    }
    await crowd.stop()
    return rows
  }

  private func rentAll(of provider: ClusterProvider, to crowd: Crowd, in laboratory: Laboratory) async throws {
    guard let address = PeerAddress(provider.address) else {
      throw NodeBenchmarkError.wrong(what: "\(provider.address) is no address of a node")
    }
    // A whole node, through which all entries reach the rest of the market.
    let neighbour = try laboratory.subject("neighbour")
    try await neighbour.start(peers: [provider.address])
    try await crowd.connect(machines, to: provider.node.identity.nodeID, at: address)

    laboratory.tell("running a trial lease on each of \(machines) machines")
    try await provider.offerAll()
    try await neighbour.waitForOffers(machines)
    let offers = try await provider.node.client.call(API.orders, query: ["limit": ListPage.maximumLimit]).map {
      $0.id
    }

    let price = Price(micros: ClusterProvider.priceMicros)
    for (index, offer) in offers.enumerated() {
      try await crowd.buy(ClusterProvider.leasesPerMachine, of: offer, at: price, by: index)
      let bought = (index + 1) * ClusterProvider.leasesPerMachine
      guard (index + 1).isMultiple(of: Self.batchSize) || index + 1 == offers.count else { continue }
      try await provider.node.poll("the leases are ready", every: .milliseconds(250)) {
        try await crowd.soundLeases() == bought ? () : nil
      }
      if bought.isMultiple(of: 400) { laboratory.tell("\(bought) leases are bought") }
    }
  }
}

extension Subject {
  func waitForOffers(_ count: Int) async throws {
    try await wait("each machine is on offer", seconds: 1800, every: .seconds(1)) { $0.orders >= count ? () : nil }
  }
}
