import Gossip
import Market
import NodeCrypto
import OrderBook
import Settlement

/// A complete checkpoint replaces what its author's earlier entries added up to.
///
/// Because it replaces them, nodes that hold those entries and nodes that do not agree from then on, even if it is
/// false. An honest checkpoint changes nothing on a node that holds the entries.
extension Exchange {
  /// Takes one part of a checkpoint, which counts when the last part is there. The feed makes sure that parts come in
  /// order.
  mutating func restate(_ part: CheckpointPart, at position: OperationPosition, into changes: inout [Change]) {
    if let totals = part.totals {
      let begun = AuthorState.Unfinished(first: part.first, totals: totals, items: part.items)
      authors.change(position.author) { $0.unfinished = begun }
    } else {
      authors.change(position.author) { $0.unfinished?.items.append(part.items) }
    }
    guard part.isLast, let whole = authors[position.author]?.state.unfinished else { return }
    if authors[position.author]?.state.isJump == false, !whole.items.hasUnknownContent {
      check(whole, of: position.author, into: &changes)
    }
    replace(position.author, by: whole, at: position.sequence, into: &changes)
    changes.append(.checkpoint(position.author))
  }

  /// Compares a checkpoint with the entries before it, as far as this version understands them.
  private func check(_ whole: AuthorState.Unfinished, of author: NodeID, into changes: inout [Change]) {
    let isFalse = authors[author]?.state.isOpaque == false && !isTrue(whole, of: author)
    if isFalse { changes.append(.falseCheckpoint) }
    // No version puts back what an accept took of a plain order, so an unknown operation does not hide that fraud.
    guard isFalse || !understandsAll(of: author), let accepts = acceptsAgainst(whole, of: author) else { return }
    changes.append(.understated(first: whole.first, accepts: accepts))
  }

  /// Notes that the entries before the feed's next checkpoint are missing.
  mutating func jump(_ author: NodeID) { authors.change(author) { $0.isJump = true } }

  /// Whether a checkpoint agrees with the entries before it. An author may leave out accepts whose receipts it has
  /// seen, but not add accepts that it never gave.
  private func isTrue(_ whole: AuthorState.Unfinished, of author: NodeID) -> Bool {
    guard let state = authors[author]?.state else { return false }
    let (items, stated) = (whole.items, restated(whole, by: author))
    guard whole.totals.counts == state.counts,
      stated.complaints == state.complaints, items.complaints.count == state.complaints.count,
      stated.proposals.count == state.proposals.count, items.proposals.count == state.proposals.count,
      stated.proposals.keys.allSatisfy({ state.proposals[$0] != nil }),
      stated.purchase?.id == state.purchase?.id, stated.confirmed == state.confirmed,
      items.purchases.count == state.confirmed.count + (state.purchase == nil ? 0 : 1),
      stated.holds.count == state.holds.count,
      items.holds.count == state.holds.count, stated.holds.keys.allSatisfy({ state.holds[$0] != nil }),
      items.orders.count == state.orders.live.count, stated.orders.live.count == state.orders.live.count,
      !(items.accepts + items.holds).contains(where: { contradicts($0.decision) })
    else { return false }
    return items.orders.allSatisfy { item in
      let order = order(item, of: author)
      guard let live = state.orders.live[order.id], let new = stated.orders.live[order.id],
        live.expiry == new.expiry, live.side == new.side, live.timeInForce == new.timeInForce
      else { return false }
      if live.hasUnknownTerms || new.hasUnknownTerms { return true }
      guard live.taken == new.taken else { return false }
      return book.order(order.id).map { $0 == order } ?? true
    }
  }

  /// Whether the maker's feed has another answer than the accept that its checkpoint restates.
  private func contradicts(_ decision: Signed<Acceptance>) -> Bool {
    guard let trade = tradeTable[decision.statement.trade] else { return false }
    return trade.acceptance.map { $0.bytes != decision.bytes } ?? (trade.rejection != nil)
  }

  /// The sequences, ascending, of accepts that together take more of an order than a checkpoint says is taken of it;
  /// nil when there are none. They are of single trades and of one order, overlap in time, and are as many as fit into
  /// a proof, the earliest first.
  private func acceptsAgainst(_ whole: AuthorState.Unfinished, of author: NodeID) -> [UInt64]? {
    let stated = restated(whole, by: author).orders.live
    for id in stated.ids.sorted() {
      guard let live = stated[id], !live.hasUnknownTerms else { continue }
      let isBid = live.side == .bid
      let accepts = tradeTable.trades(of: id).compactMap { id -> (sequence: UInt64, terms: Terms, slots: SlotRange)? in
        guard let trade = tradeTable[id], trade.terms.maker == author, trade.terms.leg == nil,
          live.isSide(of: trade.terms),
          trade.isAccepted, let sequence = trade.acceptedAt, sequence < whole.first,
          let slots = genesis.slots(of: trade.terms)
        else { return nil }
        return (sequence, trade.terms, slots)
      }
      var excess = live.taken.negated(isBid: isBid)
      for accept in accepts { excess.add(Int64(accept.terms.gpus), in: isBid ? nil : accept.slots) }
      let most = accepts.max { excess.maximum(in: isBid ? nil : $0.slots) < excess.maximum(in: isBid ? nil : $1.slots) }
      guard let most, excess.maximum(in: isBid ? nil : most.slots) > 0 else { continue }
      let sharing = accepts.filter { isBid || $0.slots.start < most.slots.end && most.slots.start < $0.slots.end }
      return Array(Set(sharing.map(\.sequence)).sorted().prefix(FraudProof.maximumAccepts))
    }
    return nil
  }

