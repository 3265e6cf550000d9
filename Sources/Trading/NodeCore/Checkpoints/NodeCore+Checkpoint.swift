import Gossip
import Market
import NodeCrypto
import Settlement

/// Writing own checkpoints, and pruning the feeds of others that have written theirs.
extension NodeCore {
  /// Whether an own checkpoint has begun and is not complete: nothing else may be written then.
  var isWritingCheckpoint: Bool { gossip.feeds.feed(of: own)?.unfinishedCheckpoint != nil }

  /// Whether it is time for an own checkpoint.
  var isCheckpointDue: Bool {
    let isFrequent = gossip.features.contains(.history)
    let restatesAccepts = !duties.received.withoutReceipt.isEmpty
    return state == .running && checkpoints.clock.isDue(isFrequent: isFrequent, restatesAccepts: restatesAccepts)
  }

  /// When to write a checkpoint that closes the feed; nil if there is no need.
  ///
  /// A node that stops writes them at once, since it may never come back. A feed that is minutes old is short anyway.
  var closingTime: Timestamp? {
    guard let time = checkpoints.clock.closingTime, gossip.features.contains(.history), duties.isNothingToWrite,
      exchange.authors[own]?.state.purchase == nil
    else { return nil }
    guard state == .stopping else { return state == .running && !hasOpenBusiness && hasWholeBook ? time : nil }
    let age = gossip.feeds.head(of: own).time - (exchange.authors[own]?.state.counts.since ?? .maximum)
    return age >= CheckpointClock.pauseMilliseconds ? .zero : nil
  }

  /// Whether a stopping node still has to close its feed, and can.
  var isClosing: Bool { state == .stopping && closingTime != nil && nextWrite != nil }

  /// Writes the next part of an own checkpoint when one is under way or due; false when there is nothing to write.
  mutating func writeCheckpoint(now: Timestamp, into effects: inout [NodeEffect]) -> Bool {
    let head = gossip.feeds.head(of: own)
    // All parts have the time of the first, so that the same orders are live in all of them.
    let time = isWritingCheckpoint ? head.time : max(now, head.time)
    // An overdue purchase is ended by another entry first, so that the checkpoint agrees with the entries.
    if let end = purchaseEnd, end <= time { return false }
    if isWritingCheckpoint {
      // After a crash the missing parts are worked out again. Nothing has changed since the first part.
      if checkpoints.parts == nil, let state = exchange.authors[own]?.state, let begun = state.unfinished {
        checkpoints.parts = codec.parts(
          of: checkpointItems(of: state, at: time).subtracting(begun.items), first: begun.first, totals: nil)
      }
    } else {
      let dated = min(closingTime ?? .maximum, checkpoints.clock.owedAt ?? .maximum)
      guard isCheckpointDue || dated <= now else { return false }
      beginCheckpoint(at: time)
    }
    guard let part = checkpoints.parts?.first else { return false }
    checkpoints.parts?.removeFirst()
    if checkpoints.parts?.isEmpty == true { checkpoints.parts = nil }
    writeAlone(.checkpoint(part), at: time, into: &effects)
    return true
  }

  /// Works out the parts of a new checkpoint, if the rate allows twice as many entries.
  private mutating func beginCheckpoint(at time: Timestamp) {
    // This changes a copy, since the entry at `time` may never be written.
    var state = exchange.authors[own]?.state ?? AuthorState()
    state.expire(at: time)
    let rateLeft = gossip.feeds.rateLeft(of: own, at: time)
    let parts = codec.parts(
      of: checkpointItems(of: state, at: time), first: gossip.feeds.head(of: own).sequence + 1,
      totals: CheckpointTotals(rateLeft: rateLeft, counts: state.counts))
    let needed = 2 * parts.count + 8
    guard needed <= Int(OperationCodec.maximumCheckpointParts), rateLeft >= Int64(needed) * 1000,
      areReadable(parts, at: time)
    else {
      checkpoints.clock.postpone()
      return
    }
    checkpoints.parts = parts
  }

