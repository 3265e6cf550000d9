import Market

/// For how long a lease's machine has been there, and what its GPUs have done.
public struct LeaseMeter: Codable, Hashable, Sendable {
  /// Since when it has been there without a break, in milliseconds since 1970.
  public var sinceMs: Timestamp
  /// When it was last there.
  public var untilMs: Timestamp
  /// Who has measured the figures below; nil when nobody has.
  public var source: String?
  /// The energy of all its GPUs.
  public var millijoules: Int64 = 0
  /// The sum of their loads in percent, over ``samples``.
  public var loadSum: Int64 = 0
  /// How often a GPU's load was read.
  public var samples: Int64 = 0
  /// The most memory that was in use on one GPU.
  public var memoryMib: Int64 = 0
  /// When the machine started again without its files; nil if it never has.
  public var filesLostMs: Timestamp?

  /// A meter that starts at a moment.
  public init(atMs now: Timestamp) { (sinceMs, untilMs) = (now, now) }
}
