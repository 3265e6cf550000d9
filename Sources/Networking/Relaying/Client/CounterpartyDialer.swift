import Gossip
import Market
import NodeCrypto

/// Decides when to look for a route to a counterparty that is not connected, and in which order to try relays.
struct CounterpartyDialer: Sendable {
  private struct Target: Sendable {
    var nextAttempt: Timestamp
    var attempts = 0
    var isDialling = false
  }

  /// How long the membership may try a direct connection first.
  static let headStartMilliseconds: TimeSpan = 1000
  private static let longestPauseMilliseconds: TimeSpan = 30_000
  /// A link that ends sooner than this counts as a failed attempt.
  private static let stableMilliseconds: TimeSpan = 10_000
  private static let maximumRoutes = 6
  private static let maximumFailures = 64
  private static let failureMilliseconds: TimeSpan = 300_000

  private let maximumTargets: Int
  private var targets: [NodeID: Target] = [:]
  /// When each relay last failed.
  private var failures: [NodeID: Timestamp] = [:]

  init(maximumTargets: Int) { self.maximumTargets = maximumTargets }

  mutating func want(_ nodes: [NodeID], now: Timestamp) {
    var wanted: [NodeID: Target] = [:]
    for node in nodes where wanted.count < maximumTargets {
      wanted[node] = targets[node] ?? Target(nextAttempt: now + Self.headStartMilliseconds)
    }
    targets = wanted
  }

  func wants(_ node: NodeID) -> Bool { targets[node] != nil }

  mutating func disconnected(_ peer: RelayPeer, now: Timestamp) {
    noteFailure(of: peer.relay ?? peer.node, now: now)
    guard var target = targets[peer.node], now - peer.connectedAt >= Self.stableMilliseconds else { return }
    target.attempts = 0
    target.nextAttempt = now + Self.headStartMilliseconds
    targets[peer.node] = target
  }

  /// The node has a relay again after it had none. Earlier attempts say nothing now, so every pause ends.
  mutating func regainedRelay(now: Timestamp) {
    for (node, target) in targets {
      targets[node]?.attempts = 0
      targets[node]?.nextAttempt = min(target.nextAttempt, now + Self.headStartMilliseconds)
    }
  }

  mutating func attemptEnded(_ node: NodeID, now: Timestamp) {
    guard var target = targets[node] else { return }
    let pause = Backoff(first: Self.headStartMilliseconds, longest: Self.longestPauseMilliseconds).pause(
      doubled: target.attempts)
    target.isDialling = false
    target.nextAttempt = now + pause
    targets[node] = target
  }

  mutating func noteFailure(of relay: NodeID, now: Timestamp) {
    failures[relay] = now
    guard failures.count > Self.maximumFailures else { return }
    let oldest = failures.min { ($0.value, $0.key) < ($1.value, $1.key) }
    if let oldest { failures[oldest.key] = nil }
  }

  mutating func plan(isConnected: (NodeID) -> Bool, now: Timestamp, into actions: inout [RelayAction]) {
    for node in targets.keys.sorted() {
      guard let target = targets[node], !target.isDialling, target.nextAttempt <= now, !isConnected(node) else {
        continue
      }
      targets[node]?.isDialling = true
      targets[node]?.attempts += 1
      actions.append(.connect(node))
    }
  }

  /// The relays to try, the most promising first. Those that have failed lately come last, the latest failure at the
  /// end, so that a relay which accepts circuits and drops them cannot keep its place.
  ///
  /// - Parameters:
  ///   - published: the relays in the target's profile, and the one of the current link to it.
  ///   - connected: the relays that this node is connected to. The target may be connected to them too, and they work
  ///     when its profile is missing or outdated.
  func routes(published: [NodeAddress], connected: [NodeAddress], now: Timestamp) -> [NodeAddress] {
    let publishedNodes = Set(published.map(\.node))
    let shared = connected.filter { publishedNodes.contains($0.node) }
    let relays = (shared + published + connected).distinct(by: \.node)
    func failedAt(_ relay: NodeAddress) -> Timestamp {
      failures[relay.node].flatMap { now - $0 < Self.failureMilliseconds ? $0 : nil } ?? .zero
    }
    return relays.prefix(Self.maximumRoutes).sorted { failedAt($0) < failedAt($1) }
  }
}
