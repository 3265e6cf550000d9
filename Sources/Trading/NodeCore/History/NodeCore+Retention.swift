import Gossip
import HeapModule
import Market
import NodeCrypto
import Settlement

/// Forgetting what has ended, so that a node's memory follows the live market.
///
/// | a feed is | while | and is |
/// |---|---|---|
/// | live | it has an open order or a recent entry, or has handed over to another key | in memory, and compared |
/// | dormant | it is not live, but this node needs it | in memory |
/// | archived | neither | on disk, from its last checkpoint on |
extension NodeCore {
  /// Whether this node forgets anything.
  private var forgets: Bool { !keepsHistory && gossip.features.contains(.history) }

  /// When the next step is due.
  var nextRetentionStep: Timestamp? {
    let tradeReview = forgets ? exchange.tradeReviews.min?.until : nil
    guard let due = [retention.nextReview, tradeReview].compactMap({ $0 }).min() else { return nil }
    return max(due, retention.nextStep)
  }

  /// Plans the first look at a feed that has arrived or grown.
  mutating func scheduleReview(of author: NodeID, lastActive: Timestamp, now: Timestamp) {
    let earliest = now + Retention.shortestStayMilliseconds
    retention.schedule(author, at: max(earliest, min(lastActive, now) + Retention.silenceMilliseconds))
  }

  /// Plans the first look at restored feeds. Those that have ended leave the comparisons at once.
  mutating func scheduleReviews(of authors: [NodeID], notBefore earliest: Timestamp, now: Timestamp) {
    for author in authors {
      let end = endOfLife(of: author, now: now)
      if end <= now, gossip.features.contains(.history) { markDormant(author, since: end) }
      retention.schedule(author, at: max(end, earliest))
    }
  }

  /// Looks at some of the feeds and trades that are due.
  mutating func takeRetentionStep(now: Timestamp, into effects: inout [NodeEffect]) {
    guard let due = nextRetentionStep, due <= now else { return }
    retention.nextStep = now + Retention.pauseMilliseconds
    // A trade must be on its way to the disk before it is forgotten.
    storePrices(now: now, into: &effects)
    for _ in 0..<Retention.feedsPerStep {
      guard let author = retention.takeDue(now: now) else { break }
      reviewFeed(of: author, now: now, into: &effects)
    }
    guard forgets else { return }
    for _ in 0..<Retention.tradesPerStep {
      guard let next = exchange.tradeReviews.min, next.until <= now else { break }
      exchange.tradeReviews.removeMin()
      reviewTrade(next.name, now: now, into: &effects)
    }
    let tapeStart = now - Retention.tapeMilliseconds
    if tapeStart - exchange.ledger.tape.start > Retention.hour / 2 { exchange.ledger.tape.forget(before: tapeStart) }
  }

  // MARK: Feeds

  /// When a feed leaves the live market unless it grows. It follows from the feed, so that nodes compare the same ones.
  private func endOfLife(of author: NodeID, now: Timestamp) -> Timestamp {
    guard let feed = gossip.feeds.feed(of: author) else { return now + Retention.silenceMilliseconds }
    if let proven = gossip.proof(against: author)?.entries.map(\.time).min(), exchange.frozen.contains(author) {
      // A proof can bear any date, and must not keep its author in memory for years.
      let lastActive = proven > now + Retention.silenceMilliseconds ? feed.head.time : max(proven, feed.head.time)
      return lastActive + Retention.silenceMilliseconds
    }
    // The record of the key that took over depends on this feed.
    if feed.isClosed { return now + Retention.silenceMilliseconds }
    let hasComplaints = exchange.authors[author]?.state.complaints.isEmpty == false
    let silence = hasComplaints ? Retention.complaintMilliseconds : Retention.silenceMilliseconds
    let lastExpiry = exchange.authors[author]?.state.orders.live.expiries.map(\.expiry).max()
    return max(feed.head.time + silence, lastExpiry ?? .zero)
  }

