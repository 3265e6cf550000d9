import Market
import NodeCrypto
import OrderBook
import Settlement

/// Trades between two nodes: what each party's feed does to its own order, its own record and the trade.
///
/// Only an order's owner takes from it, and records count what single feeds say. The state of a trade is joined from
/// both feeds in the ``TradeTable``.
extension Exchange {
  mutating func propose(_ signed: Signed<Terms>, at position: OperationPosition, into changes: inout [Change]) {
    let id: TradeID = Blake2b.hash(signed.bytes)
    if authors[position.author]?.state.isNew(id) == true {
      let isTaken = take(signed.statement, from: signed.statement.takerOrder, of: position.author, into: &changes)
      authors.change(position.author) {
        $0.open(id, AuthorState.Proposal(signed: signed, isTaken: isTaken))
        $0.counts.proposals += 1
      }
      count(position.author, into: &changes)
    }
    if !signed.statement.isCutout { note(tradeTable.propose(signed), into: &changes) }
  }

  mutating func accept(
    _ signed: Signed<Terms>, _ decision: Signed<Acceptance>, at position: OperationPosition,
    into changes: inout [Change]
  ) {
    let until = min(signed.statement.deadline, position.time + answerMemoryMilliseconds)
    if authors.change(position.author, { $0.finish(decision.statement.trade, until: until) }) {
      let isTaken = take(signed.statement, from: signed.statement.makerOrder, of: position.author, into: &changes)
      authors.change(position.author) {
        if signed.statement.leg != nil {
          $0.hold(decision.statement.trade, AuthorState.Hold(signed: signed, decision: decision, isTaken: isTaken))
        } else {
          $0.settle(signed.statement, by: position.author)
        }
        $0.counts.accepts += 1
      }
      count(position.author, into: &changes)
    }
    note(tradeTable.accept(signed, decision, from: .maker), into: &changes)
  }

  mutating func reject(
    _ id: TradeID, _ reason: RejectReason, at position: OperationPosition, into changes: inout [Change]
  ) {
    let until = position.time + answerMemoryMilliseconds
    if authors.change(position.author, { $0.finish(id, until: until) }) {
      authors.change(position.author) { $0.counts.rejects[reason] += 1 }
      count(position.author, into: &changes)
    }
    if tradeTable[id] == nil { scheduleReview(of: id, knownSince: position.time) }
    note(tradeTable.reject(id, by: position.author, at: position.sequence, reason: reason), into: &changes)
  }

  mutating func receipt(_ decision: Signed<Acceptance>, at position: OperationPosition, into changes: inout [Change]) {
    let trade = decision.statement.trade
    if let terms = authors[position.author]?.state.proposals[trade]?.signed.statement, terms.maker == decision.signer,
      decision.statement.time <= terms.deadline
    {
      authors.change(position.author) {
        _ = $0.close(trade)
        $0.settle(terms, by: position.author)
      }
      count(position.author, into: &changes)
    }
    guard tradeTable[trade]?.terms.maker == decision.signer else { return }
    note(tradeTable.receipt(decision, by: position.author), into: &changes)
  }

  mutating func release(_ id: TradeID, isClosure: Bool, at position: OperationPosition, into changes: inout [Change]) {
    if let proposal = authors.change(position.author, { $0.close(id) }) {
      let terms = proposal.signed.statement
      if proposal.isTaken, adjust(terms.takerOrder, of: position.author, by: -1, terms) {
        changes.append(.freed(terms.takerOrder))
      }
      authors.change(position.author) { $0.counts.releases += 1 }
      count(position.author, into: &changes)
      if isClosure { complain(of: terms.maker, expiries: 1, by: position.author, into: &changes) }
    }
    note(tradeTable.release(id, by: position.author), into: &changes)
  }

  /// How long an answer is remembered, so that a second one has no effect: until all proposals that were known then are
  /// past their deadlines.
  private var answerMemoryMilliseconds: TimeSpan { 2 * genesis.limits.proposalMilliseconds }

  mutating func note(_ change: TradeChange?, into changes: inout [Change]) {
    guard let change, change.isNews else { return }
    if change.isFirst, let trade = tradeTable[change.trade] { scheduleReview(of: trade.id, knownSince: trade.agreedAt) }
    changes.append(.trade(change.trade))
    log?.note(trade: change.trade)
  }

  /// Takes what the terms say from a live order of `owner`. Also notes if that is more than there is, or if a bid takes
  /// a smaller piece from now on. Returns the same as ``adjust(_:of:by:_:)``.
  mutating func take(_ terms: Terms, from id: OrderID, of owner: NodeID, into changes: inout [Change]) -> Bool {
    guard adjust(id, of: owner, by: 1, terms), let slots = genesis.slots(of: terms) else { return false }
    if authors[owner]?.state.orders.isOverfilled(id, in: slots) == true, understands(id, of: owner) {
      changes.append(.overfilled(id))
    }
    if id == terms.bid, book.wantsRemainder(id) { changes.append(.narrowed(id)) }
    return true
  }

  /// Takes what the terms say from a live order of `owner`, or puts it back if `sign` is negative. Returns false,
  /// without effect, if the order is not live, not the owner's, or on the other side.
  @discardableResult
  mutating func adjust(_ id: OrderID, of owner: NodeID, by sign: Int64, _ terms: Terms) -> Bool {
    guard let live = authors[owner]?.state.orders.live[id], (live.side == .offer) == (id == terms.offer),
      let slots = genesis.slots(of: terms)
    else { return false }
    authors.change(owner) { $0.orders.take(id, gpus: sign * Int64(terms.gpus), slots: slots) }
    if sign > 0 {
      book.take(id, gpus: terms.gpus, slots: slots)
    } else {
      book.putBack(id, gpus: terms.gpus, slots: slots)
    }
    log?.note(order: id)
    return true
  }
}
