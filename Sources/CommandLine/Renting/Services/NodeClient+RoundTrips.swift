import Market
import NodeAPI
import NodeClient

extension NodeClient {
  /// The round trips to some providers, in milliseconds. Those that do not answer are left out.
  func roundTrips(to providers: [String]) async throws -> [String: TimeSpan] {
    var seen: Set<String> = []
    let targets = providers.filter { seen.insert($0).inserted }.prefix(PingRequest.maximumTargets)
    guard !targets.isEmpty else { return [:] }
    let pings = try await call(API.ping, body: PingRequest(targets: Array(targets)))
    return pings.reduce(into: [:]) { $0[$1.target] = $1.roundTripMs }
  }

  func roundTrips(toProvidersOf plans: [PurchasePlan]) async throws -> [String: TimeSpan] {
    try await roundTrips(to: plans.map(\.terms.provider))
  }
}
