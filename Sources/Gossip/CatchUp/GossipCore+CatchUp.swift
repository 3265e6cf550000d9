import Market
import Wire

/// Knowing whether this node holds the feeds that its peers have.
extension GossipCore {
  /// Whether it does.
  public var isCaughtUp: Bool { !catchUp.isBehind }

  /// How far it is from that; nil when it has caught up. O(missing feeds).
  public var feedProgress: CatchUp? { catchUp.progress { state(of: $1, advertisedOn: $0) } }

  /// Runs after every event: sends pending archive lookups, and checks whether the node has caught up.
  public mutating func proceed(now: Timestamp, into effects: inout [GossipEffect]) {
    let lookups = archive.takeLookups()
    if !lookups.isEmpty { effects.append(.lookUp(lookups)) }
    if catchUp.isBehind, !isResting { advanceCatchUp(now: now, into: &effects) }
    if let end = wakingEnd, end <= now { restState = .awake }
    advanceDoubt(now: now, into: &effects)
  }

  private mutating func advanceDoubt(now: Timestamp, into effects: inout [GossipEffect]) {
    guard var remaining = exchange(&doubt, with: nil) else { return }
    guard remaining.advance(now: now, isHeld: { state(of: $0, advertisedOn: nil) == .reached }) else {
      doubt = remaining
      return
    }
    // A restored peer waits to hear this.
    for peer in neighbours where peer.sureSince == nil { compareSoon(with: peer.connection, now: now, into: &effects) }
  }

  /// Notes that the store may lack entries that this node had received.
  public mutating func doubtStore() { doubt = Doubt() }

  private mutating func advanceCatchUp(now: Timestamp, into effects: inout [GossipEffect]) {
    for connection in catchUp.rounds.keys.sorted() where bulletins.hasHeartbeats(from: connection) {
      catchUp.noteHeartbeats(from: connection)
    }
    var tracker = exchange(&catchUp, with: CatchUpTracker())
    let repeated = tracker.advance(now: now, isDialling: !membership.dials.isEmpty) { state(of: $1, advertisedOn: $0) }
    if hasNobodyToAsk { tracker.finish() }
    catchUp = tracker
    catchUpDue = tracker.nextDue(after: now)
    lastLinked = now
    for connection in repeated {
      bulletins.forgetHeartbeats(from: connection)
      compareSoon(with: connection, now: now, into: &effects)
    }
    // Only the heartbeats of held feeds are kept. Once it has caught up, the node asks the peers that it did not wait for.
    let sources = isCaughtUp ? neighbours.map(\.connection) : catchUp.rounds.filter(\.value.hasFeeds).keys.sorted()
    for connection in sources { bulletins.askForHeartbeats(on: connection, into: &effects) }
  }

  /// Keeps a slow peer from holding the node up, and from passing for one that has nothing more.
  mutating func handleSlowPeers(now: Timestamp) {
    antiEntropy.shareSlowRequests(now: now)
    for peer in antiEntropy.overduePeers {
      if let connection = peers.connection(to: peer) { catchUp.noteTimeout(on: connection) }
    }
  }

  /// Falls behind when there has been no link for three ticks.
  mutating func checkIsolation(now: Timestamp) {
    if hasNobodyToAsk || peers.hasLink {
      lastLinked = now
    } else if isCaughtUp, now - lastLinked > feeds.limits.staleMilliseconds {
      catchUp = CatchUpTracker()
    }
  }

  /// What has become of a feed that a peer advertised. That peer may have left since.
  private func state(of target: CatchUpTracker.Target, advertisedOn connection: ConnectionID?)
    -> CatchUpTracker.TargetState
  {
    let author = target.author
    let feed = feeds.feed(of: author)
    let head = feed?.head.sequence ?? 0
    if head >= target.sequence || feed?.frozenFrom != nil || isArchived(author, through: target.sequence) {
      return .reached
    }
    // Only the clock holds that entry back.
    if intake.waitingEntry(of: author, at: head + 1) != nil { return .reached }
    if let connection, let peer = peers[connection],
      antiEntropy.holds(peer.node, author: author, sequence: target.sequence)
    {
      return .awaited
    }
    // What the allowance has no room for would not come by asking again. The owner is told of that instead.
    return feed == nil && !newKeys.hasRoomForKey ? .reached : .lost
  }
}
