import Market

/// How far the renter's credit and advance payments reach for one lease. The accounts decide it, and the lease acts on it.
public struct Cover: Hashable, Sendable {
  /// How much of the lease is covered.
  public enum Extent: Hashable, Sendable {
    /// All of it. The money is set aside.
    case full
    /// The renter has to pay as it goes. Without a payment its funds run out at this time; nil when that is far away.
    case partial(runsOut: Timestamp?)
  }

  /// Cover without any limit.
  public static let unlimited = Cover(extent: .full, earlyEntryMilliseconds: .max)

  /// How much of the lease is covered.
  public var extent: Extent
  /// For how long before the window the renter's spare funds cover early entry.
  public var earlyEntryMilliseconds: TimeSpan
  /// Whether the lease may only start when it is covered in full.
  public var isRequiredInFull = false
  /// Whether the provider's budget for strangers is spent, so that it holds no more hours without being paid.
  public var isRevoked = false

  /// Cover that is neither required in full nor revoked.
  public init(extent: Extent, earlyEntryMilliseconds: TimeSpan) {
    self.extent = extent
    self.earlyEntryMilliseconds = earlyEntryMilliseconds
  }
}

/// What a sold lease has cost its provider and may still cost, as the accounts need it to decide its ``Cover``.
public struct Booking: Hashable, Sendable {
  /// Where the lease is in its life.
  public enum Phase: Hashable, Sendable {
    /// Its window is too far away for a notice or for early entry.
    case future
    /// It runs or is about to.
    case due
    /// It is over, and billed.
    case closed
  }

  /// What was sold.
  public let sale: Sale
  /// Where the lease is in its life.
  public let phase: Phase
  /// When the machine stops.
  public let stopTime: Timestamp
  /// The time of the last reading while the meter runs; nil while it does not.
  public let meteredUntil: Timestamp?
  /// Whether the renter could still be let in before the window.
  public let wantsEarlyEntry: Bool
  /// The value of the free time before the window, or before a late check, that the renter was given.
  public let earlyMicros: Int64
  /// The value of the time for which the lease kept GPUs off the market without being billed.
  public let heldMicros: Int64
  /// Whether it lapses unless it is covered in full.
  public let awaitsCover: Bool
}
