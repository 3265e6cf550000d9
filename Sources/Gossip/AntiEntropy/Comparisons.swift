import Market
import Wire

/// Decides when heads are compared and with whom, and sends the messages of comparisons a page at a time.
struct Comparisons: Sendable {
  /// A comparison that this node has begun.
  private struct OpenComparison: Sendable {
    let connection: ConnectionID
    let salt: UInt64
    let deadline: Timestamp
  }

  private let parameters: GossipParameters
  private var open: OpenComparison?
  /// The connections that wait for their turn.
  private(set) var queue: [ConnectionID] = []
  private var pacing: [ConnectionID: ComparisonPacing] = [:]
  /// The heads that may still be hashed for peers that have dialled in.
  private var headBudget: TokenBucket

  init(parameters: GossipParameters, now: Timestamp) {
    self.parameters = parameters
    headBudget = TokenBucket(GossipParameters.Comparing.headRate, now: now)
  }

  /// The next moment at which a comparison may have to begin.
  var nextDue: Timestamp {
    var next = pacing.values.reduce(Timestamp.maximum) { min($0, $1.due ?? .maximum) }
    if let open, !queue.isEmpty { next = min(next, open.deadline) }
    return next
  }

  mutating func connected(_ connection: ConnectionID) { pacing[connection] = ComparisonPacing() }

  mutating func disconnected(_ connection: ConnectionID) {
    pacing[connection] = nil
    queue.removeAll { $0 == connection }
  }

  // MARK: Beginning

  mutating func enqueue(_ connection: ConnectionID) {
    if !queue.contains(connection) { queue.append(connection) }
  }

  /// Makes a comparison due as soon as the peer would answer.
  mutating func schedule(_ connection: ConnectionID, now: Timestamp) {
    let earliest = pacing[connection]?.begunAt.map { $0 + 2 * parameters.comparisonMilliseconds } ?? now
    pacing[connection]?.due = max(now, earliest)
  }

  /// The connections whose scheduled comparisons are due, ascending.
  mutating func takeDue(now: Timestamp) -> [ConnectionID] {
    let due = pacing.compactMap { connection, peer in peer.due.flatMap { $0 <= now ? connection : nil } }.sorted()
    for connection in due { pacing[connection]?.due = nil }
    return due
  }

  /// Opens the next comparison when none is under way. The caller sends its first message.
  mutating func beginNext(peers: PeerTable, catchUp: CatchUpTracker, using generator: inout SplitMix64, now: Timestamp)
    -> (peer: Peer, salt: UInt64)?
  {
    if let open, open.deadline <= now || peers[open.connection] == nil { self.open = nil }
    while open == nil, !queue.isEmpty {
      let connection = queue.removeFirst()
      guard let peer = peers[connection], peer.hasGreeted else { continue }
      let isPaused = pacing[connection]?.isPaused(now: now) == true
      // A new salt would make this node disregard the rest of the answer for which a round is waiting.
      guard catchUp.rounds[connection].map({ $0.checkAt == nil }) ?? !isPaused else { continue }
      let salt = generator.next()
      open = OpenComparison(connection: connection, salt: salt, deadline: now + parameters.comparisonMilliseconds)
      pacing[connection]?.begin(salt: salt, now: now)
      return (peer, salt)
    }
    return nil
  }

  // MARK: Receiving

  /// The parts of a peer's message; nil when it is a reply that is not expected, or a question that is not answered.
  ///
  /// - Parameter headCount: how many heads an answer would hash.
  mutating func accept(_ message: WireCompare, from peer: Peer, headCount: Int, now: Timestamp) throws(Misbehaviour)
    -> [ComparisonPart]?
  {
    let parts: [ComparisonPart]
    do throws(ComparisonError) {
      parts = try ComparisonReader.parts(Array(message.parts))
    } catch {
      throw Misbehaviour(error.description)
    }
    let isWanted =
      message.reply
      ? pacing[peer.connection]?.ownSalt == message.salt
      : pacing[peer.connection]?.mayAnswer(salt: message.salt, now: now, parameters: parameters) == true
    return isWanted && mayHashHeads(headCount, for: peer, now: now) ? parts : nil
  }

  /// Peers that have dialled in share one budget, so that any number of them cannot keep the node busy.
  private mutating func mayHashHeads(_ count: Int, for peer: Peer, now: Timestamp) -> Bool {
    peer.direction == .outbound || headBudget.spend(count, now: now)
  }

  mutating func noteUnwanted(feeds count: Int, on connection: ConnectionID, now: Timestamp) {
    pacing[connection]?.noteUnwanted(feeds: count, now: now)
  }

  /// Notes a reply, and returns whether the peer has now answered everything.
  mutating func noteReply(_ message: WireCompare, on connection: ConnectionID) -> Bool {
    guard !message.more else { return false }
    pacing[connection]?.unanswered -= 1
    return (pacing[connection]?.unanswered ?? 0) <= 0
  }

  /// Ends the comparison under way if it has this salt, and returns whether it had.
  mutating func end(salt: UInt64) -> Bool {
    guard open?.salt == salt else { return false }
    open = nil
    return true
  }

  // MARK: Sending

  /// - Parameter header: the fields that all messages share.
  mutating func send(
    _ parts: [ComparisonPart], as header: WireCompare, to connection: ConnectionID, into effects: inout [GossipEffect]
  ) {
    let encoded = Comparison.messages(parts, maximumBytes: parameters.comparisonBytes)
    let messages = encoded.isEmpty ? [[]] : encoded
    for (index, part) in messages.enumerated() {
      var message = header
      message.parts = .init(part)
      message.more = header.reply && index + 1 < messages.count
      pacing[connection]?.enqueue(OutgoingMessage.encode(.compare(message)))
    }
    if !header.reply { pacing[connection]?.unanswered += messages.count }
    sendPage(to: connection, into: &effects)
  }

  /// The peer has read a page, and gets the next.
  mutating func confirmPage(on connection: ConnectionID, into effects: inout [GossipEffect]) {
    pacing[connection]?.confirmPage()
    sendPage(to: connection, into: &effects)
  }

  /// Sends waiting messages of comparisons, up to a page. A ping follows each page, and its pong shows that the peer
  /// has read it. So a long answer never overflows the connection, whichever version the peer has.
  private mutating func sendPage(to connection: ConnectionID, into effects: inout [GossipEffect]) {
    guard pacing[connection]?.awaitsConfirmation == false else { return }
    while let message = pacing[connection]?.nextMessage() {
      effects.append(.send(connection: connection, message: message, priority: .answer))
    }
    guard pacing[connection]?.awaitsConfirmation == true else { return }
    effects.append(.sendSummary(connection: connection, kind: .pageEnd, id: GossipParameters.Comparing.pagePingID))
  }
}
