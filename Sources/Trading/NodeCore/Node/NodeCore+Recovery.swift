import Gossip
import Market

/// After a start: finding out where our feed ends, before anything is written to it.
extension NodeCore {
  /// Begins to trade: the end of our feed is known.
  mutating func recovered() {
    writeGuard.found()
    gossip.withholdsOwnFeed = false
    state = .running
    for peer in gossip.connectedPeers { receipts.askForOwnReceipts(of: peer.node, in: exchange, gossip: gossip) }
  }

  /// Whether this node knows where its own feed ends, and so writes to it.
  public var isFeedEndKnown: Bool { writeGuard.isEndKnown }

  /// From when on the end of our feed is known, if the peers tell nothing new; nil while only a peer can tell.
  var feedEndKnownAt: Timestamp? { writeGuard.end(answers) }

  private var answers: WriteGuard.Answers {
    WriteGuard.Answers(
      isComplete: gossip.hasEveryAnswer,
      isFirst: gossip.hasNobodyToAsk && gossip.feeds.head(of: own).sequence == 0,
      quietSince: gossip.ownFeedQuietSince, awaitedUntil: gossip.ownFeedAwaitedUntil)
  }

  /// Why this node writes nothing now; nil when it does, or will within the few seconds that a start takes.
  public func obstacle(now: Timestamp) -> WriteObstacle? {
    switch state {
    case .rotated, .frozen: return nil
    case .copied: return writeGuard.intruder.map(WriteObstacle.otherWriter)
    case .recovering, .running, .stopping: break
    }
    guard understandsOwnFeed else { return .laterVersion }
    if let difference = writeGuard.clockDifference { return .clock(ahead: difference) }
    let ahead = gossip.feeds.head(of: own).time - now
    if ahead > genesis.limits.skewMilliseconds + Self.recoveryMilliseconds { return .datedAhead(milliseconds: ahead) }
    guard state == .recovering else { return nil }
    // Entries that a peer has are here in a moment.
    var answers = answers
    answers.awaitedUntil = nil
    if let end = writeGuard.end(answers), end <= now + Self.recoveryMilliseconds { return nil }
    return .feedEnd(last: gossip.feeds.head(of: own).sequence)
  }

  /// Applies an entry of our own feed that a peer has sent.
  mutating func receivedOwn(_ entry: SignedEntry, into effects: inout [NodeEffect]) {
    // By the peers' clocks, if this one is behind.
    writeGuard.received(entry.sequence, dated: entry.time - max(0, writeGuard.clockDifference ?? 0))
    if writeGuard.intruder != nil {
      yieldToOtherWriter(into: &effects)
    } else if !writeGuard.isEndKnown, state == .running {
      state = .recovering
    }
  }

  /// Leaves the network, because two nodes with one key would take each other's place at every peer.
  mutating func yieldToOtherWriter(into effects: inout [NodeEffect]) {
    guard state == .recovering || state == .running else { return }
    state = .copied
    for peer in gossip.connectedPeers {
      effects.append(.disconnect(connection: peer.connection, cause: .copied))
    }
  }

  /// Why ``NodeEvent/trustStore(endingAt:)`` would change nothing; nil when it would.
  public func refusal(ofTrustingStoreEndingAt sequence: UInt64) -> TrustRefusal? {
    guard state == .recovering else { return .notWaiting(state) }
    let head = gossip.feeds.head(of: own).sequence
    return head == sequence ? nil : .otherEnd(head)
  }
}

/// Why the owner's word on our feed's end changes nothing.
public enum TrustRefusal: Error, Equatable, CustomStringConvertible {
  /// The node does not wait for the end of its feed.
  case notWaiting(NodeState)
  /// The feed ends elsewhere.
  case otherEnd(UInt64)

  public var description: String {
    switch self {
    case .notWaiting(let state):
      "the node is \(state.rawValue); only a node that is recovering its feed can be resumed"
    case .otherEnd(let head): "this node's copy of the feed ends at sequence \(head); specify that sequence"
    }
  }
}

extension WriteObstacle: CustomStringConvertible {
  /// A name for programs, which never changes.
  public var name: String {
    switch self {
    case .feedEnd: "feed-end"
    case .otherWriter: "other-writer"
    case .clock: "clock"
    case .datedAhead: "dated-ahead"
    case .laterVersion: "later-version"
    }
  }

  /// What the node waits for, and what its owner can do.
  public var description: String {
    switch self {
    case .feedEnd(last: 0):
      "the node is waiting for a peer to confirm where its feed ends, because its database is missing, copied or "
        + "restored. If this key has ever placed an order, the wait ends by itself once a peer has that order. If you "
        + "are sure that it never has, on any machine, no peer can answer, so run: p2pnode key resume"
    case .feedEnd(let last):
      "the node is waiting for a peer to confirm where its feed ends. This happens when the database is missing, "
        + "copied or restored from a backup, or when the machine has rebooted and no peer is reachable. The wait ends "
        + "by itself once peers answer. The local feed ends at \(last). If no peer can be reached, and you are sure "
        + "that this node has written nothing after that on any machine, run: p2pnode key resume"
    case .otherWriter(let sequence):
      "another node is using this node's key: entry \(sequence) of the feed was not written here. This node has "
        + "disconnected and stopped writing. Shut down one of the two permanently, then restart the other"
    case .clock(let ahead):
      "this machine's clock is \(Self.span(ahead)) \(ahead > 0 ? "behind" : "ahead of") the other nodes' clocks, which "
        + "is more than the market allows, so the node has stopped writing. Correct the clock, for example with: "
        + "timedatectl set-ntp true"
    case .datedAhead(let milliseconds):
      "the last entry in this node's feed is dated \(Self.span(milliseconds)) in the future. Either the clock was "
        + "ahead when it was written, or it is behind now. The node will resume writing at that time"
    case .laterVersion:
      "a later version of p2pnode has written orders to this node's feed that this version does not understand, so the "
        + "node has stopped writing. Update p2pnode and restart the node"
    }
  }

  private static func span(_ milliseconds: TimeSpan) -> String {
    DurationText.brief(abs(milliseconds))
  }
}
