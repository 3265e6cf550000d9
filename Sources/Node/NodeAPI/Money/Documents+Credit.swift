/// What a provider lets a node buy.
public enum AdmissionDocument: String, Codable, Hashable, Sendable {
  /// Anything, paying as it goes beyond its credit.
  case credit
  /// Only what its credit and its advance payments cover in full.
  case covered
  /// Nothing.
  case refused
}

/// What it costs a renter to end a lease early.
public enum EarlyEndDocument: String, Codable, Hashable, Sendable {
  /// The whole window.
  case window
  /// Only the time used, once the lease has started.
  case used
}

/// The state of the ledger as a whole, in `GET /v1/status`.
public struct LedgerStatusDocument: Codable, Hashable, Sendable {
  /// What strangers have cost in the last 30 days, and may still cost with the leases that they have.
  public var strangerCostMicros: Int64
  /// The most that they may cost: the setting `credit.strangers`.
  public var strangerLimitMicros: Int64
  /// When the node was last restored from a backup, a copy or its key; nil if it never was.
  public var restoredMs: Int64?
  /// The setting `max_spend_per_month`; nil without one.
  public var monthLimitMicros: Int64?
  /// What counts against it in this month.
  public var monthSpentMicros: Int64?
  /// What the owner should correct, such as a rate that is out of date; nil when there is nothing.
  public var warnings: [String]?

  /// One with all fields.
  public init(strangerCostMicros: Int64, strangerLimitMicros: Int64, restoredMs: Int64?) {
    self.strangerCostMicros = strangerCostMicros
    self.strangerLimitMicros = strangerLimitMicros
    self.restoredMs = restoredMs
  }
}

/// The body of `POST /v1/accounts/{node}/waive`.
public struct WaiverRequest: Codable, Hashable, Sendable {
  /// The id of a lease, or its first digits; nil for all leases that are over.
  public var lease: String?

  /// A request for one lease, or for all.
  public init(lease: String?) { self.lease = lease }
}
