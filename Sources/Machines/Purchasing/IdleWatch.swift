import Market
import WorkerProtocol

/// Decides when a rented machine has been forgotten. Time that it has not seen counts as busy.
package struct IdleWatch: Sendable {
  /// What is known about a machine's use besides the load of its GPUs.
  package enum Evidence: Sendable {
    /// The container's counters; nil if it has not answered.
    case activity(ContainerActivity?)
    /// All that is known at a provider that reports no activity: whether a login or a tunnel has been open.
    case connections(isOpen: Bool)
  }

  /// How often a renter's node looks.
  package static let intervalMs: TimeSpan = 15_000
  private static let longestWarningMs: TimeSpan = 300_000
  /// The rates per second up to which a counter shows no work. Servers that wait, and ssh's keepalives, stay below them.
  private static let quietRates: [(counter: KeyPath<ContainerActivity, Int64> & Sendable, perSecond: Int64)] = [
    (\.processorMs.milliseconds, 50), (\.diskBytes, 20_000), (\.networkBytes, 1000), (\.sshBytes, 64),
  ]

  package let limitMs: TimeSpan
  private let longestGapMs: TimeSpan
  private var busyMs: Timestamp
  private var observedMs: Timestamp
  private var lastActivity: ContainerActivity?

  /// - Parameter intervalMs: the usual time between two observations.
  package init(limitMs: TimeSpan, intervalMs: TimeSpan = Self.intervalMs, now: Timestamp) {
    self.limitMs = limitMs
    longestGapMs = 4 * intervalMs
    busyMs = now
    observedMs = now
  }

  /// - Parameters:
  ///   - loadPercents: one for each GPU; nil where it is not measured, and none if the machine has not answered.
  ///   - wasSaving: whether a workspace has been saved since the last observation. That looks like work and hides real
  ///     work, so such time counts neither way.
  package mutating func observe(_ evidence: Evidence, loadPercents: [Int64?], wasSaving: Bool = false, now: Timestamp) {
    let elapsedMs = now - exchange(&observedMs, with: now)
    let hasGap = !(0...longestGapMs).contains(elapsedMs)
    let areGPUsIdle = !loadPercents.isEmpty && loadPercents.allSatisfy { $0 == 0 }
    guard !hasGap, areGPUsIdle else {
      lastActivity = evidence.activity
      busyMs = now
      return
    }
    switch evidence {
    case .connections(let isOpen):
      if isOpen { busyMs = now }
    case .activity(let activity):
      let earlier = exchange(&lastActivity, with: activity)
      if wasSaving {
        busyMs += elapsedMs
      } else if !Self.isQuiet(from: earlier, to: activity, elapsedMs: elapsedMs) {
        busyMs = now
      }
    }
  }

  package var isDue: Bool { observedMs >= busyMs + limitMs }

  /// When the lease ends, once that is near enough for a warning.
  package var warnedEndMs: Timestamp? {
    let endMs = busyMs + limitMs
    return endMs - observedMs <= min(Self.longestWarningMs, limitMs / 2 + Self.intervalMs / 2) ? endMs : nil
  }

  /// A counter that falls shows that the container has restarted.
  private static func isQuiet(from earlier: ContainerActivity?, to activity: ContainerActivity?, elapsedMs: TimeSpan)
    -> Bool
  {
    guard let earlier, let activity, activity.logins == 0 else { return false }
    return quietRates.allSatisfy { counter, perSecond in
      let change = Int128(activity[keyPath: counter]) - Int128(earlier[keyPath: counter])
      return (0...Int128(perSecond * elapsedMs.milliseconds / 1000)).contains(change)
    }
  }
}

extension IdleWatch.Evidence {
  fileprivate var activity: ContainerActivity? { if case .activity(let activity) = self { activity } else { nil } }
}
