import Gossip
import Market
import NodeCrypto
import Settlement

/// Finding frauds by comparing feeds: an author takes more of its order than there is, or signs a statement for others
/// that its own feed does not contain.
extension NodeCore {
  /// Looks for frauds in an entry that has just been applied.
  mutating func watch(_ entry: SignedEntry, _ operations: [Operation], _ changes: ArraySlice<Change>) {
    for awaited in frauds.take(entry.author, at: entry.sequence)
    where !OperationCodec.has(awaited.statement.bytes, operations) {
      guard let proof = FraudProof(awaited.kind, entries: [entry], statement: awaited.statement) else { continue }
      frauds.proofs.append(proof)
    }
    for operation in operations { watch(operation) }
    for case .overfilled(let order) in changes where entry.author != own {
      guard let placed = exchange.authors[entry.author]?.state.orders.live[order]?.position.sequence,
        let feed = gossip.feeds.feed(of: entry.author)
      else { continue }
      let first = max(placed, feed.base + 1)
      frauds.cases.append(.overfill(author: entry.author, from: first, through: entry.sequence))
    }
    for case .falseCheckpoint in changes { gossip.noteContradiction(by: entry.author) }
    for case .understated(let first, let accepts) in changes where entry.author != own {
      frauds.cases.append(
        .falseCheckpoint(author: entry.author, from: first, through: entry.sequence, accepts: accepts))
    }
  }

  private mutating func watch(_ operation: Operation) {
    switch operation {
    case .receipt(let decision): watch(decision)
    case .confirm(_, let acceptances): for decision in acceptances { watch(decision) }
    case .settle(_, let confirmation): watch(confirmation)
    default: break
    }
  }

  private mutating func watch(_ decision: Signed<Acceptance>) {
    let (acceptance, maker, statement) = (decision.statement, decision.signer, decision.raw)
    switch knowledge(of: maker, at: acceptance.sequence) {
    case .never: break
    case .later:
      frauds.await(
        .init(kind: .phantomAccept, statement: statement), of: maker, at: acceptance.sequence,
        isStranger: gossip.feeds.feed(of: maker) == nil)
    case .held(let previous):
      if exchange.ledger[acceptance.trade]?.acceptedAt == acceptance.sequence,
        previous.map({ $0 == acceptance.previous }) ?? true
      {
        return
      }
      frauds.cases.append(.phantom(.phantomAccept, author: maker, sequence: acceptance.sequence, statement))
    }
  }

  private mutating func watch(_ signed: Signed<Confirmation>) {
    let (confirmation, taker, statement) = (signed.statement, signed.signer, signed.raw)
    switch knowledge(of: taker, at: confirmation.sequence) {
    case .never: break
    case .later:
      frauds.await(
        .init(kind: .phantomConfirm, statement: statement), of: taker, at: confirmation.sequence,
        isStranger: gossip.feeds.feed(of: taker) == nil)
    case .held:
      let held = exchange.authors[taker]?.state.confirmed[confirmation.purchase]?.confirmation
      guard held != Blake2b.hash(statement.bytes) else { return }
      frauds.cases.append(.phantom(.phantomConfirm, author: taker, sequence: confirmation.sequence, statement))
    }
  }

  /// What this node can know of an entry of another author.
  private enum Knowledge {
    /// Nothing, now or later: the entry is pruned or void, or the author is this node.
    case never
    /// The entry has not come yet.
    case later
    /// The entry is held. It follows this one, if that is held too.
    case held(after: EntryID?)
  }

  private func knowledge(of author: NodeID, at sequence: UInt64) -> Knowledge {
    guard author != own else { return .never }
    guard let feed = gossip.feeds.feed(of: author) else { return .later }
    if feed.isFrozen(at: sequence) { return .never }
    guard feed.head.sequence >= sequence else { return .later }
    return sequence > feed.base ? .held(after: feed.id(at: sequence - 1)) : .never
  }

  /// Passes on the frauds that were found.
  mutating func proceedWithFrauds(now: Timestamp, into effects: inout [NodeEffect]) {
    let (cases, proofs) = (frauds.cases, frauds.proofs)
    (frauds.cases, frauds.proofs) = ([], [])
    for found in cases { effects.append(.collect(found)) }
    for proof in proofs { gossip.proofFound(proof, now: now, into: &gossipEffects) }
    if !proofs.isEmpty { drainGossip(now: now, into: &effects) }
  }
}