  /// The order of `author` that an item restates.
  func order(_ item: CheckpointItems.LiveOrder, of author: NodeID) -> Order {
    let position = OperationPosition(
      author: author, time: item.time, sequence: item.position.sequence, index: item.position.index)
    let priority = OrderPriority(
      time: item.time, owner: author, sequence: item.priority.sequence, index: item.priority.index)
    return Order(id: position.orderID(network: genesis.networkID), priority: priority, body: item.body)
  }

  /// The state of an author after its checkpoint, whatever it was before. Of an item that is there twice the first
  /// counts.
  private func restated(_ whole: AuthorState.Unfinished, by author: NodeID) -> AuthorState {
    var state = AuthorState()
    state.counts = whole.totals.counts
    state.isOpaque = whole.items.hasUnknownContent
    let taken = Dictionary(grouping: whole.items.takings, by: \.position)
    for item in whole.items.orders {
      let id = order(item, of: author).id
      guard !state.orders.live.contains(id), state.room(for: item.body, limits: genesis.limits) == .enough else {
        continue
      }
      var sum = Taken()
      // Only an offer's takings have slots.
      for taking in taken[item.position] ?? [] where (taking.slots != nil) == (item.body.side == .offer) {
        sum.add(Int64(taking.gpus), in: taking.slots)
      }
      state.orders.add(id, item.body, at: item.position, taken: sum)
    }
    for signed in whole.items.proposals {
      let terms = signed.statement
      let isTaken = state.orders.live[terms.takerOrder].map { ($0.side == .offer) == (terms.takerSide == .offer) }
      let id: TradeID = Blake2b.hash(signed.bytes)
      if state.isNew(id) { state.open(id, AuthorState.Proposal(signed: signed, isTaken: isTaken ?? false)) }
    }
    if let legs = whole.items.purchases.first(where: { $0.confirmed == nil })?.legs {
      let isTaken = state.orders.live[legs[0].statement.bid].map { $0.side == .bid }
      state.purchase = AuthorState.Purchase(legs: legs, isTaken: isTaken ?? false)
    }
    for case (let legs, let confirmed?) in whole.items.purchases.map({ ($0.legs, $0.confirmed) }) {
      state.confirm(confirmed.confirmation, of: legs, keptMilliseconds: genesis.limits.skewMilliseconds)
    }
    for (signed, decision) in whole.items.holds {
      let isTaken = state.orders.live[signed.statement.makerOrder]?.isSide(of: signed.statement)
      let id = decision.statement.trade
      guard state.holds[id] == nil else { continue }
      state.hold(id, AuthorState.Hold(signed: signed, decision: decision, isTaken: isTaken ?? false))
    }
    for stated in whole.items.complaints where state.complaints[stated.node] == nil {
      _ = state.complain(
        of: stated.node, AuthorState.Complaint(expiries: stated.expiries, lapses: stated.lapses))
    }
    return state
  }

  private mutating func replace(
    _ author: NodeID, by whole: AuthorState.Unfinished, at sequence: UInt64, into changes: inout [Change]
  ) {
    let old = authors[author]?.state ?? AuthorState()
    let new = restated(whole, by: author)
    authors.change(author) { $0 = new }
    for id in old.orders.live.ids.sorted() where !new.orders.live.contains(id) {
      leave(id)
      changes.append(.cancelled(id))
    }
    for item in whole.items.orders {
      let order = order(item, of: author)
      guard let live = new.orders.live[order.id] else { continue }
      let isKnown = old.orders.live[order.id]?.taken == live.taken
      if isKnown, book.order(order.id) == order, understands(order.id, of: author) { continue }
      leave(order.id)
      changes.append(insert(order) ? .placed(order) : .notPlaced(order.id))
    }
    count(author, into: &changes)
    for node in Set(old.complaints.keys).union(new.complaints.keys).sorted() {
      count(new.complaints[node], insteadOf: old.complaints[node], of: node, by: author, into: &changes)
    }
    for signed in whole.items.proposals where !signed.statement.isCutout {
      note(tradeTable.propose(signed), into: &changes)
    }
    for (signed, decision) in whole.items.accepts {
      note(tradeTable.accept(signed, decision), into: &changes)
    }
    restatePurchases(whole.items, of: author, before: old, at: sequence, into: &changes)
    // These proposals ended in entries that are missing here. Nobody needs to know how.
    for id in old.proposals.keys.sorted() where new.proposals[id] == nil {
      if tradeTable.forget(undecided: id) { changes.append(.trade(id)) }
    }
  }
}
