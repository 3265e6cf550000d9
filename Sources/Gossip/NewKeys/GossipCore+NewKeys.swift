import Market
import NodeCrypto

/// Keeps what new keys write within their allowance. Ignoring an entry is no offence, so this is each node's own choice.
extension GossipCore {
  /// How much of the allowance is in use.
  public var newKeyUsage: NewKeyUsage { newKeys.usage }

  /// Whether a feed is held and no longer counts against the allowance.
  public func isEstablished(_ author: NodeID) -> Bool { newKeys[author] == nil && feeds.feed(of: author) != nil }

  /// Prefers a node that this one trades with to all other new keys.
  public mutating func favour(_ counterparty: NodeID) { newKeys.promote(counterparty, to: .counterparty) }

  /// Notes that a restored feed is a new key's, after its entries, proof and bulletins have been restored.
  public mutating func restore(newKey author: NodeID, since: Timestamp) {
    guard author != own, newKeys[author] == nil, let feed = feeds.feed(of: author) else { return }
    newKeys.add(author, rank: rank(of: author), since: since)
    let bulletinCost = bulletins.board.bulletins(about: author).reduce(0) { $0 + $1.cost }
    newKeys.charge(author, bytes: feed.cost + bulletinCost + (proofs[author]?.cost ?? 0))
  }

  /// Establishes a key that has stayed for long enough.
  public mutating func establishIfDue(_ author: NodeID, now: Timestamp, into effects: inout [GossipEffect]) {
    guard let since = newKeys[author]?.since, now - since >= NewKeyPool.Limits.probationMilliseconds else { return }
    newKeys.remove(author)
    effects.append(.noteNewKey(author, since: nil))
  }

  /// Whether it is worth fetching or verifying anything of this author.
  mutating func isWelcome(_ author: NodeID, now: Timestamp) -> Bool {
    if newKeys.hasRoomForKey || author == own || feeds.feed(of: author) != nil { return true }
    switch archive.location(of: author) {
    case nil, .archived(_, isEstablished: true)?: return true
    case .absent?, .archived?:
      newKeys.noteShortage(now: now)
      return newKeys.canDisplace(with: rank(of: author))
    }
  }

  /// Counts something that is about to be kept of an author, and drops the feeds that have to make room for it.
  ///
  /// - Returns: whether it may be kept.
  mutating func charge(_ author: NodeID, bytes: Int, now: Timestamp, into effects: inout [GossipEffect]) -> Bool {
    guard author != own else { return true }
    establishIfDue(author, now: now, into: &effects)
    if newKeys[author] == nil, let cost = feeds.feed(of: author)?.cost {
      guard cost > newKeys.allowanceBytes else { return true }
      // Nobody is trusted with more than all new keys together.
      restore(newKey: author, since: now)
      effects.append(.noteNewKey(author, since: now))
    }
    let rank = newKeys[author]?.rank ?? rank(of: author)
    let verdict = newKeys.makeRoom(for: author, rank: rank, bytes: bytes, now: now)
    for evicted in verdict.evicted { discard(evicted, into: &effects) }
    guard verdict.isAdmitted else { return false }
    if newKeys[author] == nil {
      newKeys.add(author, rank: rank, since: now)
      effects.append(.noteNewKey(author, since: now))
    }
    newKeys.charge(author, bytes: bytes)
    return true
  }

  /// Drops all that is held of a new key, in memory and on disk.
  mutating func discard(_ author: NodeID, into effects: inout [GossipEffect]) {
    newKeys.evict(author)
    effects += remove(author).map(GossipEffect.dropBulletin)
    effects.append(.discard(author))
  }

  private func rank(of author: NodeID) -> NewKeyPool.Rank {
    if ProofOfWork.isCarried(by: author) { return .worked }
    return peers.connection(to: author) == nil ? .plain : .peer
  }
}

extension Bulletin {
  /// What it counts for in the allowance for new keys.
  var cost: Int { (1 + NewKeyPool.Limits.bytesPerContentByte) * bytes.count }
}

extension FraudProof {
  /// What it counts for in the allowance for new keys. Its operations are never applied.
  var cost: Int {
    entries.reduce(statement?.bytes.count ?? 0) { $0 + $1.bytes.count + 4 * NewKeyPool.Limits.bytesPerEntry }
  }
}
