import Market
import WorkerProtocol

/// How thoroughly the machine is checked.
package enum CheckScope: Equatable, Sendable {
  /// Only what can be seen without starting a container.
  case prerequisites
  /// The prerequisites, then a trial lease on the GPUs with these ids.
  case trial(gpus: [String])
}

/// What a check has found.
package struct MachineCheckResult: Equatable, Sendable {
  package var findings: [CheckFinding]
  /// Changes when a program, driver or device file that leases depend on is replaced.
  package var fingerprint: String
  /// The GPUs that were given to a trial's container; nil if the check started no container.
  package var triedGPUs: [String]?
  /// What leases get; nil when the prerequisites have failed.
  package var specification: MachineSpecification?

  package init(
    findings: [CheckFinding], fingerprint: String, triedGPUs: [String]? = nil,
    specification: MachineSpecification? = nil
  ) {
    self.findings = findings
    self.fingerprint = fingerprint
    self.triedGPUs = triedGPUs
    self.specification = specification
  }

  /// Whether the trial has left its GPUs alone, because a program had just begun to use one.
  var hasSparedGPUs: Bool { findings.contains(.sparedGPUs) }
}

/// Whether the machine has proved that it can run a lease, and when it is checked next.
///
/// | from | event | to |
/// |---|---|---|
/// | testing, broken | a trial passes | ready |
/// | any | a check fails | broken |
/// | ready | a new lease fails to start | testing |
package struct MachineHealth: Sendable {
  /// How often the prerequisites of a working machine are checked, in milliseconds.
  static let prerequisitesInterval: TimeSpan = 30_000
  /// How often a working machine runs a trial although nothing has changed.
  package static let trialInterval: TimeSpan = 6 * 3_600_000
  /// How long a broken machine waits for its next trial. The wait doubles with each failure.
  static let retries: Backoff = Backoff(first: 5000, longest: .minute)

  package private(set) var condition = MachineStatus.Condition.testing
  package private(set) var warnings: [String] = []
  private var trialWarnings: [String] = []
  private var running: CheckScope?
  /// Whether something happened that the check under way may have missed.
  private var isStale = false
  private var nextPrerequisites: Timestamp = 0
  private var nextTrial: Timestamp = 0
  private var retry = Self.retries.first
  private var fingerprint: String?
  /// The GPUs that a trial has passed on.
  private var proven: Set<String> = []
  /// Until when the others wait for their trial. The program that one was spared for has been noticed by then.
  private var unprovenWaitUntil: Timestamp = 0
  /// Whether the failure was seen with GPUs in the container, so that a trial without any cannot clear it.
  private var failedWithGPUs = false

  /// The check to start now, if one is due.
  ///
  /// - Parameter available: the GPUs that a trial can use.
  mutating func dueCheck(available: [String], now: Timestamp) -> CheckScope? {
    guard running == nil else { return nil }
    let hasUnprovenGPU = condition == .ready && !proven.isSuperset(of: available) && now >= unprovenWaitUntil
    if now >= nextTrial || hasUnprovenGPU {
      running = .trial(gpus: available)
    } else if condition == .ready, now >= nextPrerequisites {
      running = .prerequisites
    }
    isStale = false
    return running
  }

  /// Asks for a trial as soon as possible. Sales continue meanwhile.
  mutating func requestTrial() {
    nextTrial = 0
    isStale = true
  }

  /// Gives each GPU another trial as soon as it is free. Sales continue meanwhile.
  mutating func requestMeasurement() { proven = [] }

  /// Checks the prerequisites now, so that the owner learns the cause of a change together with its effect.
  package mutating func requestPrerequisites() { nextPrerequisites = 0 }

  /// Stops sales until the next trial passes.
  mutating func suspect() {
    if condition == .ready { condition = .testing }
    requestTrial()
  }

  /// A lease has started on its GPUs, which shows that containers can get GPUs.
  mutating func leaseStarted() { failedWithGPUs = false }

  /// Takes the result of the check under way.
  ///
  /// - Returns: whether it was a trial that reflects everything known.
  package mutating func finish(_ result: MachineCheckResult, now: Timestamp) -> Bool {
    let isTrial = running != .prerequisites
    running = nil
    nextPrerequisites = now + Self.prerequisitesInterval
    noteWarnings(in: result, isTrial: isTrial)
    if let failure = result.findings.firstFailure {
      condition = .broken(cause: "\(failure.name): \(failure.detail)", fix: failure.fix ?? "p2pnode worker --check")
      if result.triedGPUs?.isEmpty == false { failedWithGPUs = true }
      scheduleRetry(now: now)
    } else if isTrial {
      pass(on: result.hasSparedGPUs ? [] : result.triedGPUs ?? [], now: now)
      if result.hasSparedGPUs { unprovenWaitUntil = now + Self.retries.longest }
    } else if result.fingerprint != fingerprint {
      requestTrial()
    }
    if isTrial { fingerprint = result.fingerprint }
    return isTrial && !isStale
  }

  private mutating func pass(on gpus: [String], now: Timestamp) {
    guard !isStale else { return }
    if gpus.isEmpty, failedWithGPUs { return scheduleRetry(now: now) }
    if condition != .ready { proven = [] }
    condition = .ready
    proven.formUnion(gpus)
    failedWithGPUs = false
    retry = Self.retries.first
    nextTrial = now + Self.trialInterval
  }

  private mutating func scheduleRetry(now: Timestamp) {
    guard !isStale else { return }
    nextTrial = now + retry
    retry = Self.retries.pause(after: retry)
  }

  private mutating func noteWarnings(in result: MachineCheckResult, isTrial: Bool) {
    let found = result.findings.filter { $0.verdict == .warning }
    // A trial that failed did not look for warnings.
    let isComplete = isTrial && result.findings.firstFailure == nil
    if isComplete { trialWarnings = found.filter(\.isOfTrial).map(\.sentence) }
    warnings = found.filter { !$0.isOfTrial }.map(\.sentence) + trialWarnings
  }
}

extension CheckFinding {
  /// What the names of a trial's findings begin with.
  package static let trialPrefix = "trial "

  /// The finding of a trial that has run without a GPU.
  public static let noFreeGPU: CheckFinding = CheckFinding(
    trialPrefix + "GPUs", .ok, "neither tested nor measured, because no GPU is free")

  package static let sparedGPUs: CheckFinding = CheckFinding(
    trialPrefix + "GPUs", .ok, "skipped because a program has begun to use a GPU")

  fileprivate var isOfTrial: Bool { name.hasPrefix(Self.trialPrefix) }

  /// The finding with its fix, for a log or a status.
  package var sentence: String { "\(name): \(detail)" + (fix.map { ". To fix it: \($0)" } ?? "") }
}
