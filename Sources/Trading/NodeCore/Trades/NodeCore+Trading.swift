import Gossip
import Market
import NodeCrypto
import OrderBook
import Settlement

/// What changes of trades and orders mean for this node.
extension NodeCore {
  /// Works out what this node has to do after changes.
  mutating func consider(_ changes: [Change]) {
    for change in changes {
      switch change {
      case .placed(let order):
        if order.owner == own { duties.matching.note(order) }
        rematch(around: order.id, owner: order.owner)
        reviewImmediate(order.id)
      case .amended(let order):
        if order.owner == own {
          duties.matching.note(order)
          noteBought(order.id)
          reviewTrades(ofAmended: order.id)
        }
        rematch(around: order.id, owner: order.owner)
      case .freed(let id), .narrowed(let id):
        guard let owner = exchange.book.order(id)?.owner else { continue }
        if owner == own { noteBought(id) }
        rematch(around: id, owner: owner)
      case .cancelled(let id), .notPlaced(let id): duties.matching.left(id)
      case .trade(let id): review(id)
      case .record(let node): rematch(aroundRecordOf: node)
      case .handedOver(let successor):
        noteCounterparties(afterHandoverTo: successor)
        for order in exchange.book.orders(ownedBy: successor) { rematch(around: order.id, owner: successor) }
      case .checkpoint(let author):
        checkpoints.prunable.append(author)
        afterEntry(of: author)
      case .falseCheckpoint, .overfilled, .understated: break
      }
    }
  }

  /// Reviews the own proposals of an amended order, since they are waited for until its expiry.
  private mutating func reviewTrades(ofAmended id: OrderID) {
    for trade in exchange.ledger.trades(of: id).sorted() where exchange.ledger[trade]?.terms.takerOrder == id {
      review(trade)
    }
  }

  /// Checks whether an own immediate order can be cancelled.
  mutating func reviewImmediate(_ id: OrderID) {
    guard duties.matching.immediate.contains(id) else { return }
    duties.matching.review(immediate: id, isUndecided: hasUndecidedTrade(id))
  }

  /// Whether part of an own order is still reserved for a trade.
  func hasUndecidedTrade(_ id: OrderID) -> Bool {
    exchange.ledger.trades(of: id).contains { trade in
      guard let trade = exchange.ledger[trade], trade.terms.takerOrder == id, trade.terms.taker == own else {
        return false
      }
      return trade.state == .proposed || trade.state == .rejected || trade.state == .held
    }
  }

  /// Works out what this node has to do about a trade.
  mutating func review(_ id: TradeID) {
    guard let trade = exchange.ledger[id] else {
      duties.forget(id)
      machine.unbooked[id] = nil
      machine.endLapse(of: id)
      return
    }
    noteCounterparty(of: trade)
    if trade.terms.provider == own { noteSale(trade) }
    if trade.state == .settled, trade.terms.buyer == own { noteBought(trade.terms.bid) }
    guard trade.terms.leg == nil else {
      reviewLeg(trade)
      return
    }
    if trade.terms.taker == own, trade.isProposed { reviewAsTaker(trade) }
    // This node does not answer proposals for orders that it never placed.
    if trade.terms.maker == own, exchange.ownOrders[trade.terms.makerOrder] != nil {
      if trade.state == .proposed {
        duties.received.toDecide.append(id, of: trade.terms.taker)
        duties.received.open(id, taker: trade.terms.taker, deadline: trade.terms.deadline)
      } else {
        duties.received.toDecide.remove(id)
        duties.received.close(id)
        duties.received.note(id, lacksReceipt: trade.state == .settled && !trade.isAcknowledged)
      }
    }
  }

  private mutating func reviewAsTaker(_ trade: Trade) {
    let terms = trade.terms
    reviewImmediate(terms.takerOrder)
    switch trade.state {
    case .proposed:
      if hasClosed(terms) {
        abandon(trade)
      } else {
        duties.sent.awaitAnswer(
          trade.id, maker: terms.maker, makerOrder: terms.makerOrder,
          expiry: exchange.ownOrders[terms.takerOrder]?.order.body.expiry ?? terms.end, answerDue: answerDue(terms))
      }
      return
    case .settled:
      noteAnswer(trade)
      if !trade.isAcknowledged { duties.receipts.append(trade.id) }
    case .rejected:
      noteAnswer(trade)
      abandon(trade)
    case .held, .released: break
    }
    answered(trade)
  }

