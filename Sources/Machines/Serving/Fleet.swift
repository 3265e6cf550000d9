import Jobs
import Market
import NodeAPI
import Purchasing
import Running

/// Decides which replicas a service has. ``ServiceCore`` has the result stored, and then starts and stops jobs to
/// match it.
package struct Fleet: Codable, Hashable, Sendable {
  /// What is known at one moment.
  package struct Situation: Sendable {
    package var observations: [JobID: Replica.Observation] = [:]
    /// The requests per second.
    package var rate = 0.0
    /// Whether a request that needs a replica is open, or has been since the last step.
    package var isInUse: Bool = false
    /// What the budget allows now.
    package var leftMicros: Int64
    package let timeMs: ComputerTime

    package init(leftMicros: Int64, timeMs: ComputerTime) {
      self.leftMicros = leftMicros
      self.timeMs = timeMs
    }

    subscript(replica: Replica) -> Replica.Observation { observations[replica.job] ?? Replica.Observation() }
  }

  /// A version that has never become ready, and is not tried again.
  package struct Rejection: Codable, Hashable, Sendable {
    package let version: Int
    /// The job whose log says why.
    package let job: JobID
  }

  /// After so long without an answer, a replica is replaced.
  private static let replacementMs: TimeSpan = 20_000
  /// It is stopped later than its job gives up a silent machine, because the job also reports the provider.
  private static let abandonmentMs: TimeSpan = 90_000
  /// How long a wake-up waits for the last lease to end. After that, a new disk is the quicker way.
  private static let diskWaitMs: TimeSpan = 20_000
  private static let stableMs: TimeSpan = 600_000
  /// So many machines may fail before a version has ever been ready.
  private static let mostFalseStarts = 3
  private static let launchBackoff = Backoff(first: .second * 10, longest: .hour)
  /// A failed purchase costs nothing, so it is repeated sooner.
  private static let marketPauseMs: TimeSpan = 60_000

  /// The oldest first.
  package private(set) var replicas: [Replica] = []
  package private(set) var rejections: [Rejection] = []
  /// The latest version that has been ready.
  package private(set) var provenVersion: Int?
  /// Nil for a service that never sleeps.
  package private(set) var dormancy: Dormancy?
  private var autoscaler = Autoscaler()
  /// The version of which replicas are being started, and how many of those have failed in a row.
  private var triedVersion = 0
  private var failureCount = 0
  private var nextLaunchMs: ComputerTime = .zero

  package init() {}

  package var wantedCount: Int { dormancy?.isAsleep == true ? 0 : autoscaler.count }

  /// Whether a job still serves, or has requests to finish.
  package func needs(job: JobID) -> Bool { replicas.contains { $0.job == job && $0.phase != .stopping } }

  /// Whether a replica has been waiting for a machine for longer than a purchase takes.
  package func lacksMachine(now: ComputerTime) -> Bool {
    replicas.contains { $0.phase == .waiting && now - $0.sinceMs >= Self.marketPauseMs }
  }

  /// The version that the replicas should run; nil if none works.
  package func target(of service: Service) -> Service.Version? {
    service.versions.last { version in
      let isLatest = version.number == service.versions.last?.number
      return (isLatest || version.number == provenVersion) && !rejections.contains { $0.version == version.number }
    }
  }

  /// Whether the budget has room for another replica's first step.
  func canAffordStep(of target: Service.Version, in situation: Situation) -> Bool {
    situation.leftMicros >= Billing.micros(hourly: hourlyMicros(of: target, in: situation), for: target.task.stepMs)
  }

  /// What the next replica is expected to cost.
  private func hourlyMicros(of target: Service.Version, in situation: Situation) -> Int64 {
    replicas.map { situation[$0].hourlyMicros }.filter { $0 > 0 }.max() ?? target.hourlyMicros
  }

  /// - Parameter newJob: the id for a replica, if one is added.
  package mutating func step(_ service: Service, in situation: Situation, newJob: JobID) {
    let now = situation.timeMs
    advanceAll(of: service, in: situation)
    guard let target = target(of: service) else { return retireAll(now: now) }
    if target.number != triedVersion {
      triedVersion = target.number
      forgetFailures()
    }

    let affordable = service.budget.affordableCount(hourlyMicros: hourlyMicros(of: target, in: situation))
    autoscaler.follow(rate: situation.rate, affordable: affordable, target.scaling, now: now)
    followUse(of: target, in: situation)
    retireSurplus(besides: target, in: situation)

    let isAffordable = canAffordStep(of: target, in: situation)
    guard isAffordable, now >= nextLaunchMs, needsReplica(of: target, in: situation) else { return }
    var replica = Replica(job: newJob, version: target.number, now: now)
    replica.isFirm = lacksFirmReplica(of: target, in: situation)
    replicas.append(replica)
  }

  /// Takes a step for a service that is being stopped. Its replicas finish their requests first.
  package mutating func windDown(_ service: Service, in situation: Situation) {
    retireAll(now: situation.timeMs)
    advanceAll(of: service, in: situation)
  }

  /// Notes that this side was cut off until now, which is no reason to give up a replica.
  package mutating func excuseSilence(now: ComputerTime) {
    for index in replicas.indices where replicas[index].phase == .unresponsive { replicas[index].sinceMs = now }
  }

  // MARK: Phases

  private mutating func advanceAll(of service: Service, in situation: Situation) {
    for index in replicas.indices { advance(index, of: service, in: situation) }
    replicas.removeAll { situation[$0].ending != nil }
  }

  private mutating func advance(_ index: Int, of service: Service, in situation: Situation) {
    let now = situation.timeMs
    let replica = replicas[index]
    let seen = situation[replica]
    if let ending = seen.ending {
      if !replica.isRetired { noteFailure(of: replica, ending, now: now) }
      return
    }
    if seen.isDismissed, !replica.isRetired { return retire(index, now: now) }
    switch replica.phase {
    case .waiting:
      if seen.hasMachine { replicas[index].enter(.starting, now: now) }
    case .starting where seen.passesProbe:
      replicas[index].enter(.ready, now: now)
      if replica.version == triedVersion { provenVersion = replica.version }
    case .starting:
      let probe = service.version(replica.version)?.probe
      let progressMs = probe?.waitsForDownloads == true ? seen.downloadMs : nil
      guard let sinceMs = progressMs ?? seen.startedMs, now.assumedNodeMs - sinceMs > probe?.initialDelayMs ?? 0 else {
        return
      }
      noteFailure(of: replica, .task, now: now)
      retire(index, now: now)
    case .ready where !seen.passesProbe:
      replicas[index].enter(.unresponsive, now: now)
    case .ready:
      if now.assumedNodeMs >= seen.drainMs, !seen.isPaused { retire(index, now: now) }
      guard !replica.isStable, now - (replica.readyMs ?? now) >= Self.stableMs else { return }
      replicas[index].isStable = true
      if replica.version == triedVersion { forgetFailures() }
    case .unresponsive where seen.passesProbe:
      replicas[index].enter(.ready, now: now)
    case .unresponsive where seen.isPaused:
      // Moving on would leave a debt with one provider after another.
      replicas[index].sinceMs = now
    case .unresponsive:
      guard now - replica.sinceMs >= Self.abandonmentMs else { return }
      noteFailure(of: replica, .machine, now: now)
      retire(index, now: now)
    case .draining:
      let isDone = seen.openRequests == 0 || now - replica.sinceMs >= ReplicaRole.longestDrainMs
      if isDone { replicas[index].enter(.stopping, now: now) }
    case .stopping:
      break
    }
  }

  private mutating func retireAll(now: ComputerTime) {
    for index in replicas.indices where !replicas[index].isRetired { retire(index, now: now) }
  }

  private mutating func retire(_ index: Int, now: ComputerTime) {
    replicas[index].enter(replicas[index].readyMs == nil ? .stopping : .draining, now: now)
  }

  // MARK: Failures

  /// Each start costs money, so the pause before the next one doubles, and a version that has never worked is given up.
  private mutating func noteFailure(of replica: Replica, _ ending: Replica.Ending, now: ComputerTime) {
    guard replica.version == triedVersion, !replica.isStable else { return }
    guard ending != .market else {
      nextLaunchMs = max(nextLaunchMs, now + Self.marketPauseMs)
      return
    }
    nextLaunchMs = now + (failureCount == 0 ? 0 : Self.launchBackoff.pause(doubled: failureCount))
    failureCount += 1
    let isHopeless = ending == .task || failureCount >= Self.mostFalseStarts
    guard isHopeless, provenVersion != replica.version else { return }
    if !rejections.contains(where: { $0.version == replica.version }) {
      rejections.append(Rejection(version: replica.version, job: replica.job))
    }
  }

  private mutating func forgetFailures() {
    failureCount = 0
    nextLaunchMs = .zero
  }

  // MARK: Sleeping

  private mutating func followUse(of target: Service.Version, in situation: Situation) {
    let now = situation.timeMs
    guard let quietMs = target.scaling.sleepAfterMs else {
      // The version that sleeps takes over again if this one is rejected.
      if provenVersion == target.number { dormancy = nil }
      dormancy?.wakeForUpdate()
      return
    }
    var next = dormancy ?? Dormancy()
    // A request can arrive just as the service falls asleep, and draining would cut a long stream.
    for index in replicas.indices where next.isAsleep && situation.isInUse && replicas[index].phase == .draining {
      replicas[index].enter(.ready, now: now)
    }
    let isNeeded = situation.isInUse || provenVersion != target.number
    next.follow(isNeeded: isNeeded, replicas: replicas, after: quietMs, now: now)
    dormancy = next
    if next.isAsleep { retireAll(now: now) }
  }

  /// Whether the next replica should wait for the last one's disk, which it can get only once that lease has ended.
  private func awaitsDisk(now: ComputerTime) -> Bool {
    dormancy?.isWaking == true && replicas.contains { $0.phase == .stopping && now - $0.sinceMs < Self.diskWaitMs }
  }

  // MARK: The number of replicas

  /// The indices of the replicas that serve or will, and need no replacement.
  private func dependable(in situation: Situation) -> [Int] {
    replicas.indices.filter { index in
      let replica = replicas[index]
      let isLost = replica.phase == .unresponsive && situation.timeMs - replica.sinceMs >= Self.replacementMs
      let isExpiring = situation[replica].isExpiring && !situation[replica].isPaused
      return !replica.isRetired && !isLost && !isExpiring
    }
  }

  private func firmCount(of target: Service.Version) -> Int { min(target.firmCount, wantedCount) }

  private func lacksFirmReplica(of target: Service.Version, in situation: Situation) -> Bool {
    let current = dependable(in: situation).map { replicas[$0] }.filter { $0.version == target.number }
    return current.count { $0.isFirm } < firmCount(of: target)
  }

  private func needsReplica(of target: Service.Version, in situation: Situation) -> Bool {
    // One purchase at a time, so that each knows the providers of the others.
    guard !replicas.contains(where: { $0.phase == .waiting }), !awaitsDisk(now: situation.timeMs) else { return false }
    let dependable = dependable(in: situation)
    let currentCount = dependable.count { replicas[$0].version == target.number }
    let isLacking = currentCount < wantedCount || lacksFirmReplica(of: target, in: situation)
    // An update has one replica more than is wanted.
    return isLacking && dependable.count <= wantedCount
  }

  private mutating func retireSurplus(besides target: Service.Version, in situation: Situation) {
    let version = target.number
    let now = situation.timeMs
    for index in replicas.indices where replicas[index].version != version && replicas[index].readyMs == nil {
      if !replicas[index].isRetired { retire(index, now: now) }
    }

    let current = dependable(in: situation).filter { replicas[$0].version == version }
    let bestFirst = current.filter { replicas[$0].phase == .ready } + current.filter { replicas[$0].phase != .ready }
    let firm = bestFirst.filter { replicas[$0].isFirm }.prefix(firmCount(of: target))
    // A firm replica takes another's place only once it is ready.
    let placesLeft = wantedCount - firm.count { replicas[$0].phase == .ready }
    for index in bestFirst.filter({ !firm.contains($0) }).dropFirst(placesLeft) { retire(index, now: now) }

    // Those that are outdated or expiring serve until others have taken their places.
    let ready = replicas.indices.filter { replicas[$0].phase == .ready }
    let expiring = ready.filter { situation[replicas[$0]].isExpiring }
    let outdated = ready.filter { replicas[$0].version != version && !expiring.contains($0) }
    for index in (expiring + outdated).prefix(max(0, ready.count - wantedCount)) { retire(index, now: now) }
  }
}
