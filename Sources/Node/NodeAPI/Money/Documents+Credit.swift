import Market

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

/// Figures and warnings that apply to all of a node's accounts.
public struct LedgerStatusDocument: Codable, Hashable, Sendable {
  /// What strangers have cost in the last 30 days, plus what their current leases may still cost.
  public var strangerCostMicros: Int64
  /// The most that they may cost: the setting `credit.strangers`.
  public var strangerLimitMicros: Int64
  /// When the node was last restored from a backup, a copy or its key.
  public var restoredMs: Timestamp?
  /// The setting `max_spend_per_month`. Nil without one.
  public var monthLimitMicros: Int64?
  /// What counts against it in this month.
  public var monthSpentMicros: Int64?
  /// What the owner should correct, such as a rate that is out of date.
  public var warnings: [String]?

  public init(strangerCostMicros: Int64, strangerLimitMicros: Int64, restoredMs: Timestamp?) {
    self.strangerCostMicros = strangerCostMicros
    self.strangerLimitMicros = strangerLimitMicros
    self.restoredMs = restoredMs
  }
}

/// The body of `POST /v1/accounts/{node}/waive`.
public struct WaiverRequest: Codable, Hashable, Sendable {
  /// The id of a lease, or its first digits. Defaults to all leases that have ended.
  public var lease: String?

  /// A request for one lease, or for all.
  public init(lease: String?) { self.lease = lease }
}
