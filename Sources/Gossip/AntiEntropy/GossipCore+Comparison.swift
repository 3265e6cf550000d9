import Market
import NodeCrypto
import Wire

/// Anti-entropy: finds out by comparing heads what peers hold that this node does not, and the other way round.
extension GossipCore {
  /// A comparison that this node has begun.
  struct OpenComparison: Sendable {
    let connection: UInt64
    let salt: UInt64
    let deadline: Timestamp
  }

  /// Compares with a peer as soon as no other comparison is under way, so that two peers do not report the same
  /// entries.
  mutating func compare(with connection: UInt64, now: Timestamp, into effects: inout [GossipEffect]) {
    if !comparisonQueue.contains(connection) { comparisonQueue.append(connection) }
    beginComparison(now: now, into: &effects)
  }

  /// A connection accepts messages again after some were shed. A comparison tells the peer what it missed, and it asks
  /// for that at its own pace.
  ///
  /// The comparison waits when the last one was a short time ago, since the peer would not answer it.
  public mutating func drained(_ connection: UInt64, now: Timestamp, into effects: inout [GossipEffect]) {
    compareSoon(with: connection, now: now, into: &effects)
  }

  /// Compares with a peer as soon as the peer would answer.
  mutating func compareSoon(with connection: UInt64, now: Timestamp, into effects: inout [GossipEffect]) {
    guard let peer = peers[connection] else { return }
    let earliest = peer.comparisons.begunAt.map { $0 + 2 * parameters.comparisonMilliseconds } ?? now
    peers[connection]?.comparisons.due = max(now, earliest)
    beginOwedComparisons(now: now, into: &effects)
  }

  /// Begins the comparisons that are due.
  mutating func beginOwedComparisons(now: Timestamp, into effects: inout [GossipEffect]) {
    for connection in peers.keys.sorted() where peers[connection]?.comparisons.due.map({ $0 <= now }) == true {
      peers[connection]?.comparisons.due = nil
      compare(with: connection, now: now, into: &effects)
    }
  }

  /// Begins the next comparison when none is under way.
  mutating func beginComparison(now: Timestamp, into effects: inout [GossipEffect]) {
    if let open = openComparison, open.deadline <= now || peers[open.connection] == nil { openComparison = nil }
    while openComparison == nil, !comparisonQueue.isEmpty {
      let connection = comparisonQueue.removeFirst()
      guard let peer = peers[connection], peer.hasGreeted else { continue }
      let round = catchUp.rounds[connection]
      // A new salt would make this node disregard the rest of the answer for which a round is waiting.
      guard round.map({ $0.checkAt == nil }) ?? !peer.comparisons.isPaused(now: now) else { continue }
      let salt = generator.next()
      openComparison = OpenComparison(
        connection: connection, salt: salt, deadline: now + parameters.comparisonMilliseconds)
      peers[connection]?.comparisons.begin(salt: salt, now: now)
      // An empty list makes the peer name all its feeds, and one with the feature does so by urgency.
      let asksForAll = round?.attempt == 1 && catchUp.isFarBehind == true && peer.features.contains(.history)
      catchUp.beganComparison(with: connection, isOrdered: asksForAll, now: now)
      send(
        asksForAll ? [.list(.all, [])] : comparison(salt: salt).opening, salt: salt, reply: false, to: connection,
        into: &effects)
    }
  }

  private mutating func comparison(salt: UInt64) -> Comparison {
    let heads = publishedHeads()
    return Comparison(
      salt: salt, heads: heads,
      urgency: { [feeds, newKeys, liveness] in Urgency(of: $0, feeds: feeds, newKeys: newKeys, liveness: liveness) },
      held: { [feeds] in feeds.feed(of: $0)?.id(at: $1) })
  }

  private mutating func send(
    _ parts: [ComparisonPart], salt: UInt64, reply: Bool, to connection: UInt64, into effects: inout [GossipEffect]
  ) {
    let encoded = Comparison.messages(parts, maximumBytes: parameters.comparisonBytes)
    let messages = encoded.isEmpty ? [[]] : encoded
    for (index, part) in messages.enumerated() {
      var message = WireCompare()
      message.salt = salt
      message.parts = .init(part)
      message.reply = reply
      message.more = reply && index + 1 < messages.count
      message.partial = reply && catchUp.isPartial
      peers[connection]?.comparisons.enqueue(Self.encode(.compare(message)))
    }
    if !reply { peers[connection]?.comparisons.unanswered += messages.count }
    sendPage(to: connection, into: &effects)
  }

