import Market
import NodeCrypto
import Wire

/// Moves feeds between the memory and the archive on disk. The caller decides when a feed has ended.
extension GossipCore {
  // MARK: Leaving the memory

  /// Notes that the store has archived feeds, before the first event.
  public mutating func restoreArchive() { archive.isEmpty = false }

  /// Takes a feed out of the comparisons, until its next entry.
  ///
  /// - Parameter end: when it left the live market. If this node was away then, it may lack the last entries.
  public mutating func markDormant(_ author: NodeID, since end: Timestamp) {
    let wasAway = catchUp.isBehind && end > feeds.latestTime
    if wasAway, author != own, feeds.feed(of: author)?.isDormant == false { archive.doubtEnd(of: author) }
    feeds.markDormant(author)
  }

  /// Whether entries of a feed are on their way from a peer or from the disk.
  public func isBusy(with author: NodeID) -> Bool { archive.isLoading(author) || antiEntropy.isFetching(author) }

  /// Forgets a feed that goes to the archive, and returns the bulletins about its author.
  public mutating func retire(_ author: NodeID) -> [Bulletin] {
    newKeys.remove(author)
    return remove(author)
  }

  /// Forgets all that is in memory of an author, and returns the bulletins about it.
  mutating func remove(_ author: NodeID) -> [Bulletin] {
    feeds.remove(author)
    archive.noteRemoved(author)
    antiEntropy.forget(author)
    intake.dropWaiting(of: author, from: 1)
    intake.lost(author)
    membership.direct.forgetWay(to: author)
    proofs.remove(author)
    return bulletins.removeAll(about: author)
  }

  // MARK: Asking the archive

  /// Whether the archive has, or may have, a feed that is not in memory.
  public func mayBeArchived(_ author: NodeID) -> Bool { !archive.isEmpty && holdings.mayBeArchived(author) }

  /// Whether the archive is known to have a feed up to `sequence`.
  func isArchived(_ author: NodeID, through sequence: UInt64) -> Bool {
    archive.head(of: author) >= sequence && mayBeArchived(author)
  }

  /// Has a feed read from the disk. Its entries come back through ``beginLoad(of:)``.
  public mutating func load(_ author: NodeID, into effects: inout [GossipEffect]) {
    archive.load(author, into: &effects)
  }

  /// Takes the answer to ``GossipEffect/lookUp(_:)``.
  public mutating func lookedUp(
    _ answers: [(author: NodeID, location: ArchiveLocation)], now: Timestamp, into effects: inout [GossipEffect]
  ) {
    archive.trim()
    for (author, location) in answers {
      archive.found(author, at: location)
      if isWelcome(author, now: now) {
        antiEntropy.recheck(author)
      } else {
        antiEntropy.forget(author)
      }
      resume(author, now: now, into: &effects)
    }
    plan(now: now, into: &effects)
  }

  // MARK: Coming back

  /// Empties a feed whose entries have been read from the disk, so that they can be restored. Its proof stays.
  ///
  /// - Returns: false if the feed has been dropped meanwhile.
  public mutating func beginLoad(of author: NodeID) -> Bool {
    guard archive.endLoad(author) else { return false }
    newKeys.release(author, bytes: feeds.feed(of: author)?.cost ?? 0)
    feeds.remove(author)
    if let proof = proofs[author] { _ = feeds.freeze(author, from: proof.sequence) }
    intake.lost(author)
    return true
  }

  /// Takes back the time of the void entries that a load has left out.
  public mutating func forgetTimeOfVoidEntries() { feeds.recomputeLatestTime() }

  /// Continues with what has waited for a feed, after its entries have been restored.
  ///
  /// - Parameter isEstablished: whether the store has the key as an established one.
  public mutating func finishLoad(
    of author: NodeID, isEstablished: Bool, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    if newKeys[author] != nil {
      newKeys.charge(author, bytes: feeds.feed(of: author)?.cost ?? 0)
    } else if !isEstablished {
      restore(newKey: author, since: now)
    }
    resume(author, now: now, into: &effects)
    admitWaiting(of: author, now: now, into: &effects)
    antiEntropy.recheck(author)
    plan(now: now, into: &effects)
  }

  private mutating func resume(_ author: NodeID, now: Timestamp, into effects: inout [GossipEffect]) {
    for work in archive.takeDeferred(for: author) {
      switch work {
      case .entry(let entry, let role): verified(entry, role: role, refusal: nil, now: now, into: &effects)
      case .proof(let proof, let source): freeze(proof, except: source, now: now, into: &effects)
      case .offer(let connection): offerFeed(of: author, to: connection, now: now, into: &effects)
      }
    }
  }

  // MARK: Feeds that comparisons leave out

  /// Sends a peer the last entry of a feed, if the peer is not known to hold it. It then fetches what it lacks.
  mutating func offerFeed(
    of author: NodeID, to connection: ConnectionID, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    guard let peer = peers[connection] else { return }
    guard mayBeArchived(author) else {
      let head = author == own ? ownFeed.publishedHead(in: feeds).sequence : feeds.head(of: author).sequence
      guard head > 0, !antiEntropy.holds(peer.node, author: author, sequence: head) else { return }
      let last = FeedRange(author: author, from: head, through: head)
      return effects.append(.serve(connection: connection, request: 0, ranges: [last]))
    }
    let needsLoad = archive.location(of: author) != nil
    guard !needsLoad || author == peer.node || archive.courtesyLoads.spend(1, now: now) else { return }
    _ = archive.postpone(.offer(connection: connection), for: author, into: &effects)
  }

  /// Offers a feed that is dormant or archived here.
  mutating func offerIfDormant(
    _ author: NodeID, to connection: ConnectionID, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    guard feeds.feed(of: author)?.isDormant ?? mayBeArchived(author) else { return }
    offerFeed(of: author, to: connection, now: now, into: &effects)
  }

  /// Asks for some of the feeds that have left the live market while this node was away.
  mutating func seekDoubtedEnds(now: Timestamp, into effects: inout [GossipEffect]) {
    guard isCaughtUp, !peers.isEmpty else { return }
    let authors = archive.takeDoubtedEnds(now: now)
    if !authors.isEmpty { feedSearch.search(for: authors, peers: peers, into: &effects) }
  }

  /// Tells the peers of whose feeds more has been found where they end.
  mutating func offerFoundFeeds(now: Timestamp, into effects: inout [GossipEffect]) {
    let timeout = parameters.ownFeedTimeoutMilliseconds
    let found = feedSearch.takeFound(
      peers: peers, feeds: feeds, antiEntropy: antiEntropy, timeoutMilliseconds: timeout, now: now)
    for peer in found { offerFeed(of: peer.node, to: peer.connection, now: now, into: &effects) }
  }
}
