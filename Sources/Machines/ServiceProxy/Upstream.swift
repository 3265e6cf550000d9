import Market
import NIOCore
import NodeAPI
import Serving

/// One replica behind the proxy: its health, and the requests that it is serving.
final class Upstream {
  var route: ServiceProxy.Route
  private(set) var lastChosen = NIODeadline.distantPast
  /// Whether its last probe went unanswered while it was working on requests.
  private(set) var isBusy = false
  private let pool: ReplicaPool
  private var requests: [ObjectIdentifier: OpenRequest] = [:]
  private var idleConnections = IdleConnections()
  private var counts: Traffic.Share
  private var lastHeard = NIODeadline.distantPast
  private var streak = FailureStreak()
  private var hasPassed = false
  private var isRemoved = false

  init(_ route: ServiceProxy.Route, pool: ReplicaPool) {
    self.route = route
    self.pool = pool
    counts = Traffic.Share(job: JobID(route.name))
    keepProbing()
  }

  var loop: any EventLoop { pool.loop }
  var openCount: Int { requests.count }
  var isAvailable: Bool { counts.passesProbe && !route.isDraining }
  var isFailing: Bool { streak.isFailing }
  var isResting: Bool { streak.isResting(now: nowMs) }
  private var nowMs: Timestamp { Timestamp(milliseconds: Int64(loop.now.uptimeNanoseconds / 1_000_000)) }

  var share: Traffic.Share {
    var share = counts
    share.openRequests = openCount
    share.isEjected = isAvailable && isFailing && pool.hasSoundReplica
    return share
  }

  // MARK: Requests

  func begin(_ request: OpenRequest) {
    requests[ObjectIdentifier(request)] = request
    lastChosen = loop.now
    counts.requests += 1
  }

  func end(_ request: OpenRequest) { requests[ObjectIdentifier(request)] = nil }

  func noteActivity() { lastHeard = loop.now }

  func note(latency: TimeAmount) {
    let measured = TimeSpan(Duration(latency))
    counts.latencyMs = counts.latencyMs.map { ($0 * 7 + measured) / 8 } ?? measured
  }

  func noteSuccess() { streak.noteSuccess() }

  func noteError(_ reason: String, isReplicasFault: Bool) {
    counts.errors = (counts.errors ?? 0) + 1
    counts.lastError = reason
    if isReplicasFault { streak.noteFailure(now: nowMs) }
  }

  /// Keeps requests away until the next probe has passed.
  func suspect() { counts.passesProbe = false }

  func remove() {
    isRemoved = true
    suspect()
    abortRequests()
    idleConnections.closeAll()
  }

  private func abortRequests() { for request in requests.values { request.replicaFailed() } }

  // MARK: Connections

  func takeIdleConnection() -> ReplicaConnection? { idleConnections.take() }

  func keep(_ connection: ReplicaConnection) {
    guard !isRemoved else { return connection.close() }
    connection.setReading(true)
    idleConnections.add(connection, now: loop.now)
  }

  // MARK: Probing

  /// Asks whether the server answers now.
  func probe(then report: @escaping (ProbeRequest.Result) -> Void) {
    // A probe with a body makes the server work, which is too much to ask every second.
    let isBrief = hasPassed && route.probe.body != nil
    let timeoutMs = hasPassed ? route.probe.timeoutMs : route.probe.firstTimeoutMs
    let start = loop.now
    let hadRequests = openCount > 0
    let request = ProbeRequest(route.probe, isBrief: isBrief) { [self] result in
      let wasWorking = hadRequests || openCount > 0 || lastHeard > start
      guard case .timedOut = result, wasWorking, loop.now < lastHeard + pool.limits.busyTime else {
        return report(result)
      }
      isBusy = true
      MachineProbe.send(to: route.machineSocket, on: loop, timeout: pool.limits.greetingTime) { isAlive in
        report(isAlive ? .busy : result)
      }
    }
    request.send(to: self, timeoutMs: timeoutMs)
  }

  private func keepProbing() {
    guard !isRemoved else { return }
    idleConnections.closeUnused(now: loop.now)
    probe { [self] result in
      guard !isRemoved else { return }
      take(result)
      loop.assumeIsolated().scheduleTask(in: pool.limits.probePause) { self.keepProbing() }
    }
  }

  private func take(_ result: ProbeRequest.Result) {
    isBusy = result == .busy
    counts.probeProblem = result.problem
    guard !isBusy else { return }
    counts.passesProbe = result == .passed
    if !result.isSilent { noteActivity() }
    if result == .passed {
      hasPassed = true
      pool.resumeWaiting()
    }
    // A server that has stopped listening may still be sending its answers.
    if loop.now >= lastHeard + .milliseconds(route.probe.timeoutMs.milliseconds) { abortRequests() }
  }
}
