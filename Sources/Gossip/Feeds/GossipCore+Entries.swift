import Market
import NodeCrypto

/// Takes in entries, notices those that prove fraud, appends the others to their feeds and passes them on.
extension GossipCore {
  mutating func receivedEntries(
    _ read: ReadEntries, from peer: Peer, isPush: Bool, fetch: UInt64?, now: Timestamp,
    into effects: inout [GossipEffect]
  ) {
    var hasGap = false
    for entry in read.entries {
      guard entry.bytes.count <= feeds.limits.entryBytes else {
        let fault = EntryError.tooLong(byteCount: entry.bytes.count, maximum: feeds.limits.entryBytes)
        punish(peer.connection, fault.description, now: now, into: &effects)
        return
      }
      if feeds.isFrozen(entry.author, at: entry.sequence) {
        proofs.tellOfFreeze(entry.author, to: peer.connection, into: &effects)
        continue
      }
      let isOwn = entry.author == peer.node
      broadcast.delivered(entry.id, by: peer.connection, now: now)
      guard isWelcome(entry.author, now: now), !isArchived(entry.author, through: entry.sequence) else {
        // The peer has kept its promise, and must not be asked for the entry again.
        broadcast.arrived(entry, from: peer.connection, isPush: isPush, isOwn: isOwn, now: now)
        continue
      }
      noteAdvertisedHead(peer.node, author: entry.author, sequence: entry.sequence)
      guard !intake.isKnown(entry, feeds: feeds) else {
        if isPush { broadcast.arrivedAgain(entry.id, from: peer.connection, isOwn: isOwn, now: now) }
        continue
      }
      if isOwn, !antiEntropy.holds(peer.node, author: entry.author, sequence: entry.sequence + 1) {
        clocks.hear(entry.time, from: peer.node, now: now)
      }
      let head = max(feeds.head(of: entry.author).sequence, archive.head(of: entry.author))
      let start = max(head, antiEntropy.jump(of: entry.author) ?? 0)
      guard entry.sequence <= start + GossipParameters.Arrivals.windowPerFeed else {
        antiEntropy.recheck(entry.author)
        hasGap = true
        continue
      }
      // A push beyond the peer's budget is dropped and fetched later; what this node asked for has no budget.
      guard fetch != nil || entry.author == own || spend(.verifications, count: 1, peer: peer.node, now: now) else {
        antiEntropy.noteOvertaken(entry.author, until: now + parameters.overtakingMilliseconds)
        continue
      }
      if intake.begin(entry, from: peer.node, fetch: fetch) {
        broadcast.arrived(entry, from: peer.connection, isPush: isPush, isOwn: isOwn, now: now)
        effects.append(.verify(entry))
      } else if isPush {
        broadcast.arrivedAgain(entry.id, from: peer.connection, isOwn: isOwn, now: now)
      }
      guard intake.advanceHorizon(of: entry.author, feeds: feeds) < entry.sequence else { continue }
      if isPush {
        antiEntropy.noteOvertaken(entry.author, until: now + parameters.overtakingMilliseconds)
      } else {
        antiEntropy.recheck(entry.author)
        hasGap = true
      }
    }
    if let fault = read.fault {
      punish(peer.connection, fault.description, now: now, into: &effects)
      return
    }
    if hasGap { plan(now: now, into: &effects) }
  }

