import Leases
import Market
import NodeCrypto
import Payments
import Settlement

/// Why a balance may be incomplete after a restore.
public enum Doubt: Hashable, Sendable {
  /// The account has not been compared with the other node since.
  case notCompared
  /// The readings of these trades did not come back, or stop before the lease did.
  case missingReadings([TradeID])
}

/// What is known of how complete an account is after a restore.
///
/// The other node cannot add anything that this one has not signed, but it can leave things out. The only independent
/// record is our feed, which lists the trades. So a trade without its readings keeps the account in doubt.
struct Recovery: Sendable {
  /// What has happened since the restore. A later stage replaces an earlier one.
  enum Stage: UInt8, Comparable, CaseIterable, Sendable {
    /// The other node has returned the whole account.
    case compared = 2
    /// The owner has accepted the balance as it is.
    case accepted

    /// What earlier releases stored when only payments had come back. Such an account counts as not compared.
    static let paymentsOnly: UInt8 = 1

    static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
  }

  /// Nil until something has happened.
  var stage: Stage?
  /// The trades whose readings may be incomplete.
  private(set) var unproven: Set<TradeID> = []

  /// Notes whether a trade that ran in the lost time has all of its readings.
  mutating func note(_ charge: Charge, after restore: Restore?, _ rules: LeaseRules) {
    guard let restore else { return }
    let ranInLostTime = restore.backupTime < charge.sale.terms.end && charge.sale.terms.end <= restore.time
    if ranInLostTime, !Self.isComplete(charge, rules) {
      unproven.insert(charge.sale.trade)
    } else {
      unproven.remove(charge.sale.trade)
    }
  }

  private static func isComplete(_ charge: Charge, _ rules: LeaseRules) -> Bool {
    guard let reading = charge.record.reading else {
      // A lease that failed or lapsed has no readings. One that the renter gave back after its start has.
      return charge.record.ends.contains { !$0.end.isGivenUpForRenter || $0.end.time <= charge.sale.terms.start }
    }
    return reading.isPaused || reading.time >= charge.stopTime - 2 * rules.readingMilliseconds
  }
}

extension Account {
  /// - Parameter ownKeys: this node's key, followed by those before it.
  func doubt(after restore: Restore, ownKeys: [NodeID]) -> Doubt? {
    guard recovery.stage != .accepted else { return nil }
    // What has come back counts only once it is on disk.
    guard recovery.stage != nil else { return replica.isShared && replica.isDurable ? nil : .notCompared }
    let hasMetered = record.conditions[ownKeys[0]]?.statement.terms?.isMetered ?? true
    let missing = recovery.unproven.filter { trade in
      guard let charge = journal.charges[trade] else { return false }
      // Hours that were resold or pledged have no readings.
      guard journal.withheldMicros[trade, default: 0] == 0 else { return false }
      // A provider gains nothing by leaving out what it is owed.
      guard journal.isSold(charge) else { return false }
      return charge.isLease || hasMetered
    }
    return missing.isEmpty ? nil : .missingReadings(missing.sorted())
  }
}