  // MARK: Makers that do not answer

  /// The moment after which the maker of an own proposal counts as one that does not answer.
  func answerDue(_ terms: Terms) -> Timestamp { terms.deadline + genesis.limits.skewMilliseconds + 1 }

  /// How long a maker's orders are not taken after its first silence.
  private var firstAvoidance: Int64 { max(genesis.limits.retryMilliseconds, genesis.limits.proposalMilliseconds) }

  /// Notes that the maker of an own proposal has accepted or rejected.
  mutating func noteAnswer(_ trade: Trade) {
    guard duties.sent.noteAnswer(trade.id) else { return }
    if trade.isAccepted {
      if duties.silent.accepted(trade.terms.maker) { matchAgain() }
    } else {
      duties.silent.rejected(trade.terms.maker, at: exchange.book.time, span: firstAvoidance)
    }
  }

  /// Notes that a maker let an own proposal pass.
  mutating func noteSilence(of maker: NodeID, at time: Timestamp) {
    duties.silent.wasSilent(maker, at: time, span: firstAvoidance)
  }

  /// Matches all own orders again, because more orders of others may be taken now.
  mutating func matchAgain() {
    for held in exchange.book.orders(ownedBy: own) { duties.matching.match(held.id) }
  }

  mutating func answered(_ trade: Trade) {
    duties.sent.end(
      trade.id, maker: trade.terms.maker, makerOrder: trade.terms.makerOrder, wasAccepted: trade.state == .settled)
    // Other own orders could not take the maker's order while the proposal was open.
    duties.matching.reopen(trade.terms.makerOrder)
  }

  private mutating func abandon(_ trade: Trade) {
    duties.release.append(trade.id)
  }

  /// Whether the maker's feed shows that there will be no answer: without a gap, it reaches past the deadline, to the
  /// fork at which it is frozen, or to its end.
  func hasClosed(_ terms: Terms) -> Bool {
    let head = gossip.feeds.head(of: terms.maker)
    // A later part of the checkpoint may restate the accept. After the lease's end no checkpoint does.
    if let feed = gossip.feeds.feed(of: terms.maker), feed.unfinishedCheckpoint != nil { return false }
    if !isHeldWithoutGap(terms), head.time >= terms.end { return false }
    let feed = gossip.feeds.feed(of: terms.maker)
    return head.time > terms.deadline || feed?.isClosed == true || feed?.frozenFrom == head.sequence + 1
  }

  /// Whether all entries of the maker are held that follow the proposal.
  func isHeldWithoutGap(_ terms: Terms) -> Bool {
    (gossip.feeds.feed(of: terms.maker)?.base ?? 0) <= terms.makerSequence
  }

  /// Whether a proposal failed because its maker did not answer.
  func isClosure(_ trade: Trade) -> Bool { trade.rejection == nil && isHeldWithoutGap(trade.terms) }

  /// Reviews everything that waits for `author`, whose feed has grown.
  mutating func afterEntry(of author: NodeID) {
    for id in duties.sent.unanswered(by: author) {
      guard let trade = exchange.ledger[id], trade.terms.leg == nil, trade.state == .proposed, hasClosed(trade.terms)
      else { continue }
      abandon(trade)
      answered(trade)
    }
    reviewHolds(of: author)
    duties.frees.grew(author)
    noteSignOfLife(of: author)
  }

  /// Moves the book's time forward.
  mutating func advance(to time: Timestamp) {
    for id in exchange.advance(to: time) { duties.matching.left(id) }
  }

  /// Stops waiting for whatever is overdue at `now`.
  mutating func expireDuties(now: Timestamp) {
    duties.matching.retry(now: now)
    for maker in duties.sent.takeOverdueMakers(now: now) { noteSilence(of: maker, at: now) }
    if duties.silent.expire(now: now) { matchAgain() }
    duties.received.close(passedAt: gossip.feeds.head(of: own).time)
    for id in duties.sent.expiring(now: now) {
      guard let trade = exchange.ledger[id] else { continue }
      duties.sent.expire(id, maker: trade.terms.maker, makerOrder: trade.terms.makerOrder)
      rematch(crossing: trade.terms.makerOrder)
    }
  }
}