  /// Sends waiting messages of comparisons, up to a page. A ping follows each page, and its pong shows that the peer
  /// has read it. So a long answer never overflows the connection, whichever version the peer has.
  mutating func sendPage(to connection: UInt64, into effects: inout [GossipEffect]) {
    guard peers[connection]?.comparisons.awaitsConfirmation == false else { return }
    while let message = peers[connection]?.comparisons.nextMessage() {
      effects.append(.send(connection: connection, message: message, priority: .answer))
    }
    guard peers[connection]?.comparisons.awaitsConfirmation == true else { return }
    effects.append(.sendSummary(connection: connection, kind: .pageEnd, id: GossipParameters.Comparing.pagePingID))
  }

  mutating func receivedComparison(
    _ message: WireCompare, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    let connection = peer.connection
    let parts: [ComparisonPart]
    do throws(ComparisonError) {
      parts = try ComparisonReader.parts(Array(message.parts))
    } catch {
      punish(connection, error.description, now: now, into: &effects)
      return
    }
    guard message.reply ? expectsReply(message, from: peer, now: now) : mayAnswer(message, of: peer, now: now) else {
      return
    }
    let outcome = parts.isEmpty ? Comparison.Outcome() : comparison(salt: message.salt).answer(parts)
    let missing = take(outcome.claims, from: peer, now: now, into: &effects)
    suspect(peer, outcome.forks, now: now, into: &effects)
    // The answering side always replies, even with no parts, so that the other knows that the comparison is over.
    if !message.reply || !outcome.answer.isEmpty {
      send(outcome.answer, salt: message.salt, reply: !message.reply, to: connection, into: &effects)
    }
    if message.reply {
      if !message.more { peers[connection]?.comparisons.unanswered -= 1 }
      let isLast = !message.more && (peers[connection]?.comparisons.unanswered ?? 0) <= 0
      catchUp.heard(missing, on: connection, isPartial: message.partial, isLast: isLast, now: now)
      if isLast, openComparison?.salt == message.salt {
        openComparison = nil
        beginComparison(now: now, into: &effects)
      }
    }
    plan(now: now, into: &effects)
  }

  /// Notes what a peer says that it holds, and returns what of it is missing here.
  private mutating func take(
    _ claims: [(author: NodeID, sequence: UInt64)], from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) -> [CatchUpTracker.Target] {
    var missing: [CatchUpTracker.Target] = []
    var unwantedCount = 0
    for (author, sequence) in claims {
      let feed = feeds.feed(of: author)
      let isWelcome = isWelcome(author, now: now)
      if isWelcome { claim(peer, author: author, sequence: sequence) }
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
    peers[peer.connection]?.comparisons.noteUnwanted(feeds: unwantedCount, now: now)
    return missing
  }

  private mutating func expectsReply(_ message: WireCompare, from peer: Peer, now: Timestamp) -> Bool {
    peer.comparisons.ownSalt == message.salt && mayHashHeads(for: peer, now: now)
  }

  private mutating func mayAnswer(_ message: WireCompare, of peer: Peer, now: Timestamp) -> Bool {
    let isDue = peers[peer.connection]?.comparisons.mayAnswer(salt: message.salt, now: now, parameters: parameters)
    return isDue == true && mayHashHeads(for: peer, now: now)
  }

  /// Peers that have dialled in share one budget, so that any number of them cannot keep the node busy.
  private mutating func mayHashHeads(for peer: Peer, now: Timestamp) -> Bool {
    peer.direction == .outbound || headBudget.spend(feeds.count, now: now)
  }

  /// The heads that comparisons are about, ascending by author.
  mutating func publishedHeads() -> [(author: NodeID, head: Head)] {
    let ownHead = publishedOwnHead
    return feeds.liveHeads().compactMap { [own] author, held in
      let head = author == own ? ownHead : held
      return head.sequence > 0 ? (author, head) : nil
    }
  }

  /// Where the own feed ends for others. Entries that are not on disk yet may be lost in a crash.
  var publishedOwnHead: Head {
    if withholdsOwnFeed { return .origin(of: feeds.network) }
    let head = feeds.head(of: own)
    guard head.sequence > publishedOwnSequence else { return head }
    guard let entry = feeds.feed(of: own)?.id(at: publishedOwnSequence) else { return .origin(of: feeds.network) }
    return Head(sequence: publishedOwnSequence, entry: entry, time: head.time)
  }
}
