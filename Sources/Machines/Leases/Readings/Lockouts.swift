import Market
import Records
import Wire

/// The times in which a renter could not get in: as the renter saw them, or as the provider has accepted them.
struct Lockouts: Hashable, Sendable {
  /// The longest time between two failed attempts that still counts as trying, in milliseconds.
  private static let longestGapMilliseconds: TimeSpan = 120_000
  private static let maximumEarlier = 16

  /// While it lasts, it ends at the last failed attempt.
  private(set) var latest: Period?
  /// Those before it that no signed reading has passed.
  private(set) var earlier: [Period] = []
  /// Whether the latest still lasts.
  private(set) var isOngoing = false

  init() {}

  /// What a provider takes off its meter.
  init(accepted: Period) { latest = accepted }

  /// Their parts within a span. One that still lasts counts until the end of that span.
  func parts(within span: Period) -> [Period] {
    guard let latest else { return [] }
    let last = Period(since: latest.since, until: isOngoing ? span.until : latest.until)
    return (earlier + [last]).map(span.intersection)
  }

  /// What the provider has to be told: a lockout that is over and that no signed reading has passed.
  func report(signedUntil: Timestamp) -> Period? {
    guard !isOngoing, let latest, latest.until > signedUntil else { return nil }
    // A message has one period, so it is lengthened by the earlier ones, each with a second for its rounding.
    let unsigned = Period(since: signedUntil, until: .maximum)
    let lengths = earlier.map { $0.intersection(unsigned).duration }.filter { $0 > 0 }
    return Period(since: latest.since - lengths.reduce(0) { $0 + $1 + 1000 }, until: latest.until)
  }

  /// Whether the last attempt is so long ago that the node must have been asleep.
  func hasStoppedTrying(at time: Timestamp) -> Bool {
    latest.map { time - $0.until > Self.longestGapMilliseconds } ?? false
  }

  mutating func start(now: Timestamp, signedUntil: Timestamp) {
    if let latest { earlier.append(latest) }
    earlier.removeAll { $0.until <= signedUntil }
    if earlier.count > Self.maximumEarlier {
      let oldest = earlier.removeFirst()
      earlier[0].since = oldest.since
    }
    latest = Period(since: now, until: now)
    isOngoing = true
  }

  mutating func extend(to time: Timestamp) { latest?.until = time }

  mutating func end(at time: Timestamp) {
    guard isOngoing else { return }
    isOngoing = false
    if !hasStoppedTrying(at: time) { extend(to: time) }
  }
}

/// They are stored among a lease's notes.
extension Lockouts {
  init(notes: WireLeaseNotes) throws(DocumentError) {
    if notes.hasLockout { latest = try Period(wire: notes.lockout) }
    for period in notes.earlierLockouts { earlier.append(try Period(wire: period)) }
    isOngoing = notes.isLockedOut
  }

  func write(to notes: inout WireLeaseNotes) {
    if let latest { notes.lockout = latest.wire }
    notes.earlierLockouts = earlier.map(\.wire)
    notes.isLockedOut = isOngoing
  }
}
