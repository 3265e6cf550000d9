import Market
import NodeCrypto

/// Decides when renters' misses call for a new measurement, and words what that has changed.
///
/// A renter can claim a miss that did not happen, so only the machine's own trial lowers a promise.
struct MissedPromises: Sendable {
  private static let missesNeeded: Int = 2
  private static let windowMs: TimeSpan = 86_400_000
  /// A trial keeps leases waiting, so strangers must not be able to cause one after another.
  private static let pauseMs: TimeSpan = 3_600_000

  /// When each lease's miss was signed. Those that a measurement has answered are left out.
  private var misses: [TradeID: Timestamp] = [:]
  private var lastRequest: Timestamp?
  /// The promises at that request, by class, until each has changed.
  private var former: [String: MachineSpeed] = [:]

  mutating func note(missOf trade: TradeID, at time: Timestamp) {
    if time > lastRequest ?? .zero { misses[trade] = time }
  }

  /// Whether to ask the worker now.
  mutating func takeRequest(promises: [String: MachineSpeed], now: Timestamp) -> Bool {
    misses = misses.filter { now - $0.value < Self.windowMs }
    let hasPaused = lastRequest.map { now - $0 >= Self.pauseMs } ?? true
    guard misses.count >= Self.missesNeeded, hasPaused, !promises.isEmpty else { return false }
    misses = [:]
    lastRequest = now
    former = promises
    return true
  }

  mutating func takeChanges(promises: [String: MachineSpeed], now: Timestamp) -> [Notice] {
    let changed = former.filter { promises[$0.key] != $0.value }.sorted { $0.key < $1.key }
    return changed.map { gpuClass, before in
      former[gpuClass] = nil
      let outcome =
        promises[gpuClass].map { "now promises \($0.text(beside: before, called: "was"))" }
        ?? "now sells as not measured. `sudo p2pnode worker --check` says why"
      let message = "Renters have kept seeing misses, so the machine has measured itself again. \(gpuClass) \(outcome)."
      return Notice(.speed, subject: "\(gpuClass) \(now)", message)
    }
  }
}
