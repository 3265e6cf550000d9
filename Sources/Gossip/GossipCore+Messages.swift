import Market
import NodeCrypto
import Wire

extension GossipCore {
  /// A message has come in over a connection. Bytes that no honest node sends end the connection.
  public mutating func received(
    _ message: PeerMessage, on connection: ConnectionID, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    guard let peer = peers[connection] else { return }
    peers.noteMessage(on: connection, now: now)
    guard !isResting || message.isPartOfCall else { return }
    do throws(Misbehaviour) {
      switch message.content {
      case .bad(let why): throw Misbehaviour(why)
      // A later version may add kinds.
      case .unknown: break
      case .other(.hello(let hello)): try receivedHello(hello, from: peer, now: now, into: &effects)
      case _ where !peer.hasGreeted: throw Misbehaviour("a message before the hello")
      case .push(let entries):
        receivedEntries(entries, from: peer, isPush: true, fetch: nil, now: now, into: &effects)
      case .answer(let answer, let entries): try receivedAnswer(answer, entries, from: peer, now: now, into: &effects)
      case .other(let kind): try received(kind, from: peer, now: now, into: &effects)
      }
    } catch {
      punish(connection, error.description, now: now, into: &effects)
    }
  }

  /// A message without entries has come in from a peer that has greeted.
  private mutating func received(
    _ kind: WirePeerMessage.OneOf_Message, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) throws(Misbehaviour) {
    let connection = peer.connection
    switch kind {
    case .hello, .push, .fetchAnswer: break
    case .tree(let tree): try broadcast.received(tree, on: connection, now: now, into: &effects)
    case .compare(let message): try receivedComparison(message, from: peer, now: now, into: &effects)
    case .fetch(let fetch):
      let server = FetchServer(own: own, lastOwnSequence: ownFeed.lastServed)
      try server.answer(fetch, on: connection, feeds: &feeds, into: &effects)
    case .fraudProofPart(let part): try receivedProof(part, from: peer, now: now, into: &effects)
    case .fraudNotice(let notice): try receivedNotice(notice, from: peer, now: now, into: &effects)
    case .fraudRequest(let request): try proofs.answer(request, on: connection, into: &effects)
    case .neighbour, .neighbourAnswer, .join, .forwardJoin, .shuffleRequest, .shuffleAnswer, .disconnect, .whois,
      .whoisAnswer:
      try receivedMembership(kind, from: peer, now: now, into: &effects)
    case .bulletins(let message): try receivedBulletins(message, from: peer, now: now, into: &effects)
    case .lease(let bytes): effects.append(.heard(.lease([UInt8](bytes)), from: peer.node))
    case .account(let bytes): effects.append(.heard(.account([UInt8](bytes)), from: peer.node))
    case .streamRequest(let ticket): effects.append(.heard(.streamRequest([UInt8](ticket)), from: peer.node))
    case .relay(let bytes): receivedRelay([UInt8](bytes), from: peer, now: now, into: &effects)
    case .receipts(let bytes): effects.append(.heardReceipts([UInt8](bytes), from: peer.node, connection: connection))
    case .ping(let ping):
      receivedSummary(ping.summary, from: peer, now: now)
      effects.append(.sendSummary(connection: connection, kind: .pong, id: ping.id))
    case .pong(let pong):
      receivedSummary(pong.summary, from: peer, now: now)
      if pong.id == GossipParameters.Comparing.pagePingID {
        comparisons.confirmPage(on: connection, into: &effects)
      } else if let sentAt = peers.notePong(id: pong.id, on: connection, now: now) {
        if pong.clockMs > 0, let clock = Timestamp(wire: pong.clockMs) {
          clocks.measure(clock, of: peer.node, askedAt: sentAt, now: now)
        }
        update(now: now, into: &effects) { membership, actions in
          membership.measured(peer.node, milliseconds: now - sentAt, now: now, into: &actions)
        }
      }
    }
  }

  private mutating func receivedSummary(_ wire: WireSummary, from peer: Peer, now: Timestamp) {
    let summary = Summary(wire: wire)
    peers.note(summary: summary, on: peer.connection)
    clocks.endWait()
    if let summary { clocks.hear(summary, from: peer.node, now: now) }
  }

  // MARK: History

  /// Notes what a peer holds; what is missing here may be asked for at once.
  mutating func takeHead(of peer: Peer, author: NodeID, sequence: UInt64) {
    noteAdvertisedHead(peer.node, author: author, sequence: sequence)
    if sequence > intake.horizon(of: author, feeds: feeds) { antiEntropy.noteBehind(author, peer: peer.node) }
  }

  mutating func noteAdvertisedHead(_ peer: NodeID, author: NodeID, sequence: UInt64) {
    let isHeld = author == own || feeds.feed(of: author) != nil
    if !isHeld, archive.location(of: author) == nil, !archive.lookUp(author) { return }
    antiEntropy.noteHead(of: peer, author: author, sequence: sequence, isHeld: isHeld)
  }

  private mutating func receivedAnswer(
    _ answer: WireFetchAnswer, _ entries: ReadEntries, from peer: Peer, now: Timestamp,
    into effects: inout [GossipEffect]
  ) throws(Misbehaviour) {
    // The entries of an answer that came too late are taken all the same.
    let isAwaited = antiEntropy.awaits(answer.id, from: peer.node)
    for base in try answer.boundedBases() {
      let author = try base.checkedAuthor()
      if isAwaited, antiEntropy.noteSkip(to: base.first, of: author, in: answer.id) {
        // The checkpoint may have been pushed already.
        admitWaiting(of: author, now: now, into: &effects)
      } else {
        antiEntropy.note(base: base.first, of: author, peer: peer.node)
      }
    }
    receivedEntries(
      entries, from: peer, isPush: false, fetch: isAwaited ? answer.id : nil, now: now, into: &effects)
    withAntiEntropy { $0.progress(answer.id, now: now, horizon: $1.horizon) }
    guard isAwaited, answer.done, peers[peer.connection] != nil else { return }
    endedFetches[answer.id] = peer.node
    closeFetches([answer.id], now: now, into: &effects)
  }

  /// Closes those of the ended answers whose entries have all been verified.
  mutating func closeFetches(_ fetches: [UInt64], now: Timestamp, into effects: inout [GossipEffect]) {
    var hasClosed = false
    for fetch in fetches {
      guard let peer = endedFetches[fetch], !intake.isVerifying(fetch: fetch) else { continue }
      endedFetches[fetch] = nil
      let asked = withAntiEntropy { $0.finished(fetch, from: peer, horizon: $1.horizon) }
      // What was asked for in vain may be asked for again.
      if let connection = peers.connection(to: peer) { forks.forget(asked, on: connection) }
      hasClosed = true
    }
    if hasClosed { plan(now: now, into: &effects) }
  }
}
