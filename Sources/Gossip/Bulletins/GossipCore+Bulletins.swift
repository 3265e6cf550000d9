import Market
import NodeCrypto
import Wire

/// Keeping and publishing bulletins.
extension GossipCore {
  /// The bulletins that this node keeps.
  public var board: BulletinBoard { bulletins.board }

  /// The nodes whose profiles are being looked for, ascending.
  public var soughtProfiles: [NodeID] { bulletins.soughtProfiles }

  /// Adds a bulletin from the store. Returns the one that is obsolete as a result, if any.
  public mutating func restore(_ bulletin: Bulletin) -> Bulletin? { bulletins.restore(bulletin) }

  /// Keeps and announces a bulletin that this node has made.
  public mutating func publish(_ bulletin: Bulletin, now: Timestamp, into effects: inout [GossipEffect]) {
    if bulletin.isGoodbye { bulletins.awaitFetch(ofGoodbye: bulletin.name) }
    keep(bulletin, isExempt: true, holders: [], now: now, into: &effects)
  }

  /// Asks the peers, and those that connect in the next half minute, for the bulletins about a node.
  public mutating func seekProfile(of node: NodeID, now: Timestamp, into effects: inout [GossipEffect]) {
    if node != own { bulletins.seekProfile(of: node, now: now, into: &effects) }
  }

  /// Takes the result of ``GossipEffect/verifyBulletin(_:connection:)``.
  public mutating func bulletinVerified(
    _ result: Result<Bulletin, BulletinFault>, connection: ConnectionID, now: Timestamp,
    into effects: inout [GossipEffect]
  ) {
    do throws(Misbehaviour) {
      guard let (bulletin, holders) = try bulletins.accept(result, from: connection, now: now) else { return }
      guard feeds.head(of: bulletin.subject).sequence > 0 else {
        if isCaughtUp, bulletin.slot != .heartbeat { bulletins.pauseComparisons(on: connection, now: now) }
        return bulletins.park(bulletin)
      }
      keep(bulletin, isExempt: bulletins.isSought(bulletin), holders: holders, now: now, into: &effects)
    } catch {
      punish(connection, error.description, now: now, into: &effects)
    }
  }

  /// Keeps the bulletins that have waited for an entry of this author.
  public mutating func admitBulletins(about author: NodeID, now: Timestamp, into effects: inout [GossipEffect]) {
    for bulletin in bulletins.unpark(about: author) {
      keep(bulletin, isExempt: false, holders: [], now: now, into: &effects)
    }
  }

  private mutating func keep(
    _ bulletin: Bulletin, isExempt: Bool, holders: [ConnectionID], now: Timestamp, into effects: inout [GossipEffect]
  ) {
    let subject = bulletin.subject
    if isExempt {
      newKeys.charge(subject, bytes: bulletin.cost)
    } else if !charge(subject, bytes: bulletin.cost, now: now, into: &effects) {
      return
    }
    let admission = bulletins.admit(bulletin, isExempt: isExempt, holders: holders, now: now, into: &effects)
    guard case .kept(let displaced) = admission else { return newKeys.charge(subject, bytes: -bulletin.cost) }
    newKeys.release(subject, bytes: displaced?.cost ?? 0)
    if bulletin.slot == .heartbeat, let source = holders.last.flatMap({ peers[$0] }) {
      membership.noteWay(to: subject, by: source.node)
      if catchUp.isBehind { catchUp.noteEntry(from: source.connection) }
    }
  }

  /// Notes that an author was alive at `time`, when its feed ended at `sequence`.
  public mutating func noteHeartbeat(of author: NodeID, at time: Timestamp, sequence: UInt64) {
    feeds.noteHeartbeat(of: author, at: time, sequence: sequence)
  }

  /// Whether a peer has yet to fetch this node's goodbye.
  public var isSayingGoodbye: Bool { bulletins.isSayingGoodbye }

  /// Starts the exchange over a connection that has become a link, if both sides have the feature.
  mutating func startBulletins(with peer: Peer, now: Timestamp, into effects: inout [GossipEffect]) {
    guard bulletins.links[peer.connection] == nil else { return }
    guard features.contains(.bulletins), peer.features.contains(.bulletins) else { return }
    // A node that is behind asks once it has the feeds. A new link may also end a partition.
    let asksForHeartbeats = isCaughtUp && peers[peer.connection]?.link != .direct
    bulletins.start(on: peer.connection, asksForHeartbeats: asksForHeartbeats, now: now, into: &effects)
  }

  mutating func receivedBulletins(
    _ wire: WireBulletins, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) throws(Misbehaviour) {
    // A later version may add kinds.
    if wire.message == nil { return }
    guard let message = BulletinMessage(wire: wire) else {
      throw Misbehaviour("an oversized message about bulletins")
    }
    // The peer may consider the connection a link a moment before this node does.
    startBulletins(with: peer, now: now, into: &effects)
    switch bulletins.receive(message, on: peer.connection, feeds: feeds, newKeys: newKeys, now: now, into: &effects) {
    case .ignored: return
    case .handled: break
    case .searched(let node): offerIfDormant(node, to: peer.connection, now: now, into: &effects)
    }
    bulletins.requestBulletins(now: now, into: &effects)
  }
}

/// Why the bytes of a bulletin are invalid.
public struct BulletinFault: Error, Equatable, Sendable {
  let name: Bulletin.Name
  /// What is wrong with them.
  public let reason: String

  public init(of bytes: [UInt8], reason: String) {
    name = Bulletin.name(of: bytes)
    self.reason = reason
  }
}