  /// An entry's signature and content have been checked.
  ///
  /// - Parameters:
  ///   - role: what a valid entry means for its feed.
  ///   - refusal: why it is invalid; nil when it is valid.
  public mutating func verified(
    _ entry: SignedEntry, role: EntryRole = .plain, refusal: String?, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    let isArchived = isArchived(entry.author, through: entry.sequence)
    if refusal == nil, !isArchived, mayBeArchived(entry.author) {
      // It stays in the intake meanwhile, so the request that brought it stays open.
      if !archive.postpone(.entry(entry, role), for: entry.author, into: &effects) {
        unchecked(entry, now: now, into: &effects)
      }
      return
    }
    guard let arrival = intake.end(entry) else { return }
    if let refusal {
      intake.lost(entry.author)
      antiEntropy.recheck(entry.author)
      // Only the first sender is punished: others may have sent it before they could know.
      if let source = arrival.sources.first, let connection = peers.connection(to: source) {
        punish(connection, refusal, now: now, into: &effects)
      }
    } else if !isArchived {
      admit(entry, role: role, sources: arrival.sources, now: now, into: &effects)
      admitWaiting(of: entry.author, now: now, into: &effects)
    }
    closeFetches(arrival.fetches, now: now, into: &effects)
  }

  /// An entry will not be checked, because its first sender was disconnected for another one. The other senders are
  /// asked for it again.
  public mutating func unchecked(_ entry: SignedEntry, now: Timestamp, into effects: inout [GossipEffect]) {
    guard let arrival = intake.end(entry) else { return }
    intake.lost(entry.author)
    antiEntropy.recheck(entry.author)
    closeFetches(arrival.fetches, now: now, into: &effects)
    if arrival.sources.count > 1 { plan(now: now, into: &effects) }
  }

  private mutating func admit(
    _ entry: SignedEntry, role: EntryRole, sources: [NodeID], now: Timestamp, into effects: inout [GossipEffect]
  ) {
    switch feeds.admission(of: entry, role: role, now: now) {
    case .next:
      guard makeRoom(for: entry, now: now, into: &effects) else { return }
      feeds.append(entry, role: role)
      if entry.author == own { ownFeed.recovered(through: entry.sequence, now: now) }
      if let source = sources.first {
        noteFirst(of: entry.author, by: source, now: now)
        if catchUp.isBehind, let connection = peers.connection(to: source) { catchUp.noteEntry(from: connection) }
      }
      effects.append(.deliver(entry))
      spread(entry, urgentFor: [], now: now, into: &effects)
    case .known, .frozen:
      break
    case .gap, .early:
      if let rival = intake.waitingEntry(of: entry.author, at: entry.sequence), rival.id != entry.id {
        // Two entries with valid signatures at one sequence are a proof, even if neither can be appended yet.
        if let proof = FraudProof(rival, entry) { proofFound(proof, now: now, into: &effects) }
      } else if !mayWait(entry) || !intake.wait(entry, role: role, from: sources) {
        // There was no room, so it has to be fetched again.
        intake.lost(entry.author)
        antiEntropy.recheck(entry.author)
      }
    case .fork:
      intake.lost(entry.author)
      effects.append(.collect(.fork(entry)))
    case .divergent:
      intake.lost(entry.author)
      if let source = sources.first, let peer = peers[source], entry.sequence > 1 {
        suspect(peer, [(entry.author, entry.sequence - 1)], now: now, into: &effects)
      }
    case .invalid(let refusal):
      intake.lost(entry.author)
      if case .timeGoesBack = refusal { effects.append(.collect(.backdated(entry))) }
      if let source = sources.first, let connection = peers.connection(to: source) {
        punish(connection, refusal.description, now: now, into: &effects)
      }
    }
  }

  /// Counts an entry against the allowance for new keys. Without room, its feed is not asked for until it is advertised again.
  private mutating func makeRoom(for entry: SignedEntry, now: Timestamp, into effects: inout [GossipEffect]) -> Bool {
    if charge(entry.author, bytes: NewKeyPool.cost(of: entry), now: now, into: &effects) { return true }
    antiEntropy.forget(entry.author)
    intake.dropWaiting(of: entry.author, from: 1)
    intake.lost(entry.author)
    return false
  }

  /// Whether an entry may wait for its turn. Some work is done for each feed with waiting entries, and keys are free.
  private func mayWait(_ entry: SignedEntry) -> Bool {
    intake.waitingFeedCount < GossipParameters.Arrivals.maximumWaitingFeeds || isEstablished(entry.author)
      || antiEntropy.isFetching(entry.author)
  }

