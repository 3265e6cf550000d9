import Gossip
import Market
import NodeCrypto
import PlayedMembers

/// Keeps the providers alive, and passes their entries and heartbeats on through one peer.
actor ProviderPeer {
  private static let pause = Duration.milliseconds(100)

  nonisolated let source: FeedSource
  private var feeds: [PlayedFeed]
  /// When each provider sends its next heartbeat.
  private var nextHeartbeats: [Timestamp]
  private var ticking: Task<Void, Never>?

  /// - Parameter feeds: `source` holds what has been written of them.
  init(feeds: [PlayedFeed], source: FeedSource) {
    self.feeds = feeds.map { feed in
      var feed = feed
      _ = feed.takeEntries()
      return feed
    }
    self.source = source
    // The first ones are spread over the past interval.
    let now = Timestamp.present
    nextHeartbeats = feeds.enumerated().map { number, feed in
      now - feed.genesis.liveness.intervalMilliseconds * Int64(number) / Int64(feeds.count)
    }
  }

  /// The sequence of the latest entry of each provider.
  var heads: [(author: NodeID, sequence: UInt64)] { feeds.map { ($0.identity.nodeID, $0.head.sequence) } }

  func start() {
    source.start()
    ticking = Task {
      while (try? await Task.sleep(for: Self.pause)) != nil { tick() }
    }
  }

  func stop() async {
    ticking?.cancel()
    await source.stop()
  }

  /// Has the most expensive provider fork its feed. It writes nothing after that.
  func fork() {
    guard let (first, second) = feeds.popLast()?.fork(at: .present) else { return }
    source.publish([first])
    source.push([second])
  }

  private func tick() {
    let now = Timestamp.present
    for number in feeds.indices {
      feeds[number].tick(until: now)
      let entries = feeds[number].takeEntries()
      if !entries.isEmpty { source.publish(entries) }
      let due = nextHeartbeats[number]
      guard due <= now else { continue }
      source.publish(feeds[number].heartbeat(at: due))
      nextHeartbeats[number] = due + feeds[number].genesis.liveness.intervalMilliseconds
    }
  }
}
