import NodeAPI
import NodeClient
import NodeCrypto

/// The processor time of an idle provider and its renter with the page open, against two nodes with a tenth of their
/// past leases and claims. All four are measured at once, so that a slow minute of the machine falls on each.
struct OpenPageWorkload {
  private static let growth = 10
  private static let allowedRatio = 1.5
  /// Two of the ledger's ticks, after which it has put finished leases and claims aside.
  private static let settlingSeconds: Int64 = 12
  private static let simultaneousResales = 32

  private let shortHistory: Int
  private let seconds: Int64

  /// A workload of the given sizes.
  init(_ scale: Scale) {
    shortHistory = max(1, scale.shortHistory / Self.growth)
    seconds = scale.idleSeconds
  }

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    let short = try await makePair(history: shortHistory, in: laboratory)
    let long = try await makePair(history: Self.growth * shortHistory, in: laboratory)
    laboratory.tell("keeping the page open for \(seconds) s")
    let loads = try await percentOfCore(of: [long.provider, short.provider, long.renter, short.renter])
    for pair in [short, long] { try await pair.worker.stop() }
    return [
      Row("idle", loads[0], "% of core", floor: loads[1], goal: .atMost(Self.allowedRatio)),
      Row("idle/renter", loads[2], "% of core", floor: loads[3], goal: .atMost(Self.allowedRatio)),
    ]
  }

  /// Two nodes with so many ended leases, each with a resale that was withdrawn.
  private func makePair(history count: Int, in laboratory: Laboratory) async throws -> RentalPair {
    laboratory.tell("making \(count) leases and claims")
    let pair = try await RentalPair(name: "\(count)", in: laboratory)
    let leases = try await pair.bookLeases(count)
    let client = pair.renter.client
    try await pair.renter.poll("it has the provider's terms for resales", every: .milliseconds(50)) {
      // Asking for the profile makes the node fetch it.
      _ = try await client.call(API.profile, pair.provider.identity.nodeID.hex)
      return try await client.call(API.holdings).first?.feeBasisPoints
    }
    try await withThrowingTaskGroup(of: Void.self) { group in
      for (number, lease) in leases.enumerated() {
        if number >= Self.simultaneousResales { try await group.next() }
        group.addTask { try await Self.resellAndWithdraw(lease.hex, by: client) }
      }
      try await group.waitForAll()
    }
    try await pair.renter.poll("all claims are closed", every: .milliseconds(200)) {
      try await client.call(API.claims).allSatisfy { $0.state == .closed } ? () : nil
    }
    try await pair.endLeases(leases)
    return pair
  }

  private static func resellAndWithdraw(_ lease: String, by client: NodeClient) async throws {
    var resale = ClaimRequest(.resale)
    resale.lease = lease
    resale.askMicros = 1_000_000
    let claim = try await client.call(API.grantClaim, body: resale)
    _ = try await client.call(API.instructClaim, claim.id, body: ClaimInstructionRequest(.withdraw))
  }

  private func percentOfCore(of nodes: [Subject]) async throws -> [Double] {
    let clients = nodes.map(\.client)
    let processes = nodes.map(\.identifier)
    return try await withThrowingTaskGroup(of: [Double]?.self) { [seconds] group in
      defer { group.cancelAll() }
      for client in clients {
        group.addTask {
          try await client.events(EventTopic.allCases, gpuClass: nil, after: nil) { _ in }
          return nil
        }
      }
      group.addTask {
        try await Self.pollLikeThePage(clients, seconds: min(seconds, Self.settlingSeconds))
        let before = try processes.map { try ProcessUse($0).processorSeconds }
        let span = try await ContinuousClock().measure { try await Self.pollLikeThePage(clients, seconds: seconds) }
        let after = try processes.map { try ProcessUse($0).processorSeconds }
        return zip(after, before).map { 100 * ($0 - $1) / span.seconds }
      }
      guard case let loads?? = try await group.next() else {
        throw NodeBenchmarkError.wrong(what: "a node ended its stream of events")
      }
      return loads
    }
  }

  /// The requests of the page's Overview, at the pace in its `core/sync.js`.
  private static func pollLikeThePage(_ clients: [NodeClient], seconds: Int64) async throws {
    let gpuClass = Laboratory.classes[0]
    for second in 0..<seconds {
      for client in clients {
        if second.isMultiple(of: 3) {
          _ = try await client.call(API.standing)
          _ = try await client.call(API.shedReports)
        }
        if second.isMultiple(of: 5) {
          _ = try await client.call(API.paymentMethods)
          _ = try await client.call(API.wallet)
        }
        if second.isMultiple(of: 60) {
          _ = try await client.call(API.classBook, query: ["gpu_class": gpuClass])
          _ = try await client.call(API.currentIndex)
          _ = try await client.call(API.candles, query: ["gpu_class": gpuClass])
          _ = try await client.call(API.indexHistory, query: ["gpu_class": gpuClass])
        }
      }
      try await Task.sleep(for: .seconds(1))
    }
  }
}
