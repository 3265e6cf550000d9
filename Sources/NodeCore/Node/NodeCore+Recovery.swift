import Gossip
import Market

/// After a start: finding out where the own feed ends, before anything is written to it.
extension NodeCore {
  /// Begins to trade: the end of the own feed is known.
  mutating func recovered() {
    writeGuard.found()
    gossip.withholdsOwnFeed = false
    state = .running
  }

  /// Whether this node knows where its own feed ends, and so writes to it.
  public var isFeedEndKnown: Bool { writeGuard.isEndKnown }

  /// From when on the end of the own feed is known, if the peers tell nothing new; nil while only a peer can tell.
  var feedEndKnownAt: Timestamp? {
    // The store has lost entries that others have seen.
    if gossip.lacksPublishedEntries { return nil }
    return writeGuard.end(answers)
  }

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
    if let difference = writeGuard.clockDifference { return .clock(ahead: difference) }
    let ahead = gossip.feeds.head(of: own).time - now
    if ahead > genesis.limits.skewMilliseconds + Self.recoveryMilliseconds { return .datedAhead(milliseconds: ahead) }
    guard state == .recovering, !gossip.lacksPublishedEntries else { return nil }
    // Entries that a peer has are here in a moment.
    var answers = answers
    answers.awaitedUntil = nil
    if let end = writeGuard.end(answers), end <= now + Self.recoveryMilliseconds { return nil }
    return .feedEnd(last: gossip.feeds.head(of: own).sequence)
  }

  /// An entry of the own feed has come from a peer, and is applied.
  mutating func receivedOwn(_ entry: SignedEntry, into effects: inout [NodeEffect]) {
    // By the peers' clocks, if this one is behind.
    writeGuard.received(entry.sequence, dated: entry.time - max(0, writeGuard.clockDifference ?? 0))
    if writeGuard.intruder != nil, state == .recovering || state == .running {
      state = .copied
      // Two nodes with one key would take each other's place at every peer.
      for peer in gossip.connectedPeers {
        effects.append(.disconnect(connection: peer.connection, cause: .copied))
      }
    } else if !writeGuard.isEndKnown, state == .running {
      state = .recovering
    }
  }

  /// The owner says that nothing follows the entry at `sequence` in the own feed, with which the store ends: the node
  /// writes without having heard that from a peer.
  ///
  /// - Returns: why that changes nothing; nil when it does.
  public mutating func trustStore(endingAt sequence: UInt64, now: Timestamp) -> TrustRefusal? {
    guard state == .recovering else { return .notWaiting(state) }
    let head = gossip.feeds.head(of: own).sequence
    guard head == sequence else { return .otherEnd(head) }
    writeGuard.trust(now: now)
    return nil
  }
}

/// Why the owner's word on the own feed's end changes nothing.
public enum TrustRefusal: Error, Equatable, CustomStringConvertible {
  /// The node does not wait for the end of its feed.
  case notWaiting(NodeState)
  /// The feed ends elsewhere.
  case otherEnd(UInt64)

  /// What was wrong, and what is allowed.
  public var description: String {
    switch self {
    case .notWaiting(let state):
      "the node is \(state.rawValue); allowed: a node that is recovering, since it waits for the end of its feed"
    case .otherEnd(let head): "the feed ends at \(head) here; allowed: the sequence at which it ends"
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
    }
  }

  /// What the node waits for, and what its owner can do.
  public var description: String {
    switch self {
    case .feedEnd(let last):
      "the node waits for a peer that knows where its feed ends: the store is a copy or a backup, or it is missing, or "
        + "the machine was restarted and no peer is there. Here the feed ends at \(last). If you know that this node has "
        + "written nothing after that, anywhere, go on with: p2pnode key resume"
    case .otherWriter(let sequence):
      "another node writes with this node's key: entry \(sequence) of the feed is not from here. This node has left the "
        + "network and writes nothing. Stop one of the two for good, then start the other one again"
    case .clock(let ahead):
      "this machine's clock is \(Self.span(ahead)) \(ahead > 0 ? "behind" : "ahead of") those of the other nodes, more than "
        + "the market bears, so the node writes nothing. Set the clock (timedatectl set-ntp true keeps it right)"
    case .datedAhead(let milliseconds):
      "the last entry of this node's feed is dated \(Self.span(milliseconds)) after the present time: the machine's clock "
        + "was ahead when it was written, or is behind now. The node writes again when that time has come"
    }
  }

  private static func span(_ milliseconds: Int64) -> String {
    DurationText.brief(milliseconds: Int64(clamping: milliseconds.magnitude))
  }
}
