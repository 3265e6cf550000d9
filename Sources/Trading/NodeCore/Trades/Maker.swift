import Gossip
import Market
import NodeCrypto
import Settlement

/// Answers others' proposals to this node's orders, and settles or frees what it holds for their purchases.
///
/// All of it follows from the feeds, and is worked out again after a crash.
struct Maker: Sendable {
  private(set) var received: ReceivedProposals = ReceivedProposals()
  /// Legs that this node holds and whose purchase is decided, so that they are to be settled or freed.
  private(set) var conclude: TradeQueue = TradeQueue()

  var hasNothingToWrite: Bool { received.toDecide.isEmpty && conclude.isEmpty }

  /// Whether the takers with undecided trades have changed since the last call.
  mutating func takeChangeOfTakers() -> Bool { exchange(&received.hasOtherTakers, with: false) }

  /// Forgets a proposal of which nothing is known any more.
  mutating func forget(_ id: TradeID) {
    conclude.remove(id)
    received.forget(id)
  }

  /// Closes the proposals whose deadlines our published feed has passed.
  mutating func closeProposals(passedAt head: Timestamp) { received.close(passedAt: head) }

  // MARK: Reviewing

  /// Works out what the present state of a proposal to this node calls for.
  mutating func review(_ trade: Trade, in exchange: Exchange, feeds: Feeds) {
    let terms = trade.terms
    // This node does not answer proposals for orders that it never placed.
    guard exchange.ownOrders[terms.makerOrder] != nil else { return }
    if trade.state == .proposed {
      received.toDecide.append(trade.id, of: terms.taker)
      return received.open(trade.id, taker: terms.taker, deadline: terms.deadline)
    }
    received.toDecide.remove(trade.id)
    if terms.leg == nil {
      received.close(trade.id)
      received.note(trade.id, lacksReceipt: trade.state == .settled && !trade.isAcknowledged)
    } else if exchange.authors[exchange.own]?.state.holds[trade.id] == nil {
      conclude.remove(trade.id)
      received.close(trade.id)
    } else {
      // The taker and this node wait for each other's feeds until the lease begins.
      received.open(trade.id, taker: terms.taker, deadline: terms.start)
      if feeds.isDecided(trade) { conclude.append(trade.id) }
    }
  }

  /// Reviews the legs that this node holds for a taker whose feed has grown.
  mutating func review(holds: Set<TradeID>, in tradeTable: TradeTable, feeds: Feeds) {
    for id in holds.sorted() {
      if let leg = tradeTable[id], feeds.isDecided(leg) { conclude.append(id) }
    }
  }

  // MARK: Writing

  /// Settles or frees the next hold for a purchase that is decided.
  mutating func nextConclusion(in exchange: Exchange, feeds: Feeds) -> Decision? {
    while let id = conclude.popFirst() {
      guard exchange.authors[exchange.own]?.state.holds[id] != nil, let leg = exchange.tradeTable[id],
        feeds.isDecided(leg)
      else { continue }
      if leg.state == .settled, let confirmation = leg.confirmation {
        return Decision(operation: .settle(id, confirmation), counterparties: [leg.terms.taker])
      }
      return Decision(operation: .free(id, by: feeds.decisiveEntry(of: leg)), counterparties: [leg.terms.taker])
    }
    return nil
  }

  /// The next proposal to answer in an entry of this time.
  mutating func nextProposal(at time: Timestamp, in tradeTable: TradeTable) -> Trade? {
    while let id = received.toDecide.popFirst() {
      // After the deadline there is no answer: our feed's next entry is the closure.
      if let trade = tradeTable[id], trade.state == .proposed, time <= trade.terms.deadline { return trade }
    }
    return nil
  }
}
