import Gossip
import Market
import MarketData
import Settlement

/// Decides which prices and receipts are stored. They outlast the entries that state them.
struct PriceKeeper: Sendable {
  private let keepsHistory: Bool
  /// Two new keys can make up any number of trades, so the market data has a budget for those.
  private var newKeyTrades: TokenBucket

  init(keepsHistory: Bool, newKeyAllowanceBytes: Int, now: Timestamp) {
    self.keepsHistory = keepsHistory
    // In a week, their receipts take about as much disk as the allowance.
    let perDay = Int64(newKeyAllowanceBytes / 4096)
    newKeyTrades = TokenBucket(TokenRate(perThousandSeconds: max(1, perDay * 1000 / 86_400), burst: perDay), now: now)
  }

  /// Hands the trades that have settled, or no longer count, to the store.
  mutating func storeChanges(
    in exchange: inout Exchange, gossip: some KeyStanding, now: Timestamp, into effects: inout [NodeEffect]
  ) {
    for change in exchange.tradeTable.takePriceChanges() {
      if let removed = change.removed { effects.append(.changeHistory(.dropTrade(removed))) }
      guard let trade = exchange.tradeTable[change.trade] else { continue }
      store(trade, isNew: !change.wasOnTape, in: &exchange, gossip: gossip, now: now, into: &effects)
    }
  }

  /// Takes a trade of others that a peer has sent.
  mutating func take(
    _ trade: Trade, in exchange: inout Exchange, gossip: some KeyStanding, now: Timestamp,
    into effects: inout [NodeEffect]
  ) {
    guard let price = trade.settlement else { return }
    // What the feeds say of a trade counts more, and only they show whether a fraud's trade is disputed.
    let isJudged = exchange.frozen.contains(price.provider) || exchange.frozen.contains(price.buyer)
    guard exchange.tradeTable[trade.id]?.settlement == nil, !isJudged, !exchange.tradeTable.tape.contains(price) else {
      return
    }
    exchange.tradeTable.tape.replace(nil, by: price)
    store(trade, isNew: true, in: &exchange, gossip: gossip, now: now, into: &effects)
  }

  private mutating func store(
    _ trade: Trade, isNew: Bool, in exchange: inout Exchange, gossip: some KeyStanding, now: Timestamp,
    into effects: inout [NodeEffect]
  ) {
    guard let price = trade.settlement, let receipt = trade.receipt else { return }
    if exchange.isOwn(price.provider) || exchange.isOwn(price.buyer) {
      return effects.append(.changeHistory(.keepTrade(price, KeptReceipt(receipt, expiry: nil))))
    }
    guard isNew else { return }
    let isEstablished = gossip.isEstablished(price.provider) || gossip.isEstablished(price.buyer)
    guard isEstablished || newKeyTrades.spend(1, now: now) else {
      return exchange.tradeTable.tape.replace(price, by: nil)
    }
    // A lease can be pledged until it ends, and the lender then needs its receipt.
    let end =
      isEstablished ? min(trade.terms.end, price.time + exchange.genesis.limits.horizonMilliseconds) : price.time
    let expiry = end + Retention.receiptMilliseconds
    let kept =
      keepsHistory ? KeptReceipt(receipt, expiry: nil) : expiry > now ? KeptReceipt(receipt, expiry: expiry) : nil
    effects.append(.changeHistory(.keepTrade(price, kept)))
  }
}
