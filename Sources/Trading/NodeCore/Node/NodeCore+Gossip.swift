import Gossip
import Market

/// Carrying out the gossip's effects, above all applying entries.
extension NodeCore {
  /// Carries out the gossip's effects, and those that follow from them.
  mutating func drainGossip(now: Timestamp, into effects: inout [NodeEffect]) {
    while !gossipEffects.isEmpty {
      let batch = gossipEffects
      gossipEffects = []
      for effect in batch { perform(effect, now: now, into: &effects) }
    }
  }

  private mutating func perform(_ effect: GossipEffect, now: Timestamp, into effects: inout [NodeEffect]) {
    switch effect {
    case .send(let connection, let message, let priority):
      effects.append(.send(connection: connection, message: message, priority: priority))
    case .sendSummary(let connection, let kind, let id):
      let message = OutgoingMessage.summary(kind, id: id, summary: summary(), clock: now)
      effects.append(.send(connection: connection, message: message, priority: kind.priority))
    case .verify(let entry): effects.append(.verify(entry))
    case .verifyProof(let proof, let peer): effects.append(.verifyProof(proof, from: peer))
    case .deliver(let entry): deliver(entry, now: now, into: &effects)
    case .jump(let entry):
      effects.append(.prune(entry.author, below: entry.sequence))
      trader.jump(entry.author)
      deliver(entry, now: now, into: &effects)
    case .collect(let found): effects.append(.collect(found))
    case .freeze(let proof):
      effects.append(.persistProof(proof))
      // A proof about entries past the end of a closed feed has no effect.
      let head = gossip.feeds.head(of: proof.author).sequence
      if gossip.feeds.feed(of: proof.author)?.isClosed != true || head >= proof.sequence {
        var changes: [Change] = []
        trader.freeze(proof.author, into: &changes)
        // The records improve of those about whom the author complained.
        consider(changes)
      }
      if proof.author == own { freezeOwn(into: &effects) }
      retention.scheduleReview(of: proof.author, lastActive: proof.entries[0].time, now: now)
      if head >= proof.sequence {
        // Entries were applied that do not count any more, so the feed is read again without them.
        gossip.load(proof.author, into: &gossipEffects)
      } else if proof.author != own {
        // If the feed is held up to the fork, nothing will follow: that ends the proposals that wait for its answers.
        trader.afterEntry(of: proof.author, feeds: gossip.feeds)
      }
    case .serve(let connection, let request, let ranges):
      effects.append(.serve(connection: connection, request: request, ranges: ranges))
    case .lookUp(let authors): effects.append(.queryHistory(.lookUp(authors)))
    case .load(let author): effects.append(.queryHistory(.load(author)))
    case .discard(let author): discard(author, into: &effects)
    case .noteNewKey(let author, let since): effects.append(.changeHistory(.newKey(author, since: since)))
    case .heardReceipts(let bytes, let peer, let connection):
      receipts.heard(bytes, on: connection, from: peer, into: &effects)
    case .greeted(let node, let delivery):
      effects.append(.greeted(node, delivery))
      if trader.roster.isCalling { trader.note([node: .present], among: gossip.peers, now: now) }
      if isFeedEndKnown, restState != .resting { receipts.askForOwnReceipts(of: node, in: exchange, gossip: gossip) }
    case .heard(let message, let node): effects.append(.heard(message, from: node))
    case .verifyBulletin(let bytes, let connection): effects.append(.verifyBulletin(bytes, connection: connection))
    case .keepBulletin(let bulletin) where bulletin.slot == .heartbeat: heardHeartbeat(bulletin, into: &effects)
    case .dropBulletin(let bulletin) where bulletin.slot == .heartbeat: break
    case .keepBulletin(let bulletin):
      effects.append(.keepBulletin(bulletin))
      bulletinChanged(bulletin)
    case .dropBulletin(let bulletin):
      effects.append(.dropBulletin(bulletin))
      bulletinChanged(bulletin)
    case .dial(let address): if state != .copied { effects.append(.dial(address)) }
    case .disconnect(let connection, let cause):
      effects.append(.disconnect(connection: connection, cause: cause))
    }
  }

