import Market
import NodeAPI
import NodeCrypto
import Purchasing

/// Which providers a job stays away from, and for how long.
extension Job {
  /// So many times a provider with a cluster may fail the job, since it has other machines. Any other may once.
  private static let mostFailuresOfCluster: Int = 3
  /// How often a provider may interrupt a job before the work there has made up for the move.
  private static let mostEarlyInterruptions: Int = 3
  /// A machine can be slow only because its other leases are busy, so its provider is tried again after this long.
  private static let slowPauseMs: TimeSpan = 300_000
  private static let mostPardons: Int = 3

  /// The providers that have failed it, or keep interrupting it.
  package var avoided: Set<NodeID> {
    let failed = machines.filter { machine in
      let neverRan = !machine.hasRun && !machine.wasRenterAbsent && machine.interruptionMs == nil
      return !machine.isPardoned && (machine.problem != nil || neverRan)
    }
    let providers = Dictionary(grouping: failed.compactMap(\.leases.first), by: \.counterparty).filter { _, leases in
      leases[0].terms?.connectsLeases != true || leases.count >= Self.mostFailuresOfCluster
    }
    let cutShort = machines.filter { $0.interruptionMs != nil && $0.usedMs < Placement.lostMs }
    let interrupters = Dictionary(grouping: cutShort.compactMap(\.leases.first), by: \.counterparty)
    return Set(providers.keys).union(interrupters.filter { $1.count >= Self.mostEarlyInterruptions }.keys)
  }

  /// The next provider that gets another try after a missed speed test; nil if none will.
  var nextPardon: (index: Int, provider: NodeID, timeMs: Timestamp)? {
    guard machines.count(where: { $0.isPardoned }) < Self.mostPardons else { return nil }
    for (index, machine) in machines.enumerated() where !machine.isPardoned {
      let slow = machine.allLeases.first { $0.speed?.verdict == .missed }
      if let slow, let leftMs = machine.leftMs { return (index, slow.counterparty, leftMs + Self.slowPauseMs) }
    }
    return nil
  }

  /// Stops avoiding a provider that was only too slow, once its pause is over.
  mutating func pardonSlowProvider(now: Timestamp) {
    guard let next = nextPardon, now >= next.timeMs else { return }
    machines[next.index].isPardoned = true
  }
}
