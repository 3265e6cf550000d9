import Market
import NodeAPI
import NodeCrypto

/// What a job has to know as a replica of a service. Such a job keeps to one machine, since its service replaces it.
package struct ReplicaRole: Codable, Hashable, Sendable {
  /// How long a replica may take to finish its requests.
  package static let longestDrainMs: TimeSpan = 600_000
  /// Round trips that differ by less count as equally short, and leave the choice to price and reliability.
  private static let nearnessMs: TimeSpan = 50

  package let service: String
  package let version: Int
  /// Where the server listens on the machine.
  package let port: Int
  /// The region that the offer must state.
  package var region: String?
  package var maximumRoundTripMs: TimeSpan?
  /// `true` if its service ends it when there are no requests, and wants its disk for the next one.
  @OmittedIfFalse package var sleeps: Bool = false

  package init(service: String, version: Int, port: Int) {
    self.service = service
    self.version = version
    self.port = port
  }

  /// The plans to try, in order: away from the other replicas, then on a kept disk, then near, then as they were ranked.
  ///
  /// - Parameters:
  ///   - roundTrips: in milliseconds, by provider. Those that have not answered are left out.
  ///   - taken: the provider of each other replica.
  package func ranking(_ plans: [PurchasePlan], roundTrips: [NodeID: TimeSpan], taken: [NodeID]) -> [PurchasePlan] {
    let shortestMs = roundTrips.values.min() ?? 0
    let ranked = plans.enumerated().compactMap { rank, plan -> (key: (Int, Int, Int64, Int), plan: PurchasePlan)? in
      let provider = plan.terms.provider
      guard let roundTripMs = roundTrips[provider], roundTripMs <= maximumRoundTripMs ?? .max else { return nil }
      let neighbours = taken.count { $0 == provider }
      return ((neighbours, plan.hasKeptDisk ? 0 : 1, (roundTripMs - shortestMs) / Self.nearnessMs, rank), plan)
    }
    return ranked.sorted { $0.key < $1.key }.map(\.plan)
  }
}
