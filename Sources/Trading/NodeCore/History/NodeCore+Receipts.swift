import Gossip
import Market
import MarketData
import NodeCrypto
import Settlement

/// Prices and receipts, which outlast the entries that state them: storing them, and fetching what was missed.
extension NodeCore {
  /// Whether this node holds the feeds that its peers have. Until then it takes no orders without its owner's consent.
  public var hasWholeBook: Bool { gossip.isCaughtUp }

  /// Whether it also has the trades from which the spot index is computed.
  public var hasRecentPrices: Bool { hasWholeBook && receipts.pricesMissingSince == nil }

  /// How far it is from both; nil when it has caught up. O(missing feeds).
  public var catchUp: CatchUp? { gossip.feedProgress ?? (hasRecentPrices ? nil : .fetchingPrices) }

  /// The periods whose trades this node may have missed, because it had not joined or was away. Ascending.
  public var unknownPeriods: [Range<Timestamp>] { receipts.unknownPeriods }

  // MARK: Storing

  /// Hands the trades that have settled, or no longer count, to the store.
  mutating func storePrices(now: Timestamp, into effects: inout [NodeEffect]) {
    for change in exchange.ledger.takePriceChanges() {
      if let removed = change.removed { effects.append(.changeHistory(.dropTrade(removed))) }
      if let trade = exchange.ledger[change.trade] { store(trade, isNew: !change.wasOnTape, now: now, into: &effects) }
    }
  }

  /// Two new keys can make up any number of trades, so the market data has a budget for those.
  private mutating func store(_ trade: Trade, isNew: Bool, now: Timestamp, into effects: inout [NodeEffect]) {
    guard let price = trade.settlement, let receipt = trade.receipt else { return }
    if isOwn(price.provider) || isOwn(price.buyer) {
      return effects.append(.changeHistory(.keepTrade(price, KeptReceipt(receipt, expiry: nil))))
    }
    guard isNew else { return }
    let isEstablished = gossip.isEstablished(price.provider) || gossip.isEstablished(price.buyer)
    guard isEstablished || newKeyTrades.spend(1, now: now) else { return exchange.ledger.tape.replace(price, by: nil) }
    // A lease can be pledged until it ends, and the lender then needs its receipt.
    let end = isEstablished ? min(trade.terms.end, price.time + genesis.limits.horizonMilliseconds) : price.time
    let expiry = end + Retention.receiptMilliseconds
    let kept =
      keepsHistory ? KeptReceipt(receipt, expiry: nil) : expiry > now ? KeptReceipt(receipt, expiry: expiry) : nil
    effects.append(.changeHistory(.keepTrade(price, kept)))
  }

  /// The budget for trades between new keys: in a week, their receipts take about as much disk as the allowance.
  static func newKeyTradeRate(allowanceBytes: Int) -> TokenRate {
    let perDay = Int64(allowanceBytes / 4096)
    return TokenRate(perThousandSeconds: max(1, perDay * 1000 / 86_400), burst: perDay)
  }

  // MARK: Catching up

  /// Follows the gossip as it falls behind and catches up.
  mutating func followCatchUp(now: Timestamp, into effects: inout [NodeEffect]) {
    guard hasWholeBook != hadWholeBook else { return }
    hadWholeBook = hasWholeBook
    if hasWholeBook {
      duties.stale.checkedAt = .zero
      matchAgain()
    } else if receipts.pricesMissingSince == nil {
      let since = min(gossip.feeds.latestTime, now) - ReceiptFetcher.marginMilliseconds
      receipts.pricesMissingSince = since
      effects.append(.changeHistory(.pricesMissing(since: since)))
    }
  }

  /// Has a peer asked for own receipts, if some may be missing.
  mutating func askForOwnReceipts(of peer: NodeID) {
    guard gossip.peer(peer)?.features.contains(.history) == true, missingOwnReceipts != nil else { return }
    receipts.ownSources.removeAll { [gossip] in $0 == peer || gossip.peer($0) == nil }
    receipts.ownSources.append(peer)
  }

  /// When own trades may have settled of which no held entry tells: before the own feed's copy begins, and while a maker
  /// whose feed has been pruned since owed an answer.
  private var missingOwnReceipts: ClosedRange<Timestamp>? {
    let proposals = exchange.authors[own]?.state.proposals.values.map(\.signed.statement) ?? []
    var moments = proposals.filter { !$0.isCutout && !isHeldWithoutGap($0) }.flatMap {
      [$0.deadline - ReceiptFetcher.marginMilliseconds, $0.deadline]
    }
    if let feed = gossip.feeds.feed(of: own), feed.base > 0 { moments += [.zero, feed.startTime] }
    guard let first = moments.min(), let last = moments.max() else { return nil }
    return first...last
  }

  /// Gives up a transfer that has stalled, and begins the next one.
  mutating func fetchReceipts(now: Timestamp, into effects: inout [NodeEffect]) {
    if let transfer = receipts.transfer {
      guard transfer.deadline <= now || gossip.peer(transfer.peer)?.connection != transfer.connection else { return }
      abandonTransfer()
    }
    if hasWholeBook, let since = receipts.pricesMissingSince {
      let start = max(since, now - Retention.recentPriceMilliseconds)
      let deadline = receipts.pricesDeadline ?? now + ReceiptFetcher.longestMilliseconds
      receipts.pricesDeadline = deadline
      if now < deadline, let peer = priceSource {
        return ask(peer, ReceiptRequest(time: max(start, .zero), isOwn: false), until: now, now: now, into: &effects)
      }
      finishPrices(hasFailed: !receipts.failedPeers.isEmpty, now: now, into: &effects)
    }
    while !receipts.ownSources.isEmpty {
      guard let peer = gossip.peer(receipts.ownSources.removeFirst()), let span = missingOwnReceipts else { continue }
      let request = ReceiptRequest(time: max(span.lowerBound, .zero), isOwn: true)
      return ask(peer, request, until: span.upperBound, now: now, into: &effects)
    }
  }

