import NIOCore
import NIOHTTP1
import Serving

/// The replicas behind the proxy, the requests that wait for one, and what counts against the limits.
final class ReplicaPool {
  /// The lines that are kept until the runner takes them.
  private static let maximumLogLines = 50_000

  let loop: any EventLoop
  let limits: ProxyLimits
  var connectionCount = 0
  /// The size of all requests that are kept.
  var requestBytes = 0
  var totals = Traffic()
  var options = ProxyOptions()
  var waking: WakingTerms? {
    didSet {
      if oldValue?.canWake == true, waking?.canWake != true { for request in waiting { request.restartWait() } }
      guard waking?.version != oldValue?.version || waking?.probePath != oldValue?.probePath else { return }
      statusAnswers = StatusAnswers(probePath: waking?.probePath)
    }
  }
  var statusAnswers: StatusAnswers = StatusAnswers(probePath: nil)
  private var logLines: [String] = []
  private var upstreams: [Upstream] = []
  private var waiting: [OpenRequest] = []

  init(loop: any EventLoop, limits: ProxyLimits) {
    self.loop = loop
    self.limits = limits
  }

  var maximumRequestBytes: Int { options.maximumRequestBytes ?? limits.requestBytes }
  var maximumTotalBytes: Int { max(limits.totalRequestBytes, 2 * (options.maximumRequestBytes ?? 0)) }

  /// How long a request waits for a replica.
  var waitingTime: TimeAmount {
    waking?.canWake == true ? limits.wakingTime : limits.waitingTime
  }

  /// Whether a replica could take the requests of those that fail them.
  var hasSoundReplica: Bool { upstreams.contains { $0.isAvailable && !$0.isFailing } }

  var traffic: Traffic {
    var traffic = totals
    traffic.replicas = upstreams.map(\.share)
    return traffic
  }

  func update(_ routes: [ServiceProxy.Route]) {
    let former = upstreams
    upstreams = routes.map { route in
      let upstream = former.first { $0.route.name == route.name } ?? Upstream(route, pool: self)
      upstream.route = route
      return upstream
    }
    for upstream in former where !upstreams.contains(where: { $0 === upstream }) { upstream.remove() }
  }

  /// The replica in rotation with the fewest open requests, preferably one that answers its probes. Among equals, the one
  /// that has been idle longest.
  func leastBusy() -> Upstream? {
    let mayEject = hasSoundReplica
    let rotation = upstreams.filter { $0.isAvailable && !(mayEject && $0.isResting) }
    return rotation.min { one, other in
      (one.isBusy ? 1 : 0, one.openCount, one.lastChosen) < (other.isBusy ? 1 : 0, other.openCount, other.lastChosen)
    }
  }

  /// The query is left out, since it may contain secrets.
  func log(_ request: HTTPRequestHead, from client: any Channel, outcome: @autoclosure () -> String) {
    guard options.logsRequests, logLines.count < Self.maximumLogLines else { return }
    let path = request.uri.prefix { $0 != "?" }.prefix(200)
    logLines.append("\(client.remoteAddress?.ipAddress ?? "-") \(request.method.rawValue) \(path) \(outcome())")
  }

  func takeLog() -> [String] { exchange(&logLines, with: []) }

  func beginUse() { totals.openUses = (totals.openUses ?? 0) + 1 }

  func endUse() {
    totals.openUses = (totals.openUses ?? 0) - 1
    totals.finishedUses = (totals.finishedUses ?? 0) + 1
  }

  /// - Returns: false if too many requests are waiting.
  func enqueue(_ request: OpenRequest) -> Bool {
    guard waiting.count < limits.waitingRequests else { return false }
    waiting.append(request)
    return true
  }

  func dequeue(_ request: OpenRequest) { waiting.removeAll { $0 === request } }

  /// Lets the waiting requests try again, in their order.
  func resumeWaiting() {
    for request in exchange(&waiting, with: []) { request.dispatch() }
  }
}