  /// Whether the parts can be read back as entries. A checkpoint that no node takes would end the own feed, and this
  /// node could not restore it either; then there is none.
  private func areReadable(_ parts: [CheckpointPart], at time: Timestamp) -> Bool {
    var head = gossip.feeds.head(of: own)
    for part in parts {
      let entry = SignedEntry(
        after: head, time: time, payload: codec.encode(.checkpoint(part)), identity: identity,
        network: genesis.networkID)
      guard (try? codec.operations(of: entry)) != nil else { return false }
      head = entry.head
    }
    return true
  }

  /// The items that restate the own feed at `time`.
  private func checkpointItems(of state: AuthorState, at time: Timestamp) -> CheckpointItems {
    var items = CheckpointItems()
    for (id, live) in state.orders.live.byPosition {
      guard let order = exchange.ownOrders[id]?.order else { continue }
      items.orders.append(
        CheckpointItems.LiveOrder(
          position: live.position, time: order.priority.time,
          priority: FeedPosition(sequence: order.priority.sequence, index: order.priority.index), body: order.body))
      items.takings += live.taken.takings(of: live.position, isBid: live.side == .bid)
    }
    items.proposals = state.proposals.keys.sorted().compactMap { state.proposals[$0]?.signed }
    items.complaints = state.complaints.sorted { $0.key < $1.key }.map {
      CheckpointItems.Complaint(node: $0.key, expiries: $0.value.expiries, lapses: $0.value.lapses)
    }
    for id in duties.received.withoutReceipt.sorted() {
      guard let trade = exchange.ledger[id], trade.terms.end > time, let held = trade.acceptance,
        held.statement.sequence <= gossip.feeds.head(of: own).sequence
      else { continue }
      items.accepts.append((trade.signedTerms, held))
    }
    restatePurchases(of: state, into: &items)
    return items
  }

  private func restatePurchases(of state: AuthorState, into items: inout CheckpointItems) {
    if let open = state.purchase { items.purchases.append(CheckpointItems.Purchase(legs: open.legs, confirmed: nil)) }
    items.purchases += state.confirmed.keys.sorted().compactMap { confirmed($0) }
    items.holds = state.holds.keys.sorted().compactMap { id in state.holds[id].map { ($0.signed, $0.decision) } }
  }

  /// A confirmed own purchase, as the own feed has it.
  private func confirmed(_ purchase: PurchaseID) -> CheckpointItems.Purchase? {
    let trades = exchange.ledger.legs(of: purchase).compactMap { exchange.ledger[$0] }
    guard let confirmation = trades.first?.confirmation else { return nil }
    let (legs, acceptances) = (trades.map(\.signedTerms), trades.compactMap(\.acceptance))
    guard legs.count == confirmation.statement.legs.count, acceptances.count == legs.count,
      zip(legs, acceptances).allSatisfy({ OperationCodec.isConfirmed($0, by: confirmation.statement, $1) })
    else { return nil }
    return CheckpointItems.Purchase(legs: legs, confirmed: (confirmation, acceptances))
  }

  /// Forgets what others' feeds have before their last but one complete checkpoint. A node that has missed a little
  /// still finds entries here, and one that joins never needs more than those of two checkpoints.
  mutating func pruneFeeds(into effects: inout [NodeEffect]) {
    guard !checkpoints.prunable.isEmpty else { return }
    for author in checkpoints.prunable where !isOwn(author) && !keepsHistory {
      guard let feed = gossip.feeds.feed(of: author), feed.checkpoints.count == 2, let first = feed.checkpoints.first,
        first > feed.base + 1, !isDoubted(author)
      else { continue }
      gossip.prune(author, below: first)
      effects.append(.prune(author, below: first))
    }
    checkpoints.prunable = []
  }
}
