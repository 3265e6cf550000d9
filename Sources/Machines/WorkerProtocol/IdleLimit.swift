import Market

/// How a lease asks its provider to end it when it is idle while the renter's node is off.
public enum IdleLimit {
  /// The allowed limits, in milliseconds.
  public static let allowedMs: ClosedRange<TimeSpan> = 60_000...30 * 86_400_000
  /// The note with which either party ends an idle lease.
  public static let endNote: String = "it was idle"
  /// The value with which a change of a lease's setup lifts its limit.
  public static let neverMs: TimeSpan = 0
  /// The variable in a lease's setup that has the limit in milliseconds.
  static let variable: String = "P2PNODE_STOP_IDLE_MS"
}

extension LeaseSetupDocument {
  /// After how long without use the lease is to end; nil if it has no valid limit.
  public var idleLimitMs: TimeSpan? {
    get {
      let limitMs = environment?[IdleLimit.variable].flatMap { TimeSpan($0) }
      return limitMs.flatMap { IdleLimit.allowedMs.contains($0) ? $0 : nil }
    }
    set { setVariable(IdleLimit.variable, to: newValue.map { "\($0)" }) }
  }

  /// Whether it sets a limit, or lifts one with ``IdleLimit/neverMs``.
  public var statesIdleLimit: Bool { idleLimitMs != nil || environment?[IdleLimit.variable] == "\(IdleLimit.neverMs)" }
}

/// What the programs in a container have done since it started. Only the change between two readings means anything.
public struct ContainerActivity: Codable, Hashable, Sendable {
  /// The shells, commands and copies that are open over ssh. A tunnel is none.
  public var logins: Int64 = 0
  /// Processor time, in milliseconds.
  public var processorMs: TimeSpan = 0
  /// What they have read from and written to disks.
  public var diskBytes: Int64 = 0
  /// What they have exchanged with other machines.
  public var networkBytes: Int64 = 0
  /// What has passed through the ssh server, including tunnels.
  public var sshBytes: Int64 = 0

  /// No activity.
  public init() {}
}
