import Market

/// How long a node waits in the course of a lease. The two nodes may wait differently.
public struct LeaseRules: Hashable, Sendable {
  /// A renter with up to so many leases at a provider looks at each machine before each reading.
  static let fewLeases = 8
  /// With more, one look counts for so many milliseconds. Each look costs the provider a handshake and a command.
  public static let lookMilliseconds: TimeSpan = 300_000

  /// How long before its window a provider lets the renter in if the GPUs are free, in milliseconds; never longer than the
  /// lease itself. At most a slot: what is further away can still be sold to others.
  public var earlyMilliseconds: TimeSpan = 900_000
  /// How long a renter has to come once it could use the machine in its window, in milliseconds; never longer than half of
  /// the lease. A provider waits as long for the renter's image before it begins to charge.
  public var unpaidWaitMilliseconds: TimeSpan = 900_000
  /// How long before its window a provider begins to fetch a lease's image, in milliseconds.
  public var prefetchMilliseconds: TimeSpan = 86_400_000
  /// How long before the end the user is told, in milliseconds.
  public var noticeMilliseconds: TimeSpan = 600_000
  /// After how many milliseconds a busy worker, or a machine that cannot be reached for the check, is tried again.
  public var retryMilliseconds: TimeSpan = 10_000
  /// How a question to the other node is repeated.
  public var backoff = Backoff(first: 5000, longest: 300_000)
  /// How long after its end the renter can fetch `/workspace`, in milliseconds.
  public var fetchMilliseconds: TimeSpan = 3_600_000
  /// The longest wait for a lease's last reading, in milliseconds. Credit and deposits are held meanwhile.
  static let longestSettlingMilliseconds: TimeSpan = 86_400_000
  /// How long after its end a lease is forgotten, in milliseconds. What was kept stays on disk.
  public var memoryMilliseconds: TimeSpan = 7 * 86_400_000

  /// The milliseconds between two readings.
  public var readingMilliseconds: TimeSpan = 60_000
  /// How long before a pause a provider gives notice, in milliseconds.
  public var pauseAfterMilliseconds: TimeSpan = 900_000
  /// After how many milliseconds of a pause a provider ends the lease.
  public var endAfterMilliseconds: TimeSpan = 3_600_000
  /// For how many milliseconds of a lease a renter signs without having seen the machine in between.
  public var unseenMilliseconds: TimeSpan = 3_600_000

  /// How long a provider holds a booking that is not covered, in milliseconds.
  public var coverWithinMilliseconds: TimeSpan = 3_600_000
  /// How far the other node's clock may be off, in milliseconds.
  public var skewMilliseconds: TimeSpan = 60_000

  /// The length of the market's slots, in milliseconds.
  public var slotMilliseconds: TimeSpan = 900_000
  /// How long before its start a slot has to be on offer to be sold, in milliseconds.
  public var saleLeadMilliseconds: TimeSpan = 10_000

  /// What a renter does about a promised speed.
  public var speedPolicy: SpeedPolicy = .leave

  /// The usual times.
  public init() {}

  /// How long before a sale takes GPUs away their renter is told, in milliseconds. A market whose slots are shorter
  /// than a minute compresses time for testing, so there it is one slot.
  public var resaleNoticeMilliseconds: TimeSpan { slotMilliseconds < 60_000 ? slotMilliseconds : noticeMilliseconds }

  /// When to try again to start or check a machine. Around the start of its hours, the obstacle is usually the previous
  /// lease on its way out and waiting costs the renter time, so attempts are as little as a second apart.
  func nextAttempt(forHoursFrom start: Timestamp, now: Timestamp) -> Timestamp {
    let distance = abs(now - start)
    return now + min(retryMilliseconds, max(1000, distance / 4))
  }

  /// The first start of a slot that is at least the notice after a moment. A lease's GPUs change no earlier.
  public func earliestChange(after time: Timestamp) -> Timestamp {
    (time + resaleNoticeMilliseconds).roundedUp(to: slotMilliseconds)
  }

  /// A lease that starts within this time is a purchase of the next free hours, and not a booking for later.
  public var immediateMilliseconds: TimeSpan { 2 * (slotMilliseconds + saleLeadMilliseconds) }

  /// For how long after its sale a booking is free to cancel. Both nodes derive it from the market alone.
  public var freeHoldMilliseconds: TimeSpan { max(600_000, immediateMilliseconds) }

  /// Until when a booking on these terms is free to cancel.
  public func freeHoldEnd(of sale: Sale) -> Timestamp {
    sale.terms.deadline - saleLeadMilliseconds + freeHoldMilliseconds
  }
}
