import Gossip
import Market
import Settlement

/// Restoring a node from what is on disk.
extension NodeCore {
  /// Restores an address from an earlier run. The most trusted ones come first and are dialled first.
  public mutating func restore(_ address: PeerAddress, now: Timestamp) { gossip.learn(address, now: now) }

  /// Restores a proof. All proofs come before the entries.
  public mutating func restore(_ proof: FraudProof) {
    gossip.restore(proof)
    var changes: [Change] = []
    exchange.freeze(proof.author, into: &changes)
  }

  /// Forgets all entries and what they add up to, so that they can be restored. Peers, proofs, bulletins and the entry
  /// under way stay.
  public mutating func beginRestore() {
    gossip.resetFeeds()
    var log = exchange.log
    log?.lose()
    exchange = Exchange(genesis: genesis, own: own, seed: exchange.seed, ledger: TradeLedger(after: ledger.tape))
    exchange.log = log
    var changes: [Change] = []
    for proof in gossip.fraudProofs { exchange.freeze(proof.author, into: &changes) }
    for node in gossip.board.sortedSubjects { countBrokenLeases(of: node, into: &changes) }
    frauds = FraudWatch()
    checkpoints = CheckpointWork()
    machine.unbooked = [:]
    duties = Duties()
  }

  /// Applies a stored entry, whose signature was checked when it arrived. Entries of one feed must come in order.
  ///
  /// - Parameter read: its operations, if they have been read already.
  /// - Returns: nil if it counts or a proof voids it. Otherwise the fault: the store is damaged, and the feed has to be
  ///   fetched again from this entry on.
  public mutating func restore(_ entry: SignedEntry, operations read: [Operation]? = nil) -> EntryFault? {
    let operations: [Operation]
    do { operations = try read ?? codec.operations(of: entry) } catch { return EntryFault("\(error)") }
    switch gossip.restore(entry, role: OperationCodec.role(of: operations, in: entry)) {
    case .next: break
    case .frozen, .known: return nil
    case .gap(let from): return EntryFault("entries from \(from) on are missing before \(entry.sequence)")
    case .divergent, .fork: return EntryFault("entry \(entry.sequence) does not follow the previous entry")
    case .early: return EntryFault("entry \(entry.sequence) is dated in the future")
    case .invalid(let refusal): return EntryFault(refusal.description)
    }
    if entry.sequence > 1, gossip.feeds.feed(of: entry.author)?.base == entry.sequence - 1 {
      exchange.jump(entry.author)
    }
    var changes: [Change] = []
    apply(entry, operations: operations, into: &changes)
    return nil
  }

  /// Works out what is to be done, after everything stored has been restored, and goes on.
  public mutating func finishRestore(now: Timestamp, into effects: inout [NodeEffect]) {
    restoreInFlight()
    duties = Duties()
    writeGuard.ask(now: now)
    duties.ownRecord = exchange.record(of: own)
    checkpoints.prunable = gossip.feeds.sorted.map(\.author)
    let held = exchange.book.orders(ownedBy: own).map(\.order)
    for order in held { duties.matching.note(order) }
    for trade in exchange.ledger.sorted { review(trade.id) }
    for order in held {
      duties.matching.match(order.id)
      reviewImmediate(order.id)
    }
    if gossip.feeds.feed(of: own)?.frozenFrom != nil { freezeOwn(into: &effects) }
    // If the store has lost published entries, peers still have them. Until they are back, a new entry would be a fork.
    if gossip.lacksPublishedEntries {
      if state == .running { state = .recovering }
      writeGuard.lost()
    }
    proceed(now: now, into: &effects)
  }

  /// Applies the entry under way if the store did not have it yet: what is decided stays decided.
  private mutating func restoreInFlight() {
    guard let written = outbox.inFlight?.entry, let operations = try? codec.operations(of: written) else { return }
    let role = OperationCodec.role(of: operations, in: written)
    guard gossip.feeds.admission(of: written, role: role, now: written.time) == .next else { return }
    gossip.appendOwn(written, role: role)
    var changes: [Change] = []
    apply(written, operations: operations, into: &changes)
  }
}
