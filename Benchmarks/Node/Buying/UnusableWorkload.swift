import Gossip
import NIOCore
import NIOPosix
import NodeAPI
import NodeClient
import NodeCrypto
import PlayedMembers

/// Plans and purchases beside many cheaper offers, of which a third each are off, unreachable and manual.
struct UnusableWorkload {
  private static let workingProviders: Int = 3
  private static let purchases: Int = 10
  private static let laterPlans: Int = 20
  private static let extraSeconds: Double = 5

  let count: Int

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    let server = try await laboratory.server()
    for number in 0..<Self.workingProviders {
      let provider = try await WorkingProvider(number, gpus: Self.purchases, server: server.address, in: laboratory)
      try await provider.offer(gpus: Self.purchases, atMicros: 1_000_000)
    }
    let renter = try laboratory.subject("renter")
    try await renter.start(peers: [server.address])
    try await renter.waitForOrders(Self.workingProviders)
    let floor = try await planSeconds(on: renter)

    var deadPorts: [any Channel] = []
    defer { for port in deadPorts { port.close(promise: nil) } }
    var faults: [UnusableCrowd.Fault] = []
    for _ in 0..<count / 3 {
      // It accepts connections and says nothing, so a dial hangs as it does at a router.
      let port = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton).bind(
        host: "127.0.0.1", port: 0
      ).get()
      deadPorts.append(port)
      faults += [
        .off, .unreachable(PeerAddress(host: "127.0.0.1", port: UInt16(port.localAddress?.port ?? 0))), .manual,
      ]
    }
    guard let address = PeerAddress(server.address) else { throw NodeBenchmarkError.wrong(what: "no server address") }
    let relay = NodeAddress(node: server.node.identity.nodeID, address: address)
    let crowd = try await UnusableCrowd(
      faults, selling: Laboratory.gpuClass, at: address, relay: relay, genesis: laboratory.genesis)
    try await renter.waitForOrders(Self.workingProviders + faults.count)
    let crowded = try await planSeconds(on: renter)
    let working = try await workingPurchases(RentRun(on: renter, in: laboratory))
    await crowd.leave()
    return [
      Row("unusable/working", Double(working), "leases", floor: Double(Self.purchases), goal: .atLeast(1)),
      Row("unusable/first-plan", crowded.first, "s", floor: floor.first + Self.extraSeconds, goal: .atMost(1)),
      Row("unusable/later-plan", crowded.later * 1000, "ms", floor: floor.later * 1000, goal: .atMost(1.5)),
    ]
  }

  /// The time of the first plan, and the median of the later ones.
  private func planSeconds(on renter: Subject) async throws -> (first: Double, later: Double) {
    var request = PlanSearch.request
    request.byHand = false
    var seconds: [Double] = []
    for _ in 0...Self.laterPlans {
      let start = ContinuousClock.now
      let found = try await renter.client.plans(for: request)
      seconds.append((ContinuousClock.now - start).seconds)
      if let reason = found.reason { throw NodeBenchmarkError.wrong(what: "there is no plan: \(reason)") }
      try await Task.sleep(for: .milliseconds(100))
    }
    return (seconds[0], seconds.dropFirst().sorted()[Self.laterPlans / 2])
  }

  private func workingPurchases(_ run: RentRun) async throws -> Int {
    var leases: [String?] = []
    for _ in 0..<Self.purchases { leases.append(await run.buy()) }
    var count = 0
    for lease in leases where try await run.becomesReady(lease) { count += 1 }
    return count
  }
}
