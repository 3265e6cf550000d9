import Market
import WorkerProtocol

/// What a driver says of a GPU at a moment.
package struct GPUSample: Codable, Hashable, Sendable {
  package var source: String
  package var loadPercent: Int64?
  package var watts: Int64?
  package var usedMiB: Int64?

  package init(source: String, loadPercent: Int64?, watts: Int64?, usedMiB: Int64?) {
    self.source = source
    self.loadPercent = loadPercent
    self.watts = watts
    self.usedMiB = usedMiB
  }

  private enum CodingKeys: String, CodingKey {
    case source, loadPercent, watts
    case usedMiB = "usedMib"
  }
}

/// The meters of all leases, as a value. They outlive their leases, since the node may be away at the end.
package struct LeaseMeters: Codable, Equatable, Sendable {
  /// How long a meter is kept after its lease, in milliseconds: as long as the node keeps the lease.
  private static let memory: TimeSpan = 7 * 86_400_000
  /// A sample says nothing of a longer time than this.
  private static let longestSample: TimeSpan = 60_000

  package private(set) var meters: [WorkerLeaseID: LeaseMeter] = [:]
  /// The leases whose meters run, with their ends.
  private var running: [WorkerLeaseID: Timestamp] = [:]

  package init() {}

  /// Stops the meters of leases whose containers did not outlive the last worker.
  package mutating func stop(except alive: Set<WorkerLeaseID>) { running = running.filter { alive.contains($0.key) } }

  /// Lets the meters run up to now.
  ///
  /// - Parameter leases: all leases that are there for their renters from now on.
  /// - Returns: the meters that have changed, and whether one has started or stopped.
  package mutating func advance(_ leases: [WorkerCore.Entry], samples: [String: GPUSample], now: Timestamp) -> (
    changed: [WorkerLeaseID: LeaseMeter], hasSwitched: Bool
  ) {
    let before = running
    running = [:]
    // A container that starts again counts, or a renter could stop the meter from inside.
    for entry in leases where entry.phase == .running || before[entry.lease] != nil {
      var meter = meters[entry.lease] ?? LeaseMeter(atMs: now)
      meter.filesLostMs = entry.held.filesLostMs
      if before[entry.lease] == nil {
        // An extension follows without a gap.
        meter.sinceMs = min(now, entry.held.lease.after.flatMap { before[$0] } ?? now)
        meter.untilMs = now
      }
      for sample in entry.held.gpus.compactMap({ samples[$0.id] }) {
        meter.source = sample.source
        meter.millijoules += (sample.watts ?? 0) * max(0, min(now - meter.untilMs, Self.longestSample)).milliseconds
        meter.loadSum += sample.loadPercent ?? 0
        meter.samples += 1
        meter.memoryMib = max(meter.memoryMib, sample.usedMiB ?? 0)
      }
      (meters[entry.lease], running[entry.lease]) = (meter, entry.held.lease.endMs)
    }
    for (lease, end) in before { meters[lease]?.untilMs = min(now, end) }
    meters = meters.filter { now - $1.untilMs < Self.memory }
    return (meters.filter { before[$0.key] != nil || running[$0.key] != nil }, before != running)
  }
}
