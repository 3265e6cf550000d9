import Market
import NodeAPI

/// Decides when a renter stops waiting for a new machine, and looks for another.
package struct DeliveryWatch: Sendable {
  /// From when on the delay is the provider's.
  private var dueMs: Timestamp

  /// - Parameter waitMs: the delay that the plan has announced.
  package init(startMs: Timestamp, waitMs: TimeSpan?) { dueMs = startMs + (waitMs ?? 0) }

  package mutating func hasFailed(_ lease: LeaseDocument, now: Timestamp) -> Bool {
    guard lease.readyMs == nil else { return false }
    if lease.isOver { return lease.ending.map { $0.fault == .provider } ?? true }
    let dependsOnRenter = lease.download != nil || lease.imageProblem != nil || lease.coverDeadlineMs != nil
    // A provider that has prepared the machine would charge for all of the hours.
    let isCostlyToLeave = !lease.devices.isEmpty && lease.owesRest == true
    if dependsOnRenter || isCostlyToLeave { dueMs = max(dueMs, now) }
    return now - dueMs >= LeaseDocument.readyTimeoutMs
  }
}
