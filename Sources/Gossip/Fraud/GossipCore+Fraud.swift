import Market
import NodeCrypto
import Wire

/// Finds forks, exchanges proofs of fraud with peers, and freezes the feeds of the authors.
extension GossipCore {
  /// Fetches entries of which a peer holds another version than this node: two entries at one position are a proof.
  mutating func suspect(
    _ peer: Peer, _ positions: [(author: NodeID, sequence: UInt64)], now: Timestamp, into effects: inout [GossipEffect]
  ) {
    var ranges: [AntiEntropy.Range] = []
    for (author, sequence) in positions where ranges.count < GossipParameters.Fetching.maximumRanges {
      if feeds.isFrozen(author, at: sequence) { continue }
      guard suspected[peer.connection, default: []].insert(author).inserted else { continue }
      ranges.append(AntiEntropy.Range(author: author, from: sequence, through: sequence))
    }
    guard !ranges.isEmpty else { return }
    let request = antiEntropy.request(peer.node, ranges: ranges, now: now)
    sendFetch(request, to: peer.connection, into: &effects)
  }

  // MARK: Telling

  /// Tells a new peer of which authors this node has proofs of fraud.
  mutating func announceProofs(to connection: UInt64, into effects: inout [GossipEffect]) {
    let known = fraudProofs
    for start in stride(from: 0, to: known.count, by: GossipParameters.Proofs.maximumAuthors) {
      announce(
        known[start..<min(start + GossipParameters.Proofs.maximumAuthors, known.count)], to: connection, into: &effects)
    }
  }

  private mutating func announce(
    _ proofs: ArraySlice<FraudProof>, to connection: UInt64, into effects: inout [GossipEffect]
  ) {
    for proof in proofs { proofExchanges[connection]?.announced.insert(proof.author) }
    var notice = WireFraudNotice()
    notice.authors = .init(proofs.flatMap(\.author.bytes))
    notice.sequences = proofs.map(\.sequence)
    send(.fraudNotice(notice), to: connection, priority: .answer, into: &effects)
  }

  /// Sends the proof to a peer that sent an entry of a frozen feed, and so does not have it.
  mutating func tellOfFreeze(_ author: NodeID, to peer: Peer, into effects: inout [GossipEffect]) {
    guard let proof = proofs[author], let exchange = proofExchanges[peer.connection],
      !exchange.told.contains(author), !exchange.announced.contains(author)
    else { return }
    tell(proof, to: peer.connection, into: &effects)
  }

  /// Sends a proof that fits one message; announces a longer one.
  private mutating func tell(_ proof: FraudProof, to connection: UInt64, into effects: inout [GossipEffect]) {
    let bytes = proof.encoded()
    if bytes.count <= GossipParameters.Proofs.chunkBytes {
      sendProof(bytes, of: proof.author, to: connection, into: &effects)
    } else {
      announce([proof], to: connection, into: &effects)
    }
  }

  private mutating func sendProof(
    _ bytes: [UInt8], of author: NodeID, to connection: UInt64, into effects: inout [GossipEffect]
  ) {
    proofExchanges[connection]?.told.insert(author)
    let count = (bytes.count + GossipParameters.Proofs.chunkBytes - 1) / GossipParameters.Proofs.chunkBytes
    for index in 0..<count {
      var part = WireFraudProofPart()
      part.index = UInt32(index)
      part.count = UInt32(count)
      part.chunk = .init(
        bytes[(index * GossipParameters.Proofs.chunkBytes)...].prefix(GossipParameters.Proofs.chunkBytes))
      send(.fraudProofPart(part), to: connection, priority: .answer, into: &effects)
    }
  }

  // MARK: Hearing

  mutating func receivedNotice(
    _ notice: WireFraudNotice, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    guard let authors = nodes(in: Array(notice.authors)), authors.count == notice.sequences.count,
      notice.sequences.allSatisfy({ $0 > 0 && $0 <= SignedEntry.maximumSequence })
    else {
      punish(peer.connection, "an invalid notice of frauds", now: now, into: &effects)
      return
    }
    for (author, sequence) in zip(authors, notice.sequences) where !feeds.isFrozen(author, at: sequence) {
      guard isWelcome(author, now: now) else { continue }
      proofExchanges[peer.connection]?.want(author, from: sequence)
    }
    askForProofs(peer.connection, into: &effects)
  }

  private mutating func askForProofs(_ connection: UInt64, into effects: inout [GossipEffect]) {
    let known = feeds
    let next = proofExchanges[connection]?.ask(unless: { known.isFrozen($0, at: $1) }) ?? []
    guard !next.isEmpty else { return }
    var request = WireFraudRequest()
    request.authors = .init(next.flatMap(\.bytes))
    send(.fraudRequest(request), to: connection, priority: .answer, into: &effects)
  }

  /// Each proof is sent once over a connection, however often it is asked for.
  mutating func receivedRequest(
    _ request: WireFraudRequest, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    guard let authors = nodes(in: Array(request.authors)) else {
      punish(peer.connection, "an invalid request for proofs", now: now, into: &effects)
      return
    }
    for author in authors.prefix(GossipParameters.Proofs.maximumAsked) {
      guard let proof = proofs[author], proofExchanges[peer.connection]?.told.contains(author) == false else {
        continue
      }
      sendProof(proof.encoded(), of: author, to: peer.connection, into: &effects)
    }
  }

