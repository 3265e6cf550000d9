import Market
import Running

/// How many replicas a service should have.
package struct ScalingPolicy: Codable, Hashable, Sendable {
  package static let replicaCounts = 1...64
  package static let usualSleepAfterMs: TimeSpan = 900_000

  /// While the service is awake.
  package var minimum = 1
  package var maximum = 1
  /// After how long without requests it has no replicas at all; nil if it never sleeps.
  package var sleepAfterMs: TimeSpan?
  /// How many replicas of an interruptible task get firm hours; nil for none.
  package var firmCount: Int?
  /// The requests per second that one replica should get; nil if the count is fixed.
  package var targetRate: Double?
  /// How long the load has to stay high before replicas are added.
  package var upscaleDelayMs: TimeSpan = 300_000
  /// How long it has to stay low before they are removed.
  package var downscaleDelayMs: TimeSpan = 1_200_000

  package init() {}

  /// Sets the range of replicas as it is stated, where a minimum of 0 lets the service sleep.
  package mutating func setCounts(minimum: Int, maximum: Int) {
    self.minimum = max(1, minimum)
    self.maximum = maximum
    sleepAfterMs = minimum == 0 ? sleepAfterMs ?? Self.usualSleepAfterMs : nil
  }
}

/// Follows the load with a number of replicas, and ignores short peaks and lulls.
struct Autoscaler: Codable, Hashable, Sendable {
  private(set) var count = 0
  /// Since when the load has called for more replicas, or for fewer.
  private var overloadedSinceMs: ComputerTime?
  private var idleSinceMs: ComputerTime?

  /// - Parameters:
  ///   - rate: the requests per second.
  ///   - affordable: how many replicas the budget pays for around the clock. It does not lower the minimum.
  mutating func follow(rate: Double, affordable: Int, _ policy: ScalingPolicy, now: ComputerTime) {
    let allowed = policy.minimum...max(policy.minimum, min(policy.maximum, affordable))
    func bounded(_ count: Int) -> Int { min(max(count, allowed.lowerBound), allowed.upperBound) }
    let demand = policy.targetRate.map { min((rate / $0).rounded(.up), Double(policy.maximum)) } ?? 0
    let needed = bounded(Int(demand))

    count = bounded(count)
    overloadedSinceMs = needed > count ? overloadedSinceMs ?? now : nil
    idleSinceMs = needed < count ? idleSinceMs ?? now : nil
    let isOverloaded = overloadedSinceMs.map { now - $0 >= policy.upscaleDelayMs } ?? false
    let isIdle = idleSinceMs.map { now - $0 >= policy.downscaleDelayMs } ?? false
    guard isOverloaded || isIdle else { return }
    count = needed
    overloadedSinceMs = nil
    idleSinceMs = nil
  }
}
