import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeFiles

extension NodeClient {
  /// The round trips to some providers, in milliseconds. Those that do not answer are left out.
  func roundTrips(to providers: [NodeID]) async throws -> [NodeID: TimeSpan] {
    let targets = providers.distinct().prefix(PingRequest.maximumTargets)
    guard !targets.isEmpty else { return [:] }
    let pings = try await call(API.ping, body: PingRequest(targets: targets.map(\.hex)))
    return pings.reduce(into: [:]) { trips, ping in
      if let node = NodeID(hex: ping.target) { trips[node] = ping.roundTripMs }
    }
  }
}
