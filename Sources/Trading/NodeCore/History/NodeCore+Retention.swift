import Gossip
import HeapModule
import Market
import NodeCrypto
import Settlement

/// Carrying out what ``Retention`` decides.
extension NodeCore {
  /// After a rest, every feed looks silent until the node has caught up.
  var nextRetentionStep: Timestamp? {
    restState == .awake ? retention.nextDue(tradeReview: exchange.tradeReviews.min?.until) : nil
  }

  /// Plans the first look at restored feeds. Those that have ended leave the comparisons at once.
  mutating func scheduleReviews(of authors: [NodeID], notBefore earliest: Timestamp, now: Timestamp) {
    for author in authors {
      let end = Retention.endOfLife(of: author, in: exchange, gossip: gossip, now: now)
      if end <= now { markDormant(author, since: end) }
      retention.schedule(author, at: max(end, earliest))
    }
  }

  /// Looks at some of the feeds and trades that are due.
  mutating func takeRetentionStep(now: Timestamp, into effects: inout [NodeEffect]) {
    guard let due = nextRetentionStep, due <= now else { return }
    retention.pause(until: now + Retention.pauseMilliseconds)
    // A trade must be on its way to the disk before it is forgotten.
    trader.storePrices(with: &prices, gossip: gossip, now: now, into: &effects)
    for _ in 0..<Retention.feedsPerStep {
      guard let author = retention.takeDue(now: now) else { break }
      reviewFeed(of: author, now: now, into: &effects)
    }
    guard retention.forgets else { return }
    for _ in 0..<Retention.tradesPerStep {
      guard let trade = trader.takeTradeToReview(now: now) else { break }
      reviewTrade(trade, now: now, into: &effects)
    }
    let tapeStart = now - Retention.tapeMilliseconds
    if tapeStart - exchange.tradeTable.tape.start > TimeSpan.hour / 2 {
      trader.forgetPrices(before: tapeStart)
    }
  }

  private mutating func reviewFeed(of author: NodeID, now: Timestamp, into effects: inout [NodeEffect]) {
    guard let feed = gossip.feeds.feed(of: author) else {
      if author == own { retention.schedule(own, at: now + Retention.silenceMilliseconds) }
      return
    }
    if retention.needs(feed, of: author, own: own) { gossip.establishIfDue(author, now: now, into: &gossipEffects) }
    switch retention.review(feed, of: author, in: exchange, gossip: gossip, now: now) {
    case nil: break
    case .dormant(let end)?: markDormant(author, since: end)
    case .archived(let end)?:
      markDormant(author, since: end)
      archive(feed, of: author, into: &effects)
    }
  }

  private mutating func markDormant(_ author: NodeID, since end: Timestamp) {
    gossip.markDormant(author, since: end)
    var changes: [Change] = []
    trader.markDormant(author, into: &changes)
    consider(changes)
  }

  private mutating func archive(_ feed: Feed, of author: NodeID, into effects: inout [NodeEffect]) {
    let isEstablished = gossip.isEstablished(author)
    let hasTraded = exchange.authors[author]?.state.counts.settled ?? 0 > 0
    let bulletins = gossip.retire(author)
    var changes: [Change] = []
    trader.archive(author, into: &changes)
    consider(changes)
    trader.forgetPresence(of: author)
    let archived = ArchivedFeed(
      feed, of: author, isEstablished: isEstablished, hasTraded: hasTraded, bulletins: bulletins)
    effects.append(.changeHistory(.archive(archived)))
    effects += bulletins.filter { $0.slot != .heartbeat }.map(NodeEffect.dropBulletin)
  }

  private mutating func reviewTrade(_ id: TradeID, now: Timestamp, into effects: inout [NodeEffect]) {
    guard let trade = exchange.tradeTable[id] else { return trader.forgetTrade(id) }
    guard exchange.counterparty(in: trade) == nil else { return }
    let end = Retention.end(of: trade, in: exchange)
    guard end + Retention.endedTradeMilliseconds <= now else {
      return trader.scheduleReview(of: id, knownSince: end)
    }
    if isDisputed(trade), let price = trade.settlement {
      trader.drop(price)
      effects.append(.changeHistory(.dropTrade(price)))
    }
    trader.forgetTrade(id)
    trader.review(id, feeds: gossip.feeds)
  }
}
