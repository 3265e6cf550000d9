import Market

/// What a node knows of a lease, to be shown.
public struct LeaseView: Sendable {
  /// What was sold.
  public let sale: Sale
  /// This node's part.
  public let own: Party
  /// What the parties have signed.
  public let record: LeaseRecord

  /// Until when the renter can fetch `/workspace`, once the lease has ended.
  public let fetchEnd: Timestamp
  /// Of a renter: why its node does not sign the last reading.
  public let objection: Objection?

  init(_ lease: Lease, _ rules: LeaseRules) {
    fetchEnd = lease.fetchEnd(rules)
    objection = lease.watch.objection
    (sale, own, record) = (lease.sale, lease.own, lease.record)
  }

  /// How far the lease has come.
  public func state(now: Timestamp) -> LeaseState { LeaseState(of: sale, record: record, now: now) }
}