  /// Takes the result of checking an entry.
  mutating func verified(
    _ entry: SignedEntry, _ result: Result<[Operation], EntryFault>, now: Timestamp, into effects: inout [NodeEffect]
  ) {
    var fromGossip: [GossipEffect] = []
    switch result {
    case .failure(let fault):
      gossip.verified(entry, refusal: fault.description, now: now, into: &fromGossip)
      gossipEffects += fromGossip
    case .success(let operations):
      checkedOperations.keep(operations, of: entry.id)
      gossip.verified(
        entry, role: OperationCodec.role(of: operations, in: entry), refusal: nil, now: now, into: &fromGossip)
      for effect in fromGossip {
        perform(effect, now: now, into: &effects)
      }
    }
  }

  private func mustBeStoredAtOnce(_ change: Change) -> Bool {
    switch change {
    case .trade(let id): tradeTable[id].map { isOwn($0.terms.provider) || isOwn($0.terms.buyer) } ?? false
    case .handedOver, .checkpoint, .falseCheckpoint, .overfilled, .understated: true
    case .placed, .amended, .notPlaced, .cancelled, .freed, .narrowed, .record: false
    }
  }

  /// Applies the next entry of a feed, and works out what it means for this node.
  private mutating func deliver(_ entry: SignedEntry, now: Timestamp, into effects: inout [NodeEffect]) {
    guard let operations = checkedOperations.take(of: entry.id) ?? (try? codec.operations(of: entry)) else {
      preconditionFailure("a verified entry whose operations do not decode")
    }
    effects.append(.persist(entry, operations))
    var changes: [Change] = []
    apply(entry, operations: operations, into: &changes)
    // A closure, as for `contains(where:)`, would copy the whole core.
    var isUrgent = isOwn(entry.author)
    for change in changes where !isUrgent { isUrgent = mustBeStoredAtOnce(change) }
    if isUrgent { effects.append(.commit) }
    consider(changes)
    trader.afterEntry(of: entry.author, feeds: gossip.feeds)
    retention.scheduleReview(of: entry.author, lastActive: entry.time, now: now)
    gossip.admitBulletins(about: entry.author, now: now, into: &gossipEffects)
    if entry.author == own { receivedOwn(entry, into: &effects) }
  }

  /// Applies the operations of an entry, whoever wrote it.
  mutating func apply(_ entry: SignedEntry, operations: [Operation], into changes: inout [Change]) {
    let first = changes.count
    trader.apply(entry, operations: operations, into: &changes)
    frauds.watch(entry, operations, changes[first...], in: exchange, feeds: gossip.feeds)
    for case .falseCheckpoint in changes[first...] { gossip.noteContradiction(by: entry.author) }
    if entry.author == own { checkpoints.note(entry, role: OperationCodec.role(of: operations, in: entry)) }
  }

  /// Passes on the frauds that were found.
  mutating func proceedWithFrauds(now: Timestamp, into effects: inout [NodeEffect]) {
    let (cases, proofs) = frauds.takeFindings()
    for found in cases { effects.append(.collect(found)) }
    for proof in proofs { gossip.proofFound(proof, now: now, into: &gossipEffects) }
    if !proofs.isEmpty { drainGossip(now: now, into: &effects) }
  }

  /// Tells the parts what has changed in the market.
  mutating func consider(_ changes: [Change]) {
    trader.consider(changes, feeds: gossip.feeds)
    for case .checkpoint(let author) in changes { checkpoints.noteCheckpoint(of: author) }
    favourCounterparties()
  }

  /// Keeps the feeds of the other parties of own trades, because a trade may be stated only there.
  mutating func favourCounterparties() {
    for counterparty in trader.takeCounterparties() {
      retention.keep(counterparty: counterparty)
      gossip.favour(counterparty)
    }
  }
}