  mutating func admitWaiting(now: Timestamp, into effects: inout [GossipEffect]) {
    for author in intake.waitingAuthors { admitWaiting(of: author, now: now, into: &effects) }
  }

  mutating func admitWaiting(of author: NodeID, now: Timestamp, into effects: inout [GossipEffect]) {
    admitJump(of: author, now: now, into: &effects)
    while let waiting = intake.waiting(of: author, at: feeds.head(of: author).sequence + 1) {
      if case .early = feeds.admission(of: waiting.entry, role: waiting.role, now: now) { return }
      _ = intake.takeWaiting(of: author, at: waiting.entry.sequence)
      let before = feeds.head(of: author)
      admit(waiting.entry, role: waiting.role, sources: waiting.sources, now: now, into: &effects)
      if feeds.head(of: author) == before { return }
    }
  }

  /// Continues a feed with the checkpoint with which it begins at the peers, once the first part has arrived and nobody
  /// has the entries before it.
  mutating func admitJump(of author: NodeID, now: Timestamp, into effects: inout [GossipEffect]) {
    guard let first = antiEntropy.jump(of: author), let waiting = intake.waiting(of: author, at: first),
      waiting.entry.time <= now + feeds.limits.skewMilliseconds, feeds.canJump(to: waiting.entry, role: waiting.role),
      makeRoom(for: waiting.entry, now: now, into: &effects)
    else { return }
    newKeys.release(author, bytes: feeds.feed(of: author)?.cost ?? 0)
    _ = feeds.jump(to: waiting.entry, role: waiting.role)
    intake.dropWaiting(of: author, below: first + 1)
    intake.lost(author)
    if author == own { ownFeed.recovered(through: first, now: now) }
    effects.append(.jump(waiting.entry))
  }

  /// Pushes an entry of this node's own, which is durable.
  ///
  /// - Parameter urgentFor: counterparties of the trades in it; they get it first.
  public mutating func publish(
    _ entry: SignedEntry, urgentFor counterparties: [NodeID], now: Timestamp, into effects: inout [GossipEffect]
  ) {
    ownFeed.publish(through: entry.sequence)
    spread(entry, urgentFor: counterparties, now: now, into: &effects)
  }

  /// Appends an entry of this node's own to its feed, before it is durable and before anybody else gets it.
  public mutating func appendOwn(_ entry: SignedEntry, role: EntryRole = .plain) {
    precondition(entry.author == own, "another author's entry published as own")
    feeds.append(entry, role: role)
  }

  /// Forgets the entries of a feed before `first`, where a complete checkpoint begins.
  public mutating func prune(_ author: NodeID, below first: UInt64) {
    let before = feeds.feed(of: author)?.cost ?? 0
    feeds.prune(author, below: first)
    newKeys.release(author, bytes: before - (feeds.feed(of: author)?.cost ?? 0))
  }

  /// Notes that other entries contradict what an author has said. Peers then get all that is held of its feed.
  public mutating func noteContradiction(by author: NodeID) { feeds.noteContradiction(by: author) }

  // MARK: Start

  /// Notes a proof that was kept from an earlier run, before the entries are restored.
  public mutating func restore(_ proof: FraudProof) {
    if feeds.freeze(proof.author, from: proof.sequence) { proofs.restore(proof) }
  }

  /// Appends a stored entry when it is the next of its feed, or the one with which a pruned feed begins.
  ///
  /// - Returns: how it fits the feeds; it was appended if that is `.next`.
  public mutating func restore(_ entry: SignedEntry, role: EntryRole = .plain) -> Admission {
    let admission = feeds.restore(entry, role: role)
    if admission == .next, entry.author == own { ownFeed.publish(through: entry.sequence) }
    return admission
  }
}
