import NIOCore
import Serving

/// The replicas behind the proxy, the requests that wait for one, and what counts against the limits.
final class ReplicaPool {
  let loop: any EventLoop
  let limits: ProxyLimits
  var connectionCount = 0
  /// The size of all requests that are kept.
  var requestBytes = 0
  var totals = Traffic()
  private var upstreams: [Upstream] = []
  private var waiting: [OpenRequest] = []

  init(loop: any EventLoop, limits: ProxyLimits) {
    self.loop = loop
    self.limits = limits
  }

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

  /// The replica in rotation with the fewest open requests. Among equals, the one that has rested longest.
  func leastBusy() -> Upstream? {
    upstreams.filter(\.isInRotation).min { ($0.openCount, $0.lastChosen) < ($1.openCount, $1.lastChosen) }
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
    let resumed = waiting
    waiting = []
    for request in resumed { request.dispatch() }
  }
}
