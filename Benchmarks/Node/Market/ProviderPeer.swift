import Gossip
import Market
import NodeCrypto

/// Keeps the providers ticking, and passes their entries on through one peer.
actor ProviderPeer {
  private static let pause = Duration.milliseconds(100)

  nonisolated let source: FeedSource
  private var feeds: [PlayedFeed]
  private var ticking: Task<Void, Never>?

  /// - Parameter feeds: `source` holds what has been written of them.
  init(feeds: [PlayedFeed], source: FeedSource) {
    self.feeds = feeds.map { feed in
      var feed = feed
      _ = feed.takeEntries()
      return feed
    }
    self.source = source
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
    for number in feeds.indices where feeds[number].head.time + PlayedFeed.tickMilliseconds <= now {
      feeds[number].tick(until: now)
      source.publish(feeds[number].takeEntries())
    }
  }
}
