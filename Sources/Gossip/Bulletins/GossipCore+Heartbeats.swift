import Market
import NodeCrypto

/// Fetching all heartbeats of one peer. They are not stored, so a node that starts has none.
struct HeartbeatFetch: Sendable {
  enum Stage { case unasked, asked, listed }

  var stage = Stage.unasked
  /// The listed names that may still be on their way.
  var awaited: [Bulletin.Name] = []
}

/// What heartbeats need beyond other bulletins.
extension GossipCore {
  /// Notes that an author was alive at `time`, when its feed ended at `sequence`.
  public mutating func noteHeartbeat(of author: NodeID, at time: Timestamp, sequence: UInt64) {
    feeds.noteHeartbeat(of: author, at: time, sequence: sequence)
  }

  /// Whether a peer has yet to fetch this node's goodbye.
  public var isSayingGoodbye: Bool { bulletins.unfetchedGoodbye != nil && !bulletins.links.isEmpty }

  /// Whether a heartbeat only confirms that its author is still there. Those are announced in batches.
  func isRoutine(_ bulletin: Bulletin, after displaced: Bulletin?) -> Bool {
    guard bulletin.slot == .heartbeat, let displaced, !bulletin.isGoodbye, !displaced.isGoodbye else { return false }
    let gap = bulletin.time - displaced.time
    return (liveness.intervalMilliseconds / 2...liveness.silenceMilliseconds).contains(gap)
  }

  // MARK: Asking

  mutating func askForHeartbeats(on connection: UInt64, into effects: inout [GossipEffect]) {
    guard format.hasHeartbeats, bulletins.links[connection]?.heartbeats.stage == .unasked else { return }
    bulletins.links[connection]?.heartbeats.stage = .asked
    send(.heartbeatRequest, to: connection, into: &effects)
  }

  mutating func receivedHeartbeatNames(_ names: [Bulletin.Name], on connection: UInt64) {
    guard let fetch = bulletins.links[connection]?.heartbeats, fetch.stage == .asked else { return }
    for name in names { bulletins.note(name, heldBy: connection) }
    let isLast =
      names.count < GossipParameters.Bulletins.namesPerMessage
      || fetch.awaited.count + names.count >= GossipParameters.Bulletins.maximumWanted
    bulletins.links[connection]?.heartbeats = HeartbeatFetch(
      stage: isLast ? .listed : .asked, awaited: fetch.awaited + names)
  }

  /// Whether all heartbeats that a peer has listed are here, or cannot be had. Amortised O(1).
  mutating func hasHeartbeats(from connection: UInt64) -> Bool {
    guard format.hasHeartbeats, let stage = bulletins.links[connection]?.heartbeats.stage else { return true }
    guard stage == .listed, bulletins.links[connection]?.wanted.isEmpty == true else { return false }
    while let name = bulletins.links[connection]?.heartbeats.awaited.last {
      guard bulletins.holders[name] == nil else { return false }
      bulletins.links[connection]?.heartbeats.awaited.removeLast()
    }
    return true
  }

  // MARK: Answering

  /// Lists the heartbeats in the order of a comparison, so that a flood of new keys comes last.
  mutating func listHeartbeats(to connection: UInt64, now: Timestamp, into effects: inout [GossipEffect]) {
    guard mayServe(connection, tokens: 1 + feeds.count / Self.namesPerToken, now: now) else { return }
    let ranked = bulletins.board.heartbeats.map {
      (urgency: Urgency(of: $0.subject, feeds: feeds, newKeys: newKeys, liveness: liveness), name: $0.name)
    }
    let names = ranked.sorted { ($0.urgency, $0.name) < ($1.urgency, $1.name) }.map(\.name)
      .prefix(GossipParameters.Bulletins.maximumWanted)
    let limit = GossipParameters.Bulletins.namesPerMessage
    for start in stride(from: 0, through: names.count, by: limit) {
      send(.heartbeats(Array(names[start...].prefix(limit))), to: connection, into: &effects)
    }
  }
}
