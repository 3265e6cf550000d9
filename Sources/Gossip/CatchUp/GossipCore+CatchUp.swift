import Market
import NodeCrypto

/// Knowing whether this node holds the feeds that its peers have.
extension GossipCore {
  /// Whether it does.
  public var isCaughtUp: Bool { !catchUp.isBehind }

  /// How far it is from that; nil when it has caught up. O(missing feeds).
  public var feedProgress: CatchUp? {
    guard catchUp.isBehind else { return nil }
    let largest = catchUp.rounds.max { ($0.value.total, $0.key) < ($1.value.total, $1.key) }
    guard let (connection, round) = largest, round.total > 0 else { return .waitingForPeers }
    let missing = round.targets.count { state(of: $0, claimedOn: connection) != .reached }
    return .fetchingFeeds(fetched: round.total - missing, total: round.total)
  }

  /// Runs after every event: sends pending archive lookups, and checks whether the node has caught up.
  public mutating func proceed(now: Timestamp, into effects: inout [GossipEffect]) {
    let lookups = archive.takeLookups()
    if !lookups.isEmpty { effects.append(.lookUp(lookups)) }
    guard catchUp.isBehind else { return }

    for connection in catchUp.rounds.keys.sorted() where hasHeartbeats(from: connection) {
      catchUp.noteHeartbeats(from: connection)
    }
    var tracker = exchange(&catchUp, with: CatchUpTracker())
    let repeated = tracker.advance(now: now, isDialling: !membership.dials.isEmpty) { state(of: $1, claimedOn: $0) }
    if hasNobodyToAsk { tracker.finish() }
    catchUp = tracker
    catchUpDue = tracker.nextDue(after: now)
    lastLinked = now
    for connection in repeated {
      bulletins.links[connection]?.heartbeats = HeartbeatFetch()
      compareSoon(with: connection, now: now, into: &effects)
    }
    guard format.hasHeartbeats else { return }
    // Only the heartbeats of held feeds are kept. Once it has caught up, the node asks the peers that it did not wait for.
    let sources = isCaughtUp ? neighbours.map(\.connection) : catchUp.rounds.filter(\.value.hasFeeds).keys.sorted()
    for connection in sources { askForHeartbeats(on: connection, into: &effects) }
  }

  /// Keeps a slow peer from holding the node up, and from passing for one that has nothing more.
  mutating func handleSlowPeers(now: Timestamp) {
    antiEntropy.shareSlowRequests(now: now)
    for peer in antiEntropy.overduePeers {
      if let connection = connectionByNode[peer] { catchUp.noteTimeout(on: connection) }
    }
  }

  /// Falls behind when there has been no link for three ticks.
  mutating func checkIsolation(now: Timestamp) {
    if hasNobodyToAsk || peers.values.contains(where: { $0.link != nil }) {
      lastLinked = now
    } else if isCaughtUp, now - lastLinked > feeds.limits.staleMilliseconds {
      catchUp = CatchUpTracker()
    }
  }

  private func state(of target: CatchUpTracker.Target, claimedOn connection: UInt64) -> CatchUpTracker.TargetState {
    let author = target.author
    let feed = feeds.feed(of: author)
    let head = feed?.head.sequence ?? 0
    if head >= target.sequence || feed?.frozenFrom != nil || isArchived(author, through: target.sequence) {
      return .reached
    }
    // Only the clock holds that entry back.
    if intake.waitingEntry(of: author, at: head + 1) != nil { return .reached }
    if let peer = peers[connection], antiEntropy.holds(peer.node, author: author, sequence: target.sequence) {
      return .awaited
    }
    // What the allowance has no room for would not come by asking again. The owner is told of that instead.
    return feed == nil && !newKeys.hasRoomForKey ? .reached : .lost
  }
}
