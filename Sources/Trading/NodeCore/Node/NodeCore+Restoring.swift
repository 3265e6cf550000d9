import Gossip
import Market
import MarketData
import NodeCrypto
import Settlement

/// Restoring a node from what is on disk.
extension NodeCore {
  /// Restores an address from an earlier run. The most trusted ones come first and are dialled first.
  public mutating func restore(_ address: PeerAddress, now: Timestamp) { gossip.learn(address, now: now) }

  /// Restores a proof. All proofs come before the entries.
  public mutating func restore(_ proof: FraudProof) {
    gossip.restore(proof)
    var changes: [Change] = []
    trader.freeze(proof.author, into: &changes)
  }

  /// Restores the prices from `start` on. They come before the entries.
  public mutating func restore(_ prices: [SettledTrade], since start: Timestamp, missingSince: Timestamp?) {
    trader.restore(prices, since: start)
    receipts.restore(pricesMissingSince: missingSince)
  }

  /// Applies a stored entry, whose signature was checked when it arrived. Entries of one feed must come in order.
  ///
  /// - Parameter operations: its operations, if they have been read already.
  /// - Returns: nil if it counts or a proof voids it. Otherwise the fault: the store is damaged, and the feed has to be
  ///   fetched again from this entry on.
  public mutating func restore(_ entry: SignedEntry, operations: [Operation]? = nil) -> EntryFault? {
    var changes: [Change] = []
    return restore(entry, operations: operations, into: &changes)
  }

  mutating func restore(_ entry: SignedEntry, operations read: [Operation]?, into changes: inout [Change])
    -> EntryFault?
  {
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
      trader.jump(entry.author)
    }
    apply(entry, operations: operations, into: &changes)
    return nil
  }

  // What follows comes after the entries.

  /// Notes that the store has an archive.
  public mutating func restoreArchive() { gossip.restoreArchive() }

  /// Restores the periods whose trades may be missing.
  public mutating func restore(unknownPeriods: [Range<Timestamp>]) { receipts.restore(unknownPeriods: unknownPeriods) }

  /// Takes what the store has noted: our bids whose pieces may lie apart. Others' pieces belong together.
  public mutating func restore(apart bids: some Sequence<OrderID>) { trader.restore(apart: Set(bids)) }

  /// Notes that a key is not established yet. The keys come in the order in which they arrived.
  public mutating func restore(newKey author: NodeID, since: Timestamp) { gossip.restore(newKey: author, since: since) }

  /// Restores a trade whose receipt came from a peer, since no held entry states it.
  public mutating func restore(recovered trade: Trade) {
    trader.restore(trade, as: isOwn(trade.terms.maker) ? trade.terms.maker : trade.terms.taker)
  }

  /// Works out what is to be done, after everything stored has been restored, and goes on.
  public mutating func finishRestore(now: Timestamp, into effects: inout [NodeEffect]) {
    writeGuard.ask(now: now)
    let authors = gossip.feeds.sorted.map(\.author)
    checkpoints.notePrunable(authors)
    scheduleReviews(of: authors + [own], notBefore: now, now: now)
    trader.resume(feeds: gossip.feeds)
    favourCounterparties()
    if gossip.feeds.feed(of: own)?.frozenFrom != nil { freezeOwn(into: &effects) }
    proceed(now: now, into: &effects)
  }
}
