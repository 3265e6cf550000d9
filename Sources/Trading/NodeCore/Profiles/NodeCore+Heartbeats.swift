import Gossip
import Market
import Profiles
import Settlement

/// Showing that this node is alive without writing to its feed, and learning the same of others.
extension NodeCore {
  /// When the next own heartbeat is due; nil if none is.
  var nextHeartbeat: Timestamp? {
    guard gossip.publishedOwnSequence > 0, writeGuard.clockDifference == nil,
      restState == .awake
    else { return nil }
    if needsProbe || needsGoodbye { return .zero }
    guard state == .running else { return nil }
    if pulse.owesAnswer { return .zero }
    guard trader.hasOpenBusiness, storeTrouble == nil, understandsOwnFeed else { return nil }
    let lastEntry = gossip.feeds.head(of: own).time
    return pulse.nextDue(lastEntry: lastEntry, intervalMilliseconds: genesis.liveness.intervalMilliseconds)
  }

  /// Whether a stopping node should stay a moment longer, so that a peer can fetch its goodbye.
  public var isSayingGoodbye: Bool { gossip.isSayingGoodbye }

  private var needsGoodbye: Bool {
    state == .stopping && !pulse.hasSaidGoodbye && isFeedEndKnown && hasFinished
      && exchange.book.hasOrders(ownedBy: own)
  }

  private var needsProbe: Bool {
    state == .recovering && writeGuard.origin == .copied && !pulse.hasProbed && gossip.ownFeedQuietSince != nil
  }

  mutating func publishHeartbeat(now: Timestamp) {
    guard let due = nextHeartbeat, due <= now else { return }
    let heartbeat =
      if needsProbe {
        pulse.makeProbe(now: now)
      } else if needsGoodbye {
        pulse.makeGoodbye(now: now)
      } else {
        pulse.makeHeartbeat(sequence: gossip.publishedOwnSequence, now: now)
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
    trader.noteHeartbeat(of: signed.signer, isGoodbye: heartbeat.isGoodbye, in: gossip.feeds)
  }

  private mutating func heardOwn(_ heartbeat: Heartbeat, into effects: inout [NodeEffect]) {
    guard pulse.hear(heartbeat, isRunning: state == .running) else { return }
    writeGuard.noteOtherWriter(at: heartbeat.sequence)
    yieldToOtherWriter(into: &effects)
  }
}