  /// The node ids in `bytes`; nil when there are none, too many, or bytes are left over.
  private func nodes(in bytes: [UInt8]) -> [NodeID]? {
    guard !bytes.isEmpty, bytes.count % 32 == 0, bytes.count <= 32 * GossipParameters.Proofs.maximumAuthors else {
      return nil
    }
    return stride(from: 0, to: bytes.count, by: 32).compactMap { NodeID(bytes: bytes[$0..<$0 + 32]) }
  }

  mutating func receivedProof(
    _ part: WireFraudProofPart, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    let maximumCount =
      (FraudProof.maximumBytes + GossipParameters.Proofs.chunkBytes - 1) / GossipParameters.Proofs.chunkBytes
    guard part.index < part.count, part.count <= maximumCount, !part.chunk.isEmpty,
      part.chunk.count <= GossipParameters.Proofs.chunkBytes
    else {
      punish(peer.connection, "an invalid piece of a proof of fraud", now: now, into: &effects)
      return
    }
    guard let bytes = proofExchanges[peer.connection]?.take(part.index, of: part.count, part.chunk) else { return }
    let proof: FraudProof
    do throws(FraudProofError) {
      proof = try FraudProof(decoding: bytes, maximumEntryBytes: feeds.limits.entryBytes)
    } catch {
      guard case .kind(let kind, let author?) = error, kind > 0, format.isExtensible else {
        return punish(peer.connection, error.description, now: now, into: &effects)
      }
      proofExchanges[peer.connection]?.received(author)
      return askForProofs(peer.connection, into: &effects)
    }
    proofExchanges[peer.connection]?.received(proof.author)
    if !feeds.isFrozen(proof.author, at: proof.sequence), isWelcome(proof.author, now: now) {
      effects.append(.verifyProof(proof, from: peer.node))
    }
    askForProofs(peer.connection, into: &effects)
  }

  /// A proof that `peer` sent has been checked.
  public mutating func proofVerified(
    _ proof: FraudProof, from peer: NodeID, verdict: ProofVerdict, now: Timestamp,
    into effects: inout [GossipEffect]
  ) {
    switch verdict {
    case .valid: freeze(proof, except: peer, now: now, into: &effects)
    case .unknown: break
    case .invalid:
      guard let connection = connectionByNode[peer] else { return }
      punish(connection, "a proof of fraud that proves nothing", now: now, into: &effects)
    }
  }

  /// This node has made a proof from entries that it holds, and checked it.
  public mutating func proofFound(_ proof: FraudProof, now: Timestamp, into effects: inout [GossipEffect]) {
    freeze(proof, except: nil, now: now, into: &effects)
  }

  mutating func freeze(
    _ proof: FraudProof, except source: NodeID?, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    guard !mayBeArchived(proof.author) else {
      // A proof that finds no room is announced again with the next connection.
      _ = postpone(.proof(proof, source: source), for: proof.author, into: &effects)
      return
    }
    guard !feeds.isFrozen(proof.author, at: proof.sequence), makeRoom(for: proof, now: now, into: &effects) else {
      return
    }
    let before = feeds.feed(of: proof.author)?.frozenFrom
    _ = feeds.freeze(proof.author, from: proof.sequence)
    proofs[proof.author] = proof
    forgetProofExchanges(about: proof.author)
    intake.dropWaiting(of: proof.author, from: proof.sequence)
    intake.lost(proof.author)
    effects.append(.freeze(proof))
    for peer in connectedPeers where peer.node != source {
      tell(proof, to: peer.connection, into: &effects)
    }
    for connection in suspected.keys.sorted() { suspected[connection]?.remove(proof.author) }
    if proof.kind == .fork, proof.sequence > 1, proof.entries[0].previous != proof.entries[1].previous {
      searchEarlierFork(proof, before: before, now: now, into: &effects)
    }
  }

  /// Counts a proof against the allowance for new keys. A fraud for whose proof there is no room is dropped altogether,
  /// unless this node has traded with it.
  private mutating func makeRoom(for proof: FraudProof, now: Timestamp, into effects: inout [GossipEffect]) -> Bool {
    if charge(proof.author, bytes: proof.cost, now: now, into: &effects) { return true }
    guard let rank = newKeys[proof.author]?.rank else { return false }
    guard rank == .counterparty else {
      discard(proof.author, into: &effects)
      return false
    }
    newKeys.charge(proof.author, bytes: proof.cost)
    return true
  }

  mutating func forgetProofExchanges(about author: NodeID) {
    for index in proofExchanges.values.indices {
      proofExchanges.values[index].told.remove(author)
      proofExchanges.values[index].announced.remove(author)
    }
  }

  /// The two entries have different predecessors, so the feed forked earlier, and peers may hold the other branch. They
  /// are asked for the entries before, each time for twice as many as the last, so that the fork is found in few steps.
  private mutating func searchEarlierFork(
    _ proof: FraudProof, before: UInt64?, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    let last = proof.sequence - 1
    let span = min(before.map { 2 * ($0 - proof.sequence) } ?? 1, GossipParameters.Arrivals.windowPerFeed)
    let range = AntiEntropy.Range(author: proof.author, from: last - min(last, span) + 1, through: last)
    for peer in connectedPeers where antiEntropy.holds(peer.node, author: proof.author, sequence: last) {
      let request = antiEntropy.request(peer.node, ranges: [range], now: now)
      sendFetch(request, to: peer.connection, into: &effects)
    }
  }
}
