import Market
import Wire

/// Exchanging bulletins with peers.
extension GossipCore {
  /// How many names a peer is told for the price of one bulletin.
  static let namesPerToken = 32

  /// Starts the exchange over a connection that has become a link, if both sides have the feature.
  mutating func startBulletins(with peer: Peer, now: Timestamp, into effects: inout [GossipEffect]) {
    guard bulletins.links[peer.connection] == nil else { return }
    guard features.contains(.bulletins), peer.features.contains(.bulletins) else { return }
    bulletins.links[peer.connection] = BulletinExchange.Link(now: now)
    if bulletins.board.byteCount > 0 { send(.digest(bulletins.board.digest), to: peer.connection, into: &effects) }
    // A node that is behind asks once it has the feeds. A new link may also end a partition.
    if isCaughtUp, peers[peer.connection]?.link != .direct { askForHeartbeats(on: peer.connection, into: &effects) }
    for node in soughtProfiles { send(.search(node), to: peer.connection, into: &effects) }
  }

  /// Forgets a connection. What it has not delivered is requested from others at the next timer.
  mutating func endBulletins(on connection: UInt64) {
    if bulletins.links[connection]?.deadline != nil { bulletins.nextAnnouncement = .zero }
    bulletins.endRequest(to: connection)
    bulletins.links[connection] = nil
  }

  mutating func receivedBulletins(
    _ wire: WireBulletins, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    let connection = peer.connection
    if wire.message == nil, format.isExtensible { return }
    guard let message = BulletinMessage(wire: wire) else {
      return punish(connection, "an unknown or oversized message about bulletins", now: now, into: &effects)
    }
    // The peer may consider the connection a link a moment before this node does.
    startBulletins(with: peer, now: now, into: &effects)
    guard bulletins.links[connection] != nil else { return }
    switch message {
    case .announcement(let names):
      for name in names { bulletins.note(name, heldBy: connection) }
    case .request(let names):
      let allowed = bulletins.links[connection]?.serving.take(names.count, now: now) ?? 0
      let held = names.prefix(allowed).compactMap { bulletins.board[$0]?.bytes }
      send(.answer(held), to: connection, into: &effects)
      if let goodbye = bulletins.unfetchedGoodbye, names.contains(goodbye) { bulletins.unfetchedGoodbye = nil }
    case .answer(let answer): receivedAnswer(answer, on: connection, into: &effects)
    case .digest(let digest):
      let isPaused = bulletins.links[connection]?.pausedUntil ?? .zero > now
      guard digest != bulletins.board.digest, !isPaused, mayServe(connection, tokens: 2, now: now) else { return }
      send(.sums(bulletins.board.sums), to: connection, into: &effects)
    case .sums(let sums): receivedSums(sums, on: connection, now: now, into: &effects)
    case .search(let node):
      guard mayServe(connection, tokens: 2, now: now) else { return }
      announce(bulletins.board.names(about: node), to: connection, into: &effects)
      offerIfDormant(node, to: connection, now: now, into: &effects)
    case .heartbeatRequest: listHeartbeats(to: connection, now: now, into: &effects)
    case .heartbeats(let names): receivedHeartbeatNames(names, on: connection)
    }
    requestBulletins(now: now, into: &effects)
  }

  /// Has the requested bulletins verified. Others are ignored, so a peer cannot push work onto this node.
  private mutating func receivedAnswer(_ answer: [[UInt8]], on connection: UInt64, into effects: inout [GossipEffect]) {
    let requested = bulletins.links[connection]?.requested ?? []
    var delivered: Set<Bulletin.Name> = []
    for bytes in answer {
      let name = Bulletin.name(of: bytes)
      guard requested.contains(name), delivered.insert(name).inserted else { continue }
      effects.append(.verifyBulletin(bytes, connection: connection))
    }
    bulletins.endRequest(to: connection, delivered: delivered)
  }

  private mutating func receivedSums(
    _ sums: [UInt64], on connection: UInt64, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    var names: [Bulletin.Name] = []
    for bucket in sums.indices where sums[bucket] != bulletins.board.sums[bucket] {
      let tokens = 1 + bulletins.board.count(inBucket: bucket) / Self.namesPerToken
      guard mayServe(connection, tokens: tokens, now: now) else { break }
      names += bulletins.board.names(inBucket: bucket)
    }
    announce(names, to: connection, into: &effects)
  }

  mutating func mayServe(_ connection: UInt64, tokens: Int, now: Timestamp) -> Bool {
    bulletins.links[connection]?.serving.spend(tokens, now: now) ?? false
  }

  /// Sends a request to each peer that holds missing bulletins and has no request open.
  mutating func requestBulletins(now: Timestamp, into effects: inout [GossipEffect]) {
    for connection in bulletins.links.compactMap({ $1.wanted.isEmpty ? nil : $0 }).sorted() {
      let names = bulletins.nextRequest(to: connection, now: now)
      if !names.isEmpty { send(.request(names), to: connection, into: &effects) }
    }
  }

  func announce(_ names: [Bulletin.Name], to connection: UInt64, into effects: inout [GossipEffect]) {
    let limit = GossipParameters.Bulletins.namesPerMessage
    for start in stride(from: 0, to: names.count, by: limit) {
      send(.announcement(Array(names[start...].prefix(limit))), to: connection, into: &effects)
    }
  }

  func send(_ message: BulletinMessage, to connection: UInt64, into effects: inout [GossipEffect]) {
    send(.bulletins(message.wire), to: connection, priority: .answer, into: &effects)
  }
}
