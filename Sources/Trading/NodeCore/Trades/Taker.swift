import Gossip
import Market
import NodeCrypto
import Settlement

/// Follows this node's proposals to their ends: a receipt, a release, or the decision about a purchase.
///
/// All of it follows from the feeds, and is worked out again after a crash.
struct Taker: Sendable {
  private let limits: GenesisLimits
  private(set) var sent: SentProposals = SentProposals()
  /// Own proposals that were accepted, and of which our feed needs a receipt.
  private(set) var receipts: TradeQueue = TradeQueue()
  /// Own proposals that failed, and of which the reservation is to be released.
  private(set) var release: TradeQueue = TradeQueue()

  init(limits: GenesisLimits) { self.limits = limits }

  var hasNothingToWrite: Bool { receipts.isEmpty && release.isEmpty }

  /// Whether the makers with undecided trades have changed since the last call.
  mutating func takeChangeOfMakers() -> Bool { exchange(&sent.hasOtherMakers, with: false) }

  /// Forgets what was to be written about a trade of which facts have been undone.
  mutating func forget(_ id: TradeID) {
    receipts.remove(id)
    release.remove(id)
  }

  /// Notes that no more own orders wait for a counter-order.
  mutating func endLine(for counter: OrderID) { sent.windows.resetIfIdle(counter) }

  // MARK: Reviewing

  /// Works out what the present state of one of our proposals calls for.
  mutating func review(
    _ trade: Trade, in exchange: Exchange, feeds: Feeds, _ matching: inout OwnMatching, _ roster: inout Roster
  ) {
    let terms = trade.terms
    matching.review(immediate: terms.takerOrder, in: exchange)
    switch (trade.state, terms.leg) {
    case (.proposed, nil):
      guard !feeds.hasClosed(terms) else { return release.append(trade.id) }
      return awaitAnswer(to: trade, until: exchange.ownOrders[terms.takerOrder]?.order.body.expiry ?? terms.end)
    case (.proposed, _?): return awaitAnswer(to: trade, until: .maximum)
    case (.held, _?), (.rejected, _?):
      // The leg stays undecided until its purchase is.
      awaitAnswer(to: trade, until: .maximum)
      return noteAnswer(trade, in: exchange, &matching, &roster)
    case (.settled, _):
      noteAnswer(trade, in: exchange, &matching, &roster)
      if terms.leg == nil, !trade.isAcknowledged { receipts.append(trade.id) }
    case (.rejected, nil):
      noteAnswer(trade, in: exchange, &matching, &roster)
      release.append(trade.id)
    case (.released, let leg?):
      if trade.voidedAt != nil, !trade.isAccepted, trade.rejection == nil {
        noteFailure(of: terms, at: leg.confirmBy, &matching)
      }
    case (.held, nil), (.released, nil): break
    }
    end(trade, &matching)
  }

  /// Gives up the proposals that the feed of `maker`, which has grown, no longer answers.
  mutating func review(
    proposalsTo maker: NodeID, in tradeTable: TradeTable, feeds: Feeds, _ matching: inout OwnMatching
  ) {
    for id in sent.unanswered(by: maker) {
      guard let trade = tradeTable[id], trade.terms.leg == nil, trade.state == .proposed, feeds.hasClosed(trade.terms)
      else { continue }
      release.append(id)
      end(trade, &matching)
    }
  }

  /// The makers whose answers have become overdue since the last call.
  mutating func takeOverdueMakers(now: Timestamp) -> [NodeID] { sent.takeOverdueMakers(now: now) }

  /// Stops waiting for the answers to own orders that have expired. Returns the counter-orders that are free again.
  mutating func expire(in tradeTable: TradeTable, now: Timestamp) -> [OrderID] {
    sent.expiring(now: now).compactMap { id in
      guard let terms = tradeTable[id]?.terms else { return nil }
      sent.expire(id, maker: terms.maker, makerOrder: terms.makerOrder)
      return terms.makerOrder
    }
  }

  private mutating func awaitAnswer(to trade: Trade, until expiry: Timestamp) {
    let terms = trade.terms
    let answerDue = terms.deadline + limits.skewMilliseconds + 1
    sent.awaitAnswer(trade.id, maker: terms.maker, makerOrder: terms.makerOrder, expiry: expiry, answerDue: answerDue)
  }

  private mutating func noteAnswer(
    _ trade: Trade, in exchange: Exchange, _ matching: inout OwnMatching, _ roster: inout Roster
  ) {
    guard sent.noteAnswer(trade.id) else { return }
    guard trade.isAccepted else { return roster.noteReject(by: trade.terms.maker, at: exchange.book.time) }
    if roster.noteAccept(by: trade.terms.maker) { matching.matchAll(in: exchange) }
  }

  private func noteFailure(of terms: Terms, at time: Timestamp, _ matching: inout OwnMatching) {
    matching.failed(own: terms.takerOrder, counter: terms.makerOrder, until: time + limits.retryMilliseconds)
  }

  private mutating func end(_ trade: Trade, _ matching: inout OwnMatching) {
    let terms = trade.terms
    sent.end(trade.id, maker: terms.maker, makerOrder: terms.makerOrder, wasAccepted: trade.state == .settled)
    // Other own orders could not take the maker's order while the proposal was open.
    matching.reopen(terms.makerOrder)
  }

  // MARK: Writing

  /// The next receipt to write.
  mutating func nextReceipt(in tradeTable: TradeTable) -> Decision? {
    while let id = receipts.popFirst() {
      guard let trade = tradeTable[id], let held = trade.acceptance, !trade.isAcknowledged else { continue }
      return Decision(operation: .receipt(held), counterparties: [trade.terms.maker])
    }
    return nil
  }

  /// The next release to write.
  mutating func nextRelease(
    at time: Timestamp, in tradeTable: TradeTable, feeds: Feeds, _ matching: inout OwnMatching, _ roster: inout Roster
  ) -> Decision? {
    while let id = release.popFirst() {
      guard let trade = tradeTable[id], trade.state == .proposed || trade.state == .rejected else { continue }
      noteFailure(of: trade.terms, at: time, &matching)
      // Only then is it certain that the maker did not answer.
      let isClosure = trade.rejection == nil && feeds.isHeldWithoutGap(trade.terms)
      if isClosure { roster.noteSilence(of: trade.terms.maker, at: time) }
      return Decision(operation: .release(id, isClosure: isClosure), counterparties: [])
    }
    return nil
  }

  /// Withdraws a purchase.
  func withdrawal(
    of purchase: AuthorState.Purchase, silent: [Int], at time: Timestamp, in tradeTable: TradeTable,
    _ matching: inout OwnMatching, _ roster: inout Roster
  ) -> Operation {
    for id in purchase.trades {
      if let leg = tradeTable[id], !leg.isAccepted { noteFailure(of: leg.terms, at: time, &matching) }
    }
    for index in silent { roster.noteSilence(of: purchase.legs[index].statement.maker, at: time) }
    return .withdraw(purchase.id, silent: silent)
  }
}
