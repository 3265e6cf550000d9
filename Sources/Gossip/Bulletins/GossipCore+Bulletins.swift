import Market
import NodeCrypto

/// Keeping and publishing bulletins.
extension GossipCore {
  /// The bulletins that this node keeps.
  public var board: BulletinBoard { bulletins.board }

  /// The nodes whose profiles are being looked for, ascending.
  public var soughtProfiles: [NodeID] { bulletins.searches.keys.sorted() }

  /// Adds a bulletin from the store. Returns the one that is obsolete as a result, if any.
  public mutating func restore(_ bulletin: Bulletin) -> Bulletin? {
    switch bulletins.board.admit(bulletin, isExempt: true, now: bulletin.time) {
    case .kept(let displaced): displaced
    case .outdated, .overLimit: bulletins.board[bulletin.name] == nil ? bulletin : nil
    }
  }

  /// Keeps and announces a bulletin that this node has made.
  public mutating func publish(_ bulletin: Bulletin, now: Timestamp, into effects: inout [GossipEffect]) {
    if bulletin.isGoodbye { bulletins.unfetchedGoodbye = bulletin.name }
    keep(bulletin, isExempt: true, holders: [], now: now, into: &effects)
  }

  /// Asks the peers, and those that connect in the next half minute, for the bulletins about a node.
  public mutating func seekProfile(of node: NodeID, now: Timestamp, into effects: inout [GossipEffect]) {
    guard node != own, bulletins.searches[node] == nil else { return }
    guard bulletins.searches.count < GossipParameters.Bulletins.maximumSearches else { return }
    bulletins.searches[node] = now + GossipParameters.Bulletins.searchMilliseconds
    for connection in bulletins.links.keys.sorted() { send(.search(node), to: connection, into: &effects) }
  }

  /// Takes the result of ``GossipEffect/verifyBulletin(_:connection:)``.
  public mutating func bulletinVerified(
    _ result: Result<Bulletin, BulletinFault>, connection: UInt64, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    switch result {
    case .failure(let fault):
      bulletins.holders[fault.name] = nil
      punish(connection, "an invalid bulletin: \(fault.reason)", now: now, into: &effects)
    case .success(let bulletin):
      let holders = (bulletins.holders.removeValue(forKey: bulletin.name) ?? []) + [connection]
      guard bulletin.slot.exists(in: format) else {
        return punish(connection, "a kind of bulletin that this market does not have", now: now, into: &effects)
      }
      guard !isEarly(bulletin, now: now), !bulletins.board.hasExpired(bulletin, now: now) else { return }
      guard feeds.head(of: bulletin.subject).sequence > 0 else {
        if isCaughtUp, bulletin.slot != .heartbeat { pauseComparisons(on: connection, now: now) }
        return bulletins.parked.park(bulletin)
      }
      let isSought = bulletin.slot == .profile && bulletins.searches[bulletin.subject] != nil
      keep(bulletin, isExempt: isSought, holders: holders, now: now, into: &effects)
    }
  }

  /// Whether a bulletin is from the future, and so could not be replaced until then.
  private func isEarly(_ bulletin: Bulletin, now: Timestamp) -> Bool {
    let lead = bulletin.time - now - feeds.limits.skewMilliseconds
    switch bulletin.slot {
    case .profile, .unknown: return lead > 0
    // No comparison brings it again, so one from a clock that is a little ahead must not be lost.
    case .heartbeat: return lead > feeds.limits.tickMilliseconds
    case .brokenLease: return false
    }
  }

  /// Keeps the bulletins that have waited for an entry of this author.
  public mutating func admitBulletins(about author: NodeID, now: Timestamp, into effects: inout [GossipEffect]) {
    for bulletin in bulletins.parked.take(about: author) {
      keep(bulletin, isExempt: false, holders: [], now: now, into: &effects)
    }
  }

  private mutating func pauseComparisons(on connection: UInt64, now: Timestamp) {
    guard let until = bulletins.links[connection]?.pausedUntil else { return }
    let paused = max(until, now) + GossipParameters.Bulletins.pauseMillisecondsPerUnwanted
    bulletins.links[connection]?.pausedUntil = min(paused, now + GossipParameters.Comparing.longestPauseMilliseconds)
  }

  private mutating func keep(
    _ bulletin: Bulletin, isExempt: Bool, holders: [UInt64], now: Timestamp, into effects: inout [GossipEffect]
  ) {
    let subject = bulletin.subject
    if isExempt {
      newKeys.charge(subject, bytes: bulletin.cost)
    } else if !charge(subject, bytes: bulletin.cost, now: now, into: &effects) {
      return
    }
    guard case .kept(let displaced) = bulletins.board.admit(bulletin, isExempt: isExempt, now: now) else {
      return newKeys.charge(subject, bytes: -bulletin.cost)
    }
    newKeys.release(subject, bytes: displaced?.cost ?? 0)
    if bulletin.slot == .profile { bulletins.searches[bulletin.subject] = nil }
    if let displaced { effects.append(.dropBulletin(displaced)) }
    effects.append(.keepBulletin(bulletin))
    if bulletin.slot == .heartbeat, let source = holders.last.flatMap({ peers[$0] }) {
      membership.noteWay(to: subject, by: source.node)
      if catchUp.isBehind { catchUp.noteEntry(from: source.connection) }
    }
    let delay =
      isRoutine(bulletin, after: displaced)
      ? parameters.heartbeatBatchMilliseconds : GossipParameters.Bulletins.announceMilliseconds
    bulletins.announce(bulletin.name, except: holders, by: now + delay)
  }

  /// Does what is due at `now`.
  mutating func bulletinTimer(now: Timestamp, into effects: inout [GossipEffect]) {
    guard bulletins.nextDue <= now else { return }
    bulletins.searches = bulletins.searches.filter { $0.value > now }
    let connections = bulletins.links.keys.sorted()
    for connection in connections where bulletins.links[connection]?.deadline ?? .maximum <= now {
      bulletins.endRequest(to: connection)
    }
    requestBulletins(now: now, into: &effects)
    if let due = bulletins.nextAnnouncement, due <= now {
      bulletins.nextAnnouncement = nil
      for connection in connections {
        let names = bulletins.links[connection]?.unannounced.filter { bulletins.board[$0] != nil } ?? []
        bulletins.links[connection]?.unannounced = []
        announce(names.sorted(), to: connection, into: &effects)
      }
    }
    guard bulletins.nextComparison <= now else { return }
    bulletins.nextComparison = now + GossipParameters.Bulletins.compareMilliseconds
    for expired in bulletins.board.removeExpired(now: now) {
      newKeys.release(expired.subject, bytes: expired.cost)
      effects.append(.dropBulletin(expired))
    }
    guard bulletins.board.byteCount > 0 else { return }
    for connection in connections { send(.digest(bulletins.board.digest), to: connection, into: &effects) }
  }
}

/// Why the bytes of a bulletin are invalid.
public struct BulletinFault: Error, Equatable, Sendable {
  let name: Bulletin.Name
  /// What is wrong with them.
  public let reason: String

  /// A fault of these bytes.
  public init(of bytes: [UInt8], reason: String) {
    name = Bulletin.name(of: bytes)
    self.reason = reason
  }
}
