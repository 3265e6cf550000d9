import NIOCore
import Serving

/// One replica behind the proxy: its health, and the requests that it is serving.
final class Upstream {
  var route: ServiceProxy.Route
  private(set) var lastChosen = NIODeadline.distantPast
  private let pool: ReplicaPool
  private var requests: [ObjectIdentifier: OpenRequest] = [:]
  private var idleConnections = IdleConnections()
  private var counts: Traffic.Share
  private var lastHeard = NIODeadline.distantPast
  private var hasPassed = false
  private var isRemoved = false

  init(_ route: ServiceProxy.Route, pool: ReplicaPool) {
    self.route = route
    self.pool = pool
    counts = Traffic.Share(job: route.name)
    keepProbing()
  }

  var loop: any EventLoop { pool.loop }
  var openCount: Int { requests.count }
  var isInRotation: Bool { counts.passesProbe && !route.isDraining }

  var share: Traffic.Share {
    var share = counts
    share.openRequests = openCount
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
    let milliseconds = latency.nanoseconds / 1_000_000
    counts.latencyMs = counts.latencyMs.map { (7 * $0 + milliseconds) / 8 } ?? milliseconds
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
    ProbeRequest(route.probe, isBrief: isBrief, report: report).send(to: self)
  }

  private func keepProbing() {
    guard !isRemoved else { return }
    idleConnections.closeUnused(now: loop.now)
    probe { [self] result in
      guard !isRemoved else { return }
      counts.passesProbe = result == .passed
      if result != .silent { noteActivity() }
      if result == .passed {
        hasPassed = true
        pool.resumeWaiting()
      }
      // A server that is only too busy for the probe still sends its answers.
      if loop.now >= lastHeard + .milliseconds(route.probe.timeoutMs) { abortRequests() }
      loop.assumeIsolated().scheduleTask(in: pool.limits.probePause) { self.keepProbing() }
    }
  }
}
