import Gossip
import Market
import MarketData
import NodeCrypto
import Settlement
import Wire

/// Which receipts a node is still missing, and whom it is asking for them. It asks one peer at a time.
///
/// Feeds are short, so a node that was away has missed trades. It needs the last day's for the spot index. A node whose
/// own feed came back pruned also needs those of its own trades.
struct ReceiptFetcher: Sendable {
  /// The pages that one peer is being asked for.
  struct Transfer: Sendable {
    let peer: NodeID
    let connection: ConnectionID
    var request: ReceiptRequest
    /// Later receipts are not needed.
    let end: Timestamp
    var deadline: Timestamp
    /// Whether a received page is being verified.
    var isVerifying = false
  }

  /// What has become of the prices that were missed during a rest.
  enum RestPrices {
    case deferred
    case requested
    /// Also if the node has never rested.
    case fetched
  }

  static let answerMilliseconds: TimeSpan = 10_000
  /// Prices are fetched for no longer than this, however many pages a peer comes up with.
  static let longestMilliseconds: TimeSpan = 600_000
  /// Trades can have been under way for this long before the last entry that a node saw.
  static let marginMilliseconds: TimeSpan = 600_000
  private static let maximumUnknownPeriods: Int = 32

  /// From when on prices are missing; nil when none are.
  private(set) var pricesMissingSince: Timestamp?
  private(set) var restPrices: RestPrices = .fetched
  /// When the node gives up on them; nil until it has begun to ask.
  private var pricesDeadline: Timestamp?
  /// The peers that have been asked for them in vain.
  private var failedPeers: Set<NodeID> = []
  /// The peers that are still to be asked for own receipts.
  private var ownSources: [NodeID] = []
  private var transfer: Transfer?
  /// The periods whose trades may be missing for good, ascending.
  private(set) var unknownPeriods: [Range<Timestamp>] = []

  var nextDue: Timestamp? { transfer?.deadline }
  var isIdle: Bool { transfer == nil && !wantsPrices && ownSources.isEmpty }
  var wantsPrices: Bool { pricesMissingSince != nil && restPrices != .deferred }

  mutating func restore(pricesMissingSince since: Timestamp?) { pricesMissingSince = since }

  mutating func restore(unknownPeriods periods: [Range<Timestamp>]) { unknownPeriods = periods }

  /// Notes that the node may miss trades from now on.
  mutating func fallBehind(lastEntry: Timestamp, now: Timestamp, into effects: inout [NodeEffect]) {
    guard pricesMissingSince == nil else { return }
    let since = min(lastEntry, now) - Self.marginMilliseconds
    pricesMissingSince = since
    effects.append(.changeHistory(.pricesMissing(since: since)))
  }

  /// Stops asking, and leaves prices missing until ``requestPrices()``.
  mutating func deferPrices() {
    restPrices = .deferred
    pricesDeadline = nil
    failedPeers = []
    ownSources = []
    transfer = nil
  }

  mutating func requestPrices() {
    if restPrices == .deferred { restPrices = .requested }
  }

  // MARK: Asking

  /// Has a peer asked for own receipts, if some may be missing.
  mutating func askForOwnReceipts(of peer: NodeID, in exchange: Exchange, gossip: some ReceiptSources) {
    guard gossip.peer(peer)?.features.contains(.history) == true,
      missingOwnReceipts(in: exchange, feeds: gossip.feeds) != nil
    else { return }
    ownSources.removeAll { $0 == peer || gossip.peer($0) == nil }
    ownSources.append(peer)
  }

  /// When own trades may have settled of which no held entry tells: before our feed's copy begins, and while a maker
  /// whose feed has been pruned since owed an answer.
  private func missingOwnReceipts(in exchange: Exchange, feeds: Feeds) -> ClosedRange<Timestamp>? {
    let proposals = exchange.authors[exchange.own]?.state.proposals.values.map(\.signed.statement) ?? []
    var moments = proposals.filter { !$0.isCutout && !feeds.isHeldWithoutGap($0) }.flatMap {
      [$0.deadline - Self.marginMilliseconds, $0.deadline]
    }
    if let feed = feeds.feed(of: exchange.own), feed.base > 0 { moments += [.zero, feed.startTime] }
    guard let first = moments.min(), let last = moments.max() else { return nil }
    return first...last
  }

  /// Gives up a transfer that has stalled, and begins the next one.
  mutating func proceed(
    in exchange: Exchange, gossip: some ReceiptSources, now: Timestamp, into effects: inout [NodeEffect]
  ) {
    if let transfer {
      guard transfer.deadline <= now || gossip.peer(transfer.peer)?.connection != transfer.connection else { return }
      abandonTransfer()
    }
    if gossip.isCaughtUp, wantsPrices, let since = pricesMissingSince {
      let start = max(since, now - Retention.recentPriceMilliseconds)
      let deadline = pricesDeadline ?? now + Self.longestMilliseconds
      pricesDeadline = deadline
      if now < deadline, let peer = priceSource(in: gossip) {
        return ask(peer, ReceiptRequest(time: max(start, .zero), isOwn: false), until: now, now: now, into: &effects)
      }
      finishPrices(hasFailed: !failedPeers.isEmpty, gossip: gossip, now: now, into: &effects)
    }
    while !ownSources.isEmpty {
      guard let peer = gossip.peer(ownSources.removeFirst()),
        let span = missingOwnReceipts(in: exchange, feeds: gossip.feeds)
      else { continue }
      let request = ReceiptRequest(time: max(span.lowerBound, .zero), isOwn: true)
      return ask(peer, request, until: span.upperBound, now: now, into: &effects)
    }
  }

