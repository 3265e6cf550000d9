import Market
import Running

/// Advances only while a job is able to work, and starts at zero with each runner.
enum ActiveClock {}

typealias ActiveTime = Instant<ActiveClock>

/// Derives a job's two times from the computer's clock, so that the node need not be asked for the time.
struct JobClock: Sendable {
  /// A longer gap between two events means that the computer has slept, or that its clock was set.
  private static let longestGapMs: TimeSpan = 10_000
  /// A smaller difference from the node's time is the delay of its answer.
  private static let toleranceMs: TimeSpan = 2000
  private static let recheckMs: TimeSpan = 60_000

  /// For how long the job has been able to work. Timeouts count this, so that no provider is blamed for a sleeping
  /// laptop or a stopped node.
  private(set) var activeMs: ActiveTime = .zero
  private var localMs: ComputerTime?
  /// The node ignores a jump of the computer's clock until its peers confirm it.
  private var offsetMs: TimeSpan = 0
  private var nextCheckMs: ActiveTime = .zero

  var nodeMs: Timestamp { (localMs?.assumedNodeMs ?? 0) + offsetMs }
  var needsCheck: Bool { activeMs >= nextCheckMs }

  mutating func advance(to now: ComputerTime, isNodeAway: Bool) {
    let gapMs = now - (localMs ?? now)
    localMs = now
    if !isNodeAway { activeMs = activeMs + min(max(0, gapMs), Self.longestGapMs) }
    if isNodeAway || !(0...Self.longestGapMs).contains(gapMs) { nextCheckMs = .zero }
  }

  mutating func check(against nodeTimeMs: Timestamp) {
    let differenceMs = nodeTimeMs - (localMs?.assumedNodeMs ?? nodeTimeMs)
    offsetMs = abs(differenceMs) > Self.toleranceMs ? differenceMs : 0
    nextCheckMs = offsetMs == 0 ? .never : activeMs + Self.recheckMs
  }
}
