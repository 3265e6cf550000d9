import Market
import NodeCrypto
import Wire

/// Anti-entropy: finds out by comparing heads what peers hold that this node does not, and the other way round.
extension GossipCore {
  /// Compares with a peer as soon as no other comparison is under way, so that two peers do not report the same
  /// entries.
  mutating func compare(with connection: ConnectionID, now: Timestamp, into effects: inout [GossipEffect]) {
    comparisons.enqueue(connection)
    beginComparison(now: now, into: &effects)
  }

  /// A connection accepts messages again after some were shed. A comparison tells the peer what it missed, and it asks
  /// for that at its own pace.
  ///
  /// The comparison waits when the last one was a short time ago, since the peer would not answer it.
  public mutating func drained(_ connection: ConnectionID, now: Timestamp, into effects: inout [GossipEffect]) {
    compareSoon(with: connection, now: now, into: &effects)
  }

  /// Compares with a peer as soon as the peer would answer.
  mutating func compareSoon(with connection: ConnectionID, now: Timestamp, into effects: inout [GossipEffect]) {
    guard peers[connection] != nil else { return }
    comparisons.schedule(connection, now: now)
    beginOwedComparisons(now: now, into: &effects)
  }

  /// Begins the comparisons that are due.
  mutating func beginOwedComparisons(now: Timestamp, into effects: inout [GossipEffect]) {
    for connection in comparisons.takeDue(now: now) { compare(with: connection, now: now, into: &effects) }
  }

  /// Begins the next comparison when none is under way.
  mutating func beginComparison(now: Timestamp, into effects: inout [GossipEffect]) {
    let next = comparisons.beginNext(peers: peers, catchUp: catchUp, using: &generator, now: now)
    guard let (peer, salt) = next else { return }
    let isFirstAttempt = catchUp.rounds[peer.connection]?.attempt == 1
    // An empty list makes the peer name all its feeds, and one with the feature does so by urgency.
    let asksForAll = isFirstAttempt && catchUp.isFarBehind == true && peer.features.contains(.history)
    catchUp.beganComparison(with: peer.connection, isOrdered: asksForAll, now: now)
    let parts = asksForAll ? [.list(.all, [])] : comparison(salt: salt).opening
    comparisons.send(parts, as: header(salt: salt), to: peer.connection, into: &effects)
  }

  private func header(salt: UInt64) -> WireCompare {
    var message = WireCompare()
    message.salt = salt
    message.unsure = doubt != nil
    return message
  }

  private mutating func comparison(salt: UInt64) -> Comparison {
    let heads = ownFeed.publishedHeads(in: &feeds)
    return Comparison(
      salt: salt, heads: heads,
      urgency: { [feeds, newKeys, liveness] in Urgency(of: $0, feeds: feeds, newKeys: newKeys, liveness: liveness) },
      held: { [feeds] in feeds.feed(of: $0)?.id(at: $1) })
  }

  mutating func receivedComparison(
    _ message: WireCompare, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) throws(Misbehaviour) {
    let connection = peer.connection
    guard let parts = try comparisons.accept(message, from: peer, headCount: feeds.count, now: now) else { return }
    if !message.unsure { peers.noteSure(peer, since: now) }
    let outcome = parts.isEmpty ? Comparison.Outcome() : comparison(salt: message.salt).answer(parts)
    let missing = take(outcome.advertisedHeads, from: peer, now: now, into: &effects)
    suspect(peer, outcome.forks, now: now, into: &effects)
    // The answering side always replies, even with no parts, so that the other knows that the comparison is over.
    if !message.reply || !outcome.answer.isEmpty {
      var answer = header(salt: message.salt)
      answer.reply = !message.reply
      answer.partial = answer.reply && (catchUp.isPartial || restState == .waking)
      comparisons.send(outcome.answer, as: answer, to: connection, into: &effects)
    }
    if message.reply {
      let isLast = comparisons.noteReply(message, on: connection)
      catchUp.heard(missing, on: connection, isPartial: message.partial, isLast: isLast, now: now)
      doubt?.heard(missing, isSureAndLast: isLast && !message.unsure, now: now)
      if isLast, comparisons.end(salt: message.salt) { beginComparison(now: now, into: &effects) }
    }
    plan(now: now, into: &effects)
  }

  /// Notes what a peer says that it holds, and returns what of it is missing here.
  private mutating func take(
    _ advertisedHeads: [(author: NodeID, sequence: UInt64)], from peer: Peer, now: Timestamp,
    into effects: inout [GossipEffect]
  ) -> [CatchUpTracker.Target] {
    var missing: [CatchUpTracker.Target] = []
    var unwantedCount = 0
    for (author, sequence) in advertisedHeads {
      let feed = feeds.feed(of: author)
      let isWelcome = isWelcome(author, now: now)
      if isWelcome { takeHead(of: peer, author: author, sequence: sequence) }
      if isWelcome, author != own, sequence > feed?.head.sequence ?? 0 {
        missing.append(CatchUpTracker.Target(author: author, sequence: sequence))
      }
      guard !isWelcome || feed?.isDormant ?? mayBeArchived(author) else { continue }
      unwantedCount += 1
      // The peer has missed how this feed ended, and comparisons will not tell it.
      if sequence < holdings.horizon(of: author) {
        offerFeed(of: author, to: peer.connection, now: now, into: &effects)
      }
    }
    comparisons.noteUnwanted(feeds: unwantedCount, on: peer.connection, now: now)
    return missing
  }
}