  private mutating func reviewFeed(of author: NodeID, now: Timestamp, into effects: inout [NodeEffect]) {
    guard gossip.features.contains(.history), let feed = gossip.feeds.feed(of: author) else {
      if author == own { retention.schedule(own, at: now + Retention.silenceMilliseconds) }
      return
    }
    let end = endOfLife(of: author, now: now)
    let isNeeded = !forgets || feed.isClosed || author == own || retention.counterparties.contains(author)
    if isNeeded { gossip.establishIfDue(author, now: now, into: &gossipEffects) }
    // An order that is cancelled meanwhile ends the feed's life sooner.
    let tomorrow = now + Retention.silenceMilliseconds
    guard end <= now else { return retention.schedule(author, at: min(end, tomorrow)) }
    guard !gossip.isBusy(with: author) else {
      return retention.schedule(author, at: now + Retention.shortestStayMilliseconds)
    }
    markDormant(author, since: end)
    if isNeeded {
      retention.schedule(author, at: tomorrow)
    } else if gossip.peer(author) != nil {
      retention.schedule(author, at: now + Retention.hour)
    } else {
      archive(feed, of: author, into: &effects)
    }
  }

  private mutating func markDormant(_ author: NodeID, since end: Timestamp) {
    gossip.markDormant(author, since: end)
    var changes: [Change] = []
    exchange.markDormant(author, into: &changes)
    consider(changes)
  }

  private mutating func archive(_ feed: Feed, of author: NodeID, into effects: inout [NodeEffect]) {
    let worth = worth(of: author)
    let bulletins = gossip.retire(author)
    var changes: [Change] = []
    exchange.archive(author, into: &changes)
    consider(changes)
    duties.stale.owners.remove(author)

    // The entries before a false checkpoint are the evidence against it.
    let lastCheckpoint = feed.isDoubted ? nil : feed.checkpoints.last
    let archived = ArchivedFeed(
      author: author, first: lastCheckpoint ?? feed.base + 1, head: feed.head.sequence, worth: worth,
      bulletins: bulletins.filter(\.slot.isBrokenLease).map(\.bytes))
    effects.append(.changeHistory(.archive(archived)))
    effects += bulletins.filter { $0.slot != .heartbeat }.map(NodeEffect.dropBulletin)
  }

  private func worth(of author: NodeID) -> ArchivedFeed.Worth {
    if gossip.isEstablished(author) { return .established }
    if ProofOfWork.isCarried(by: author) { return .worked }
    return exchange.authors[author]?.state.counts.settled ?? 0 > 0 ? .traded : .plain
  }

  // MARK: Trades

  private mutating func reviewTrade(_ id: TradeID, now: Timestamp, into effects: inout [NodeEffect]) {
    guard let trade = exchange.ledger[id] else { return exchange.ledger.forget(id) }
    let terms = trade.terms
    guard !isOwn(trade) else { return }
    // Which buyers of a fraud come first depends on all of its sales.
    let hasFrozenParty = exchange.frozen.contains(terms.provider) || exchange.frozen.contains(terms.buyer)
    let longest = hasFrozenParty ? genesis.limits.horizonMilliseconds : Retention.longestTradeMilliseconds
    let end = trade.isAccepted ? min(terms.end, trade.agreedAt + longest) : trade.agreedAt
    guard end + Retention.endedTradeMilliseconds <= now else { return exchange.scheduleReview(of: id, knownSince: end) }

    if isDisputed(trade), let price = trade.settlement {
      exchange.ledger.tape.replace(price, by: nil)
      effects.append(.changeHistory(.dropTrade(price)))
    }
    exchange.ledger.forget(id)
    review(id)
  }

  /// Whether one of this node's keys has agreed to a trade. A proposal does not count, because anybody can make one.
  private func isOwn(_ trade: Trade) -> Bool {
    isOwn(trade.terms.taker) || (isOwn(trade.terms.maker) && trade.isAccepted)
  }

  /// After a restore, a former key's trades can arrive before the handover that makes them this node's.
  mutating func noteCounterparties(afterHandoverTo successor: NodeID) {
    guard isOwn(successor) else { return }
    for trade in exchange.ledger.sorted { noteCounterparty(of: trade) }
  }

  /// Keeps the feed of an own trade's other party, because the trade may be stated only there.
  mutating func noteCounterparty(of trade: Trade) {
    guard isOwn(trade) else { return }
    let other = isOwn(trade.terms.taker) ? trade.terms.maker : trade.terms.taker
    retention.counterparties.insert(other)
    gossip.favour(other)
  }
}
