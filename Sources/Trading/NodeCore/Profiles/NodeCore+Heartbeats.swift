import Gossip
import Market
import NodeCrypto
import Profiles
import Settlement

/// What a process remembers of its own heartbeats.
struct Pulse: Sendable {
  /// The time of the latest one under this key, which the next has to pass.
  var last = Timestamp.zero
  /// When this process last showed that it is alive.
  var lastAlive = Timestamp.zero
  /// The time of the probe that this copy has sent.
  var probe: Timestamp?
  /// The time of another node's probe that is still to be answered.
  var unanswered: Timestamp?
  var hasSaidGoodbye: Bool = false
  /// Whether the peers still hold the goodbye of an earlier process.
  var isThoughtGone: Bool = false
}

/// Showing that this node is alive without writing to its feed, and learning the same of others.
///
/// An idle node writes nothing by which a copy of it could notice it. So a copy sends a probe before it writes, and a
/// node that runs with the same key answers.
extension NodeCore {
  /// When the next own heartbeat is due; nil if none is.
  var nextHeartbeat: Timestamp? {
    guard genesis.format.hasHeartbeats, gossip.publishedOwnSequence > 0, writeGuard.clockDifference == nil else {
      return nil
    }
    if needsProbe || needsGoodbye { return .zero }
    guard state == .running else { return nil }
    if pulse.unanswered != nil { return .zero }
    guard hasOpenBusiness, storeTrouble == nil, understandsOwnFeed else { return nil }
    if pulse.isThoughtGone { return .zero }
    return max(pulse.lastAlive, gossip.feeds.head(of: own).time) + genesis.liveness.intervalMilliseconds
  }

  /// Whether a stopping node should stay a moment longer, so that a peer can fetch its goodbye.
  public var isSayingGoodbye: Bool { gossip.isSayingGoodbye }

  private var needsGoodbye: Bool {
    state == .stopping && !pulse.hasSaidGoodbye && isFeedEndKnown && hasFinished
      && exchange.book.hasOrders(ownedBy: own)
  }

  private var needsProbe: Bool {
    state == .recovering && writeGuard.origin == .copied && pulse.probe == nil && gossip.ownFeedQuietSince != nil
  }

  mutating func publishHeartbeat(now: Timestamp) {
    guard let due = nextHeartbeat, due <= now else { return }
    // Only a later one replaces what the peers hold.
    let time = max(now, pulse.last + 1)
    pulse.last = time
    let heartbeat: Heartbeat
    if needsProbe {
      pulse.probe = time
      heartbeat = .probe(at: time)
    } else if needsGoodbye {
      pulse.hasSaidGoodbye = true
      heartbeat = .goodbye(at: time)
    } else {
      pulse.isThoughtGone = false
      pulse.lastAlive = now
      heartbeat = Heartbeat(time: time, sequence: gossip.publishedOwnSequence, answering: pulse.unanswered.take())
    }
    gossip.publish(heartbeat.signed(by: identity, network: genesis.networkID).bulletin, now: now, into: &gossipEffects)
  }

  /// Takes a heartbeat that has been put on the board.
  mutating func heardHeartbeat(_ bulletin: Bulletin, into effects: inout [NodeEffect]) {
    guard case .heartbeat(let signed)? = try? BulletinContent(decoding: bulletin.bytes) else { return }
    let heartbeat = signed.statement
    guard signed.signer != own else { return heardOwn(heartbeat, into: &effects) }
    guard !heartbeat.isProbe else { return }
    gossip.noteHeartbeat(of: signed.signer, at: heartbeat.time, sequence: heartbeat.sequence)
    if heartbeat.isGoodbye { duties.stale.owners.insert(signed.signer) }
    noteSignOfLife(of: signed.signer)
  }

  private mutating func heardOwn(_ heartbeat: Heartbeat, into effects: inout [NodeEffect]) {
    guard heartbeat.time > pulse.last else { return }
    pulse.last = heartbeat.time
    if let probe = pulse.probe, heartbeat.answeredProbe == probe {
      writeGuard.noteOtherWriter(at: heartbeat.sequence)
      yieldToOtherWriter(into: &effects)
    } else if heartbeat.isProbe {
      if state == .running { pulse.unanswered = heartbeat.time }
    } else {
      // It has replaced what this process sent, perhaps before that had reached everybody.
      pulse.probe = nil
      pulse.lastAlive = .zero
      pulse.isThoughtGone = heartbeat.isGoodbye
    }
  }
}
