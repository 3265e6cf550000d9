import Market
import NodeCrypto
import Wire

extension GossipCore {
  /// A message has come in over a connection. Bytes that no honest node sends end the connection.
  public mutating func received(
    _ message: PeerMessage, on connection: UInt64, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    guard let peer = peers[connection] else { return }
    peers[connection]?.lastHeard = now
    switch message.content {
    case .bad(let why):
      punish(connection, why, now: now, into: &effects)
      return
    case .unknown:
      if !format.isExtensible { punish(connection, "a message of no known kind", now: now, into: &effects) }
      return
    case .other(.hello(let hello)):
      receivedHello(hello, from: peer, now: now, into: &effects)
      return
    case .push, .answer, .other: break
    }
    guard peer.hasGreeted else {
      punish(connection, "a message before the hello", now: now, into: &effects)
      return
    }
    switch message.content {
    case .bad, .unknown: break
    case .push(let entries):
      receivedEntries(entries, from: peer, isPush: true, fetch: nil, now: now, into: &effects)
    case .answer(let answer, let entries): receivedAnswer(answer, entries, from: peer, now: now, into: &effects)
    case .other(let kind): received(kind, from: peer, now: now, into: &effects)
    }
  }

  /// A message without entries has come in from a peer that has greeted.
  private mutating func received(
    _ kind: WirePeerMessage.OneOf_Message, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    let connection = peer.connection
    switch kind {
    case .hello, .push, .fetchAnswer: break
    case .tree(let tree): receivedTree(tree, from: peer, now: now, into: &effects)
    case .compare(let message): receivedComparison(message, from: peer, now: now, into: &effects)
    case .fetch(let fetch): receivedFetch(fetch, from: peer, now: now, into: &effects)
    case .fraudProofPart(let part): receivedProof(part, from: peer, now: now, into: &effects)
    case .fraudNotice(let notice): receivedNotice(notice, from: peer, now: now, into: &effects)
    case .fraudRequest(let request): receivedRequest(request, from: peer, now: now, into: &effects)
    case .neighbour, .neighbourAnswer, .join, .forwardJoin, .shuffleRequest, .shuffleAnswer, .disconnect, .whois,
      .whoisAnswer:
      receivedMembership(kind, from: peer, now: now, into: &effects)
    case .bulletins(let message): receivedBulletins(message, from: peer, now: now, into: &effects)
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
        peers[connection]?.comparisons.confirmPage()
        sendPage(to: connection, into: &effects)
      } else if let sent = peer.pingSent, sent.id == pong.id {
        peers[connection]?.pingSent = nil
        if format.hasHeartbeats, pong.clockMs > 0, let clock = Timestamp(wire: pong.clockMs) {
          clocks.measure(clock, of: peer.node, askedAt: sent.at, now: now)
        }
        measured(peer, milliseconds: now - sent.at, now: now, into: &effects)
      }
    }
  }

  private mutating func receivedSummary(_ wire: WireSummary, from peer: Peer, now: Timestamp) {
    let summary = Summary(wire: wire)
    peers[peer.connection]?.summary = summary
    clocks.endWait()
    if let summary { clocks.hear(summary, from: peer.node, now: now) }
  }

  // MARK: History

  /// Notes what a peer holds; what is missing here may be asked for at once.
  mutating func claim(_ peer: Peer, author: NodeID, sequence: UInt64) {
    noteClaim(peer.node, author: author, sequence: sequence)
    if sequence > intake.horizon(of: author, feeds: feeds) { antiEntropy.noteBehind(author, peer: peer.node) }
  }

  mutating func noteClaim(_ peer: NodeID, author: NodeID, sequence: UInt64) {
    let isHeld = author == own || feeds.feed(of: author) != nil
    if !isHeld, archive.location(of: author) == nil, !archive.lookUp(author) { return }
    antiEntropy.claim(peer, author: author, sequence: sequence, isHeld: isHeld)
  }

  private mutating func receivedFetch(
    _ fetch: WireFetch, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    let asked: [FeedRange]
    do throws(RangeError) {
      asked = try ranges(in: fetch)
    } catch {
      punish(peer.connection, error.description, now: now, into: &effects)
      return
    }
    var ranges: [FeedRange] = []
    var bases: [WireFeedBase] = []
    let whole = Set(fetch.whole.compactMap { NodeID(bytes: $0) })
    for range in asked {
      guard let feed = feeds.feed(of: range.author) else { continue }
      let head = feed.head.sequence
      let held = range.author == own ? min(withholdsOwnFeed ? 0 : publishedOwnSequence, head) : head
      // The own feed's last checkpoint may not be on disk yet.
      let maySkip = fetch.maySkip && !whole.contains(range.author) && held >= feed.checkpoints.last ?? 0
      let from = maySkip ? feed.start(skippingFrom: range.from) : max(range.from, feed.base + 1)
      var through = min(range.through, held)
      if from > range.from {
        var base = WireFeedBase()
        base.author = .init(range.author.bytes)
        base.first = from
        bases.append(base)
        guard maySkip else { continue }
        through = min(held, from + GossipParameters.Arrivals.windowPerFeed - 1)
      }
      if from <= through { ranges.append(FeedRange(author: range.author, from: from, through: through)) }
    }
    for start in stride(from: 0, to: bases.count, by: GossipParameters.Fetching.basesPerMessage) {
      var answer = WireFetchAnswer()
      answer.id = fetch.id
      answer.bases = Array(bases[start...].prefix(GossipParameters.Fetching.basesPerMessage))
      send(.fetchAnswer(answer), to: peer.connection, priority: .answer, into: &effects)
    }
    effects.append(.serve(connection: peer.connection, request: fetch.id, ranges: ranges))
  }

  /// The ranges that a fetch asks for. Of those that name their authors by a prefix, the ones that match exactly one
  /// feed held here.
  private mutating func ranges(in fetch: WireFetch) throws(RangeError) -> [FeedRange] {
    guard fetch.ranges.count <= GossipParameters.Fetching.maximumNamedRanges else { throw .count(fetch.ranges.count) }
    var ranges: [FeedRange] = []
    for range in fetch.ranges {
      guard let author = NodeID(bytes: range.author) else { throw .author(byteCount: range.author.count) }
      guard range.from > 0, range.from <= range.through else { throw .bounds(from: range.from, through: range.through) }
      ranges.append(FeedRange(author: author, from: range.from, through: range.through))
    }
    guard !fetch.shortRanges.isEmpty || fetch.prefixBits != 0 else { return ranges }
    return ranges
      + (try ShortRanges.resolve(Array(fetch.shortRanges), prefixBits: fetch.prefixBits, among: feeds.authorsInOrder()))
  }

  private mutating func receivedAnswer(
    _ answer: WireFetchAnswer, _ entries: ReadEntries, from peer: Peer, now: Timestamp,
    into effects: inout [GossipEffect]
  ) {
    // The entries of an answer that came too late are taken all the same.
    let isAwaited = antiEntropy.awaits(answer.id, from: peer.node)
    guard answer.bases.count <= GossipParameters.Fetching.maximumRanges else {
      punish(
        peer.connection,
        "\(answer.bases.count) bases in an answer; allowed: \(GossipParameters.Fetching.maximumRanges)", now: now,
        into: &effects)
      return
    }
    for base in answer.bases {
      guard let author = NodeID(bytes: base.author), base.first > 1, base.first <= SignedEntry.maximumSequence else {
        punish(peer.connection, "an invalid base in an answer", now: now, into: &effects)
        return
      }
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
  mutating func closeFetches(
    _ fetches: [UInt64], now: Timestamp, into effects: inout [GossipEffect]
  ) {
    var hasClosed = false
    for fetch in fetches {
      guard let peer = endedFetches[fetch], !intake.isVerifying(fetch: fetch) else { continue }
      endedFetches[fetch] = nil
      let asked = withAntiEntropy { $0.finished(fetch, from: peer, horizon: $1.horizon) }
      // What was asked for in vain may be asked for again.
      if let connection = connectionByNode[peer] { suspected[connection]?.subtract(asked) }
      hasClosed = true
    }
    if hasClosed { plan(now: now, into: &effects) }
  }
}
