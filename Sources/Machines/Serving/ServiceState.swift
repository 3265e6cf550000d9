import Market
import NodeAPI
import NodeCrypto
import Running

/// What has become of a service. Its runner stores this, and commands and the node read it.
package struct ServiceState: Codable, Hashable, Sendable {
  /// How often it is stored even if nothing has changed.
  static let refreshMs: TimeSpan = 10_000
  /// This leaves time for one request to the node to time out.
  private static let longestAgeMs: TimeSpan = 45_000

  package var fleet = Fleet()
  package var traffic = Traffic()
  /// By provider, in milliseconds.
  package var roundTrips: [NodeID: TimeSpan] = [:]
  /// What the owner should act on while the service runs.
  package var warnings: [String] = []
  /// Why it has ended, unless its owner has stopped it.
  package var failure: String?
  /// The jobs of all replicas that it has had; nil if an earlier version started it.
  package var jobs: [JobID]? = []
  /// When it was last refreshed; nil if an earlier version runs it.
  var updatedMs: ComputerTime?

  package init() {}

  /// What its owner should act on: the failure, or else the warnings.
  package func problems(isCurrent: Bool) -> [String] {
    guard isCurrent else {
      return ["Its state is unknown, because its process is not running or cannot write to the disk."]
    }
    return failure.map { ["The service has failed: \($0)."] } ?? warnings
  }

  /// Whether the present runner has stored it, and still does. That ends when the disk is full, for example.
  package func isCurrent(runnerStart: ComputerTime, now: ComputerTime) -> Bool {
    guard let updatedMs else { return true }
    let isFromFormerRunner = updatedMs < runnerStart && runnerStart <= now
    return !isFromFormerRunner && now - updatedMs <= Self.longestAgeMs
  }
}