  /// The peer to ask for prices: one that this node chose, and of those the one that it has had for longest.
  private var priceSource: Peer? {
    guard gossip.features.contains(.history) else { return nil }
    let able = gossip.neighbours.filter { $0.features.contains(.history) && !receipts.failedPeers.contains($0.node) }
    let dialled = able.filter { $0.direction == .outbound }
    return (dialled.isEmpty ? able : dialled).min { $0.connectedAt < $1.connectedAt }
  }

  private mutating func ask(
    _ peer: Peer, _ request: ReceiptRequest, until end: Timestamp, now: Timestamp, into effects: inout [NodeEffect]
  ) {
    receipts.transfer = ReceiptFetcher.Transfer(
      peer: peer.node, connection: peer.connection, request: request, end: end,
      deadline: now + ReceiptFetcher.answerMilliseconds)
    effects.append(.send(connection: peer.connection, message: request.message, priority: .answer))
  }

  private mutating func abandonTransfer() {
    if let transfer = receipts.transfer, !transfer.request.isOwn { receipts.failedPeers.insert(transfer.peer) }
    receipts.transfer = nil
  }

  private mutating func finishPrices(hasFailed: Bool, now: Timestamp, into effects: inout [NodeEffect]) {
    let missedFrom = max(receipts.pricesMissingSince ?? now, .zero)
    let knownFrom = hasFailed ? now : now - Retention.recentPriceMilliseconds
    let isFirstNode = hasNobodyToAsk && missedFrom == .zero
    if missedFrom < knownFrom, !isFirstNode {
      receipts.noteUnknown(missedFrom..<knownFrom)
      effects.append(.changeHistory(.unknownPeriods(receipts.unknownPeriods)))
    }
    receipts.pricesMissingSince = nil
    receipts.pricesDeadline = nil
    receipts.failedPeers = []
    effects.append(.changeHistory(.pricesMissing(since: nil)))
  }

  // MARK: Messages

  mutating func heardReceipts(
    _ bytes: [UInt8], on connection: UInt64, from peer: NodeID, into effects: inout [NodeEffect]
  ) {
    switch ReceiptMessage(decoding: bytes) {
    case .request(var request)?:
      request.readsInterruptible = gossip.peer(peer)?.features.contains(.interruptible) == true
      effects.append(.queryHistory(.serveReceipts(request, to: peer, connection: connection)))
    case .page(let page)? where receipts.transfer?.connection == connection && receipts.transfer?.isVerifying == false:
      receipts.transfer?.isVerifying = true
      effects.append(.verifyReceipts(page, connection: connection))
    case .page?, nil: break
    }
  }

  /// Takes the trades of a page, and asks for the next one.
  ///
  /// - Parameter trades: nil if a receipt was invalid.
  mutating func receiptsVerified(
    _ trades: [Trade]?, connection: UInt64, now: Timestamp, into effects: inout [NodeEffect]
  ) {
    guard let transfer = receipts.transfer, transfer.connection == connection, let peer = gossip.peer(transfer.peer)
    else { return }
    guard let trades else { return abandonTransfer() }
    var request = transfer.request
    for trade in trades {
      guard let price = trade.settlement, (price.time, price.id) > (request.time, request.trade),
        !request.isOwn || price.provider == own || price.buyer == own
      else { return abandonTransfer() }
      request.time = price.time
      request.trade = price.id
      if price.time <= transfer.end { take(trade, price: price, now: now, into: &effects) }
    }
    let isOverdue = !request.isOwn && receipts.pricesDeadline ?? .zero <= now
    guard trades.isEmpty || request.time > transfer.end || isOverdue else {
      return ask(peer, request, until: transfer.end, now: now, into: &effects)
    }
    receipts.transfer = nil
    if !request.isOwn, hasWholeBook { finishPrices(hasFailed: isOverdue, now: now, into: &effects) }
  }

  private mutating func take(_ trade: Trade, price: SettledTrade, now: Timestamp, into effects: inout [NodeEffect]) {
    guard price.provider == own || price.buyer == own else {
      // What the feeds say of a trade counts more, and only they show whether a fraud's trade is disputed.
      let isJudged = exchange.frozen.contains(price.provider) || exchange.frozen.contains(price.buyer)
      guard exchange.ledger[trade.id]?.settlement == nil, !isJudged, !exchange.ledger.tape.contains(price) else {
        return
      }
      exchange.ledger.tape.replace(nil, by: price)
      return store(trade, isNew: true, now: now, into: &effects)
    }
    guard exchange.ledger[trade.id]?.state != .settled, let receipt = trade.receipt else { return }
    var changes: [Change] = []
    exchange.note(exchange.ledger.adopt(trade, as: own), into: &changes)
    consider(changes)
    effects.append(.changeHistory(.keepTrade(price, KeptReceipt(receipt, expiry: nil, isRecovered: true))))
  }
}
