import Market
import NodeCrypto
import Wire

/// Finds forks, exchanges proofs of fraud with peers, and freezes the feeds of the authors.
extension GossipCore {
  /// Fetches entries of which a peer holds another version than this node: two entries at one position are a proof.
  mutating func suspect(
    _ peer: Peer, _ positions: [(author: NodeID, sequence: UInt64)], now: Timestamp, into effects: inout [GossipEffect]
  ) {
    let ranges = forks.ranges(toCheck: positions, on: peer.connection, feeds: feeds)
    guard !ranges.isEmpty else { return }
    let request = antiEntropy.request(peer.node, ranges: ranges, now: now)
    sendFetch(request, to: peer.connection, into: &effects)
  }

  mutating func receivedNotice(
    _ notice: WireFraudNotice, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) throws(Misbehaviour) {
    for (author, sequence) in try FraudProofs.positions(in: notice) where !feeds.isFrozen(author, at: sequence) {
      if isWelcome(author, now: now) { proofs.want(author, from: sequence, on: peer.connection) }
    }
    proofs.ask(on: peer.connection, feeds: feeds, into: &effects)
  }

  mutating func receivedProof(
    _ part: WireFraudProofPart, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) throws(Misbehaviour) {
    guard let proof = try proofs.assemble(part, on: peer.connection, feeds: feeds, into: &effects)
    else { return }
    if !feeds.isFrozen(proof.author, at: proof.sequence), isWelcome(proof.author, now: now) {
      effects.append(.verifyProof(proof, from: peer.node))
    }
    proofs.ask(on: peer.connection, feeds: feeds, into: &effects)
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
      guard let connection = peers.connection(to: peer) else { return }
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
      _ = archive.postpone(.proof(proof, source: source), for: proof.author, into: &effects)
      return
    }
    guard !feeds.isFrozen(proof.author, at: proof.sequence), makeRoom(for: proof, now: now, into: &effects) else {
      return
    }
    let before = feeds.feed(of: proof.author)?.frozenFrom
    _ = feeds.freeze(proof.author, from: proof.sequence)
    proofs.add(proof)
    intake.dropWaiting(of: proof.author, from: proof.sequence)
    intake.lost(proof.author)
    effects.append(.freeze(proof))
    for peer in connectedPeers where peer.node != source {
      proofs.tell(proof, to: peer.connection, into: &effects)
    }
    forks.forget(proof.author)
    guard let range = ForkSearch.earlierRange(proof, before: before) else { return }
    for peer in connectedPeers where antiEntropy.holds(peer.node, author: proof.author, sequence: range.through) {
      let request = antiEntropy.request(peer.node, ranges: [range], now: now)
      sendFetch(request, to: peer.connection, into: &effects)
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
}
