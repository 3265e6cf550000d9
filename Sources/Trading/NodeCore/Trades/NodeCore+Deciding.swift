import Market
import Settlement

/// Deciding about trades while the next own entry is built: answers, receipts and releases.
extension NodeCore {
  /// Writes everything that can be decided about trades.
  mutating func decideAll(_ builder: inout EntryBuilder) {
    while builder.hasRoom, let id = duties.receipts.popFirst() {
      guard let trade = exchange.ledger[id], let held = trade.acceptance, !trade.isAcknowledged else { continue }
      write(.receipt(held), &builder)
      builder.address(trade.terms.maker)
    }
    while builder.hasRoom, let id = duties.release.popFirst() {
      guard let trade = exchange.ledger[id], trade.state == .proposed || trade.state == .rejected else { continue }
      duties.matching.failed(
        own: trade.terms.takerOrder, counter: trade.terms.makerOrder,
        until: builder.time + genesis.limits.retryMilliseconds)
      let isClosure = isClosure(trade)
      if isClosure { noteSilence(of: trade.terms.maker, at: builder.time) }
      write(.release(id, isClosure: isClosure), &builder)
    }
    decidePurchase(&builder)
    concludeHolds(&builder)
    while builder.hasRoom, let id = duties.received.toDecide.popFirst() {
      // After the deadline there is no answer: the own feed's next entry is the closure.
      guard let trade = exchange.ledger[id], trade.state == .proposed, builder.time <= trade.terms.deadline else {
        continue
      }
      decide(trade, &builder)
      builder.address(trade.terms.taker)
    }
  }

  private mutating func decide(_ trade: Trade, _ builder: inout EntryBuilder) {
    guard state == .running else {
      write(.reject(trade.id, .stopping, gpusLeft: 0), &builder)
      return
    }
    switch exchange.judge(trade.terms, at: builder.time) {
    case .accept where isForOtherHours(trade.terms):
      // Its pieces belong together: in other hours nothing is wanted.
      write(.reject(trade.id, .noCapacity, gpusLeft: 0), &builder)
    case .reject(let reason, let left): write(.reject(trade.id, reason, gpusLeft: left), &builder)
    case .accept where !salesLimits.allow(trade.terms, for: own):
      // Every release knows this reason, and it counts as nobody's failure.
      write(.reject(trade.id, .noHold, gpusLeft: 0), &builder)
    case .accept where !machineAllowsTrading(trade.terms.makerOrder, at: builder.time):
      write(.reject(trade.id, .noHold, gpusLeft: 0), &builder)
    case .accept where wouldStrandExtension(trade.terms, at: builder.time):
      write(.reject(trade.id, .noHold, gpusLeft: 0), &builder)
    case .accept where trade.terms.leg != nil && isStale(trade.terms.taker, now: builder.time):
      // A buyer whose feed is silent may never confirm.
      write(.reject(trade.id, .noHold, gpusLeft: 0), &builder)
    case .accept:
      let acceptance = Acceptance(
        trade: trade.id, time: builder.time, sequence: builder.sequence, previous: builder.previous)
      write(
        .accept(trade.signedTerms, acceptance.signed(by: identity, network: genesis.networkID)), &builder)
    }
  }
}
