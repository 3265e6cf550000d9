import NodeAPI
import NodeClient

/// Has a provider fork its feed, and pings the aged node until shortly after it has frozen that feed.
struct ForkWatch: Sendable {
  private static let pingPause = Duration.milliseconds(50)
  private static let statusPause = Duration.milliseconds(500)

  let peer: ProviderPeer
  /// The aged node's.
  let client: NodeClient
  let scale: MarketScale

  /// The time until the feed is frozen, and the longest time without a pong.
  func measure() async throws -> [Row] {
    let source = peer.source
    let pinging = Task {
      while (try? await Task.sleep(for: Self.pingPause)) != nil { source.ping() }
    }
    defer { pinging.cancel() }
    let start = ContinuousClock.now
    await peer.fork()
    try await waitUntilFrozen()
    let frozen = ContinuousClock.now
    try await Task.sleep(for: .seconds(scale.steadySeconds))
    let pongs = source.pongs.withLock { pongs in pongs.filter { $0 > start } }
    let moments = [start] + pongs + [ContinuousClock.now]
    let pauses = zip(moments, moments.dropFirst()).map { earlier, later in (later - earlier).seconds }
    return [Row("fork/frozen", (frozen - start).seconds, "s"), Row("fork/pause", 1000 * (pauses.max() ?? 0), "ms")]
  }

  private func waitUntilFrozen() async throws {
    // The flood may last for one limit, and keep the node from checking the proof for that long.
    let deadline = ContinuousClock.now + .seconds(2 * scale.limitSeconds)
    while ContinuousClock.now < deadline {
      if let status = try? await client.call(API.status), status.frozenFeeds > 0 { return }
      try await Task.sleep(for: Self.statusPause)
    }
    throw NodeBenchmarkError.wrong(what: "the aged node has not frozen the forked feed")
  }
}