  /// The peer to ask for prices: one that this node chose, and of those the one that it has had for longest.
  private func priceSource(in gossip: some ReceiptSources) -> Peer? {
    let able = gossip.neighbours.filter { $0.features.contains(.history) && !failedPeers.contains($0.node) }
    let dialled = able.filter { $0.direction == .outbound }
    return (dialled.isEmpty ? able : dialled).min { $0.connectedAt < $1.connectedAt }
  }

  private mutating func ask(
    _ peer: Peer, _ request: ReceiptRequest, until end: Timestamp, now: Timestamp, into effects: inout [NodeEffect]
  ) {
    transfer = Transfer(
      peer: peer.node, connection: peer.connection, request: request, end: end,
      deadline: now + Self.answerMilliseconds)
    effects.append(.send(connection: peer.connection, message: request.message, priority: .answer))
  }

  private mutating func abandonTransfer() {
    if let transfer, !transfer.request.isOwn { failedPeers.insert(transfer.peer) }
    transfer = nil
  }

  private mutating func finishPrices(
    hasFailed: Bool, gossip: some ReceiptSources, now: Timestamp, into effects: inout [NodeEffect]
  ) {
    let missedFrom = max(pricesMissingSince ?? now, .zero)
    let knownFrom = hasFailed ? now : now - Retention.recentPriceMilliseconds
    let isFirstNode = gossip.hasNobodyToAsk && missedFrom == .zero
    if missedFrom < knownFrom, !isFirstNode {
      noteUnknown(missedFrom..<knownFrom)
      effects.append(.changeHistory(.unknownPeriods(unknownPeriods)))
    }
    pricesMissingSince = nil
    restPrices = .fetched
    pricesDeadline = nil
    failedPeers = []
    effects.append(.changeHistory(.pricesMissing(since: nil)))
  }

  // MARK: Answers

  /// Takes a request for receipts, or a page of them.
  mutating func heard(
    _ bytes: [UInt8], on connection: ConnectionID, from node: NodeID, into effects: inout [NodeEffect]
  ) {
    switch ReceiptMessage(decoding: bytes) {
    case .request(let request)?:
      effects.append(.queryHistory(.serveReceipts(request, to: node, connection: connection)))
    case .page(let page)? where transfer?.connection == connection && transfer?.isVerifying == false:
      transfer?.isVerifying = true
      effects.append(.verifyReceipts(page, connection: connection))
    case .page?, nil: break
    }
  }

  /// Takes a page that has been verified, and asks for the next one.
  ///
  /// - Parameter trades: nil if a receipt was invalid.
  /// - Returns: the trades that were asked for. They must be stored before the effects are carried out.
  mutating func verified(
    _ trades: [Trade]?, on connection: ConnectionID, gossip: some ReceiptSources, now: Timestamp,
    into effects: inout [NodeEffect]
  ) -> [Trade] {
    guard let transfer, transfer.connection == connection, let peer = gossip.peer(transfer.peer) else { return [] }
    var request = transfer.request
    var wanted: [Trade] = []
    var isValid = trades != nil
    for trade in trades ?? [] {
      guard let price = trade.settlement, (price.time, price.id) > (request.time, request.trade),
        !request.isOwn || price.provider == gossip.own || price.buyer == gossip.own
      else {
        isValid = false
        break
      }
      request.time = price.time
      request.trade = price.id
      if price.time <= transfer.end { wanted.append(trade) }
    }

    let isOverdue = !request.isOwn && pricesDeadline ?? .zero <= now
    if !isValid {
      abandonTransfer()
    } else if trades?.isEmpty == true || request.time > transfer.end || isOverdue {
      self.transfer = nil
      if !request.isOwn, gossip.isCaughtUp {
        finishPrices(hasFailed: isOverdue, gossip: gossip, now: now, into: &effects)
      }
    } else {
      ask(peer, request, until: transfer.end, now: now, into: &effects)
    }
    return wanted
  }

  /// Adds a period that ends after all others. Of too many, the oldest two become one.
  mutating func noteUnknown(_ period: Range<Timestamp>) {
    var start = period.lowerBound
    while let last = unknownPeriods.last, last.upperBound >= start {
      start = min(start, unknownPeriods.removeLast().lowerBound)
    }
    unknownPeriods.append(start..<period.upperBound)
    guard unknownPeriods.count > Self.maximumUnknownPeriods else { return }
    let oldest = unknownPeriods.removeFirst()
    unknownPeriods[0] = oldest.lowerBound..<unknownPeriods[0].upperBound
  }
}
