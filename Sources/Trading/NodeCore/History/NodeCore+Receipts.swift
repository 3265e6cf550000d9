import Gossip
import Market
import Settlement
import Wire

/// Catching up with the market, and with the prices and receipts that were missed.
extension NodeCore {
  /// Whether this node holds the feeds that its peers have. Until then it takes no orders without its owner's consent.
  public var hasWholeBook: Bool { gossip.isCaughtUp && restState == .awake }

  /// Whether it also has the trades from which the spot index is computed.
  public var hasRecentPrices: Bool { hasWholeBook && receipts.pricesMissingSince == nil }

  /// How far it is from what it wants of both; nil when it has caught up, or rests. O(missing feeds).
  public var catchUp: CatchUp? {
    guard restState != .resting else { return nil }
    guard hasWholeBook else { return gossip.feedProgress ?? .waitingForPeers }
    return receipts.wantsPrices ? .fetchingPrices : nil
  }

  /// The periods whose trades this node may have missed, because it had not joined or was away. Ascending.
  public var unknownPeriods: [Range<Timestamp>] { receipts.unknownPeriods }

  /// Follows the gossip as it falls behind and catches up.
  mutating func followCatchUp(now: Timestamp, into effects: inout [NodeEffect]) {
    guard hasWholeBook != hadWholeBook else { return }
    hadWholeBook = hasWholeBook
    guard hasWholeBook else { return receipts.fallBehind(lastEntry: gossip.feeds.latestTime, now: now, into: &effects) }
    trader.noteWholeBook()
  }

  /// Takes the trades of a page of receipts; nil if one was invalid.
  mutating func receiptsVerified(
    _ trades: [Trade]?, connection: ConnectionID, now: Timestamp, into effects: inout [NodeEffect]
  ) {
    var afterwards: [NodeEffect] = []
    for trade in receipts.verified(trades, on: connection, gossip: gossip, now: now, into: &afterwards) {
      if trade.terms.provider == own || trade.terms.buyer == own {
        adopt(trade, into: &effects)
      } else {
        trader.takePrice(of: trade, with: &prices, gossip: gossip, now: now, into: &effects)
      }
    }
    effects += afterwards
  }

  /// Takes one of our trades of which no held entry tells.
  private mutating func adopt(_ trade: Trade, into effects: inout [NodeEffect]) {
    guard exchange.tradeTable[trade.id]?.state != .settled, let price = trade.settlement, let receipt = trade.receipt
    else { return }
    var changes: [Change] = []
    trader.adopt(trade, as: own, into: &changes)
    consider(changes)
    effects.append(.changeHistory(.keepTrade(price, KeptReceipt(receipt, expiry: nil, isRecovered: true))))
  }
}
