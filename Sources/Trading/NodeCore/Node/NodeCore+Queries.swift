import Gossip
import Market
import NodeCrypto
import OrderBook
import Settlement

/// What people and programs ask the node. Only caches change here.
extension NodeCore {
  /// The sizes of what peers can make grow, with their limits.
  public var gauges: [Gauge] {
    gossip.gauges + [
      Gauge("strangers_watched", frauds.strangerCount, limit: FraudWatch.maximumStrangers)
    ]
  }

  /// Whether this node knows no other: it is the first of its market.
  public var hasNobodyToAsk: Bool { gossip.hasNobodyToAsk }

  /// The GPUs in this node's open offers, including those that are sold. Both tiers offer the same GPUs, so they are
  /// not added up. O(own open orders).
  public var ownOfferedGPUs: Int64 { max(exchange.offeredGPUs(of: .firm), exchange.offeredGPUs(of: .interruptible)) }

  /// The most changes of the book that are hashed for one summary. That takes some milliseconds, in which nothing else
  /// happens.
  static let changesPerSummary = 1024

  /// What this node tells its peers of itself. While more of the book has changed than can be hashed at once, it
  /// repeats the last summary, which was true at an earlier moment.
  public mutating func summary() -> Summary {
    if trader.advanceDigest(by: Self.changesPerSummary) {
      lastSummary = Summary(
        bookDigest: trader.digest(), bookTime: gossip.feeds.latestTime, feeds: UInt64(gossip.feeds.count),
        entries: UInt64(gossip.feeds.entryCount),
        orders: UInt64(exchange.book.openCount(.offer) + exchange.book.openCount(.bid)))
    }
    return lastSummary
  }

  /// Hashes changes of at most so many orders of the book, if there are more than one summary hashes. To be called when
  /// there is nothing else to do.
  ///
  /// - Returns: whether the next summary will be up to date.
  public mutating func reduceDigestBacklog(by orders: Int) -> Bool {
    guard exchange.book.digestBacklog > Self.changesPerSummary else { return true }
    return trader.advanceDigest(by: orders)
  }

  /// The digest of the book; nil while more of the book has changed than can be hashed at once.
  public mutating func presentBookDigest() -> Digest? {
    exchange.book.digestBacklog <= Self.changesPerSummary ? trader.digest() : nil
  }

  /// The digest of the book, however long that takes.
  public mutating func bookDigest() -> Digest { trader.digest() }

  public var book: OrderBook { exchange.book }

  /// The trades.
  public var tradeTable: TradeTable { exchange.tradeTable }

  /// Our open purchase: its id, its bid, the number of its legs and of those that are accepted, and the last moment
  /// in which it can be confirmed.
  public var openPurchase: (id: PurchaseID, bid: OrderID, legs: Int, accepted: Int, confirmBy: Timestamp)? {
    exchange.authors[own]?.state.purchase.map { purchase in
      (
        purchase.id, purchase.bid, purchase.legs.count,
        purchase.trades.count { exchange.tradeTable[$0]?.state == .held }, purchase.confirmBy
      )
    }
  }

  /// How many trades of an order are proposed and not decided.
  public func undecidedCount(of order: OrderID) -> Int {
    exchange.tradeTable.trades(of: order).count { id in
      let state = exchange.tradeTable[id]?.state
      return state == .proposed || state == .held
    }
  }

  /// Whether each trade of an order is decided, and may be shown as that.
  public func hasOutcome(_ order: OrderID) -> Bool {
    undecidedCount(of: order) == 0 && tradeTable.trades(of: order).compactMap { tradeTable[$0] }.allSatisfy(isPublished)
  }

  /// Whether one of our bids waits until the open purchase is decided.
  public func isWaitingForPurchase(_ id: OrderID) -> Bool { trader.matching.waiting.contains(id) }

  /// Whether all signatures of a trade may be shown. One of ours may not before its entry is on disk, since a crash
  /// could still undo it.
  public func isPublished(_ trade: Trade) -> Bool {
    guard let acceptance = trade.acceptance?.statement else { return true }
    if trade.terms.maker == own, acceptance.sequence > gossip.publishedOwnSequence { return false }
    guard trade.terms.taker == own, let confirmation = trade.confirmation?.statement else { return true }
    return confirmation.sequence <= gossip.publishedOwnSequence
  }

  /// The public records by node. A node of which there is nothing to say has none.
  public var records: [NodeID: PublicRecord] { exchange.records }

  /// The public record of a node, with the proofs of fraud against it.
  public func record(of node: NodeID) -> PublicRecord { exchange.record(of: node) }

  /// This node's settled trades and the GPUs in its open orders, which are limited for newcomers; nil if it is not a
  /// newcomer any more.
  public func newcomer(now: Timestamp) -> (settled: Int, openGPUs: Int64)? {
    var state = exchange.authors[own]?.state ?? AuthorState()
    guard state.counts.settled < genesis.limits.newcomerTrades else { return nil }
    state.expire(at: now)
    // The node cancels these when it needs their room.
    for bid in exchange.boughtBids { _ = state.orders.cancel(bid) }
    return (state.counts.settled, state.orders.gpus)
  }

  /// Authors with a checkpoint that contradicts their entries, ascending. Their orders are not taken.
  public var doubtedAuthors: [NodeID] { gossip.feeds.authors(where: \.isDoubted).sorted() }

  /// Whether a settled trade is disputed: its receipt is valid, but the order's owner is a proven fraud and sold the
  /// same GPUs to others who come first.
  public func isDisputed(_ trade: Trade) -> Bool { exchange.isDisputed(trade, feeds: gossip.feeds) }

  /// Settled trades that market data has to leave out, with their times: disputed ones, and those that are not on disk
  /// yet.
  ///
  /// - Complexity: O(1), unless a feed is frozen or one of our entries is under way: then O(n log n) in the trades of the
  ///   classes and the span.
  public func withheldTrades(
    of gpuClasses: [String], from start: Timestamp, until end: Timestamp
  ) -> [TradeID: Timestamp] {
    guard outbox.inFlight != nil || gossip.feeds.frozenCount > 0 else { return [:] }
    let trades = gpuClasses.flatMap { exchange.tradeTable.tape.trades(of: $0, from: start, until: end) }
    return trades.reduce(into: [:]) { withheld, settled in
      guard let trade = exchange.tradeTable[settled.id], !isPublished(trade) || isDisputed(trade) else { return }
      withheld[settled.id] = settled.time
    }
  }

  /// How much of the allowance for new keys is in use.
  public var newKeyUsage: NewKeyUsage { gossip.newKeyUsage }

  /// The feeds in memory.
  public var feeds: Feeds { gossip.feeds }

  /// The connected peers, ascending by node.
  public var peers: [Peer] { gossip.connectedPeers }
  /// The nodes that this one has lately refused as too old, or that have refused it.
  public var versionConflicts: VersionConflicts { gossip.versionConflicts }

  /// The connected peer with this id.
  public func peer(_ node: NodeID) -> Peer? { gossip.peer(node) }

  /// Where a node can be dialled, as far as that is known.
  public func address(of node: NodeID) -> PeerAddress? { gossip.address(of: node) }

  /// The addresses to keep over a restart, the most trusted first.
  public var keptAddresses: [(address: PeerAddress, node: NodeID)] { gossip.keptAddresses }

  /// The proofs of fraud, ascending by author.
  public var fraudProofs: [FraudProof] { gossip.fraudProofs }

  /// The number of own trades that are not decided, or of which the decision or its receipt is not on disk yet.
  public var undecidedCount: Int {
    trader.taker.sent.count + trader.maker.received.toDecide.count + trader.taker.receipts.count
      + trader.taker.release.count
      + (outbox.inFlight?.counterparties.isEmpty == false ? 1 : 0)
  }

  /// The trades of one of our orders that wait for the answer of another node, by their deadlines.
  public func unanswered(of order: OrderID) -> [Trade] {
    exchange.tradeTable.trades(of: order).compactMap { exchange.tradeTable[$0] }
      .filter { $0.state == .proposed && $0.terms.taker == own && $0.terms.takerOrder == order }
      .sorted { ($0.terms.deadline, $0.id) < ($1.terms.deadline, $1.id) }
  }

  /// Whether the pieces of an own split bid may lie apart; nil for any other order.
  public func mayLieApart(_ id: OrderID) -> Bool? { trader.pieces.mayLieApart(id, in: exchange) }

  /// Whether the owner has paused trading.
  public var isPaused: Bool { trader.isPaused }

  // MARK: Searching the book

  /// How many counter-orders each condition rules out for an order; nil if the order is not in the book.
  public mutating func explain(_ id: OrderID, now: Timestamp) -> MatchExplanation? {
    trader.explain(id, feeds: gossip.feeds, peers: gossip.peers, now: now)
  }

  /// What a bid would get if this node placed it now. Places nothing.
  ///
  /// - Parameters:
  ///   - isApart: whether the pieces of a split bid may lie apart.
  ///   - skipped: providers whose offers are left out.
  /// - Complexity: that of ``OrderBook/quote(_:context:)`` and O(feeds).
  public func quote(_ bid: Bid, isApart: Bool = false, skipping skipped: Set<NodeID> = [], now: Timestamp) -> Quote {
    trader.search(among: gossip.peers).quote(
      bid, isApart: isApart, skipping: skipped, in: exchange, feeds: gossip.feeds, now: now)
  }

  /// The price at which one of our orders would trade now; nil unless its price is the only obstacle.
  public func matchingPrice(for id: OrderID, now: Timestamp) -> Price? {
    trader.search(among: gossip.peers).matchingPrice(for: id, in: exchange, feeds: gossip.feeds, now: now)
  }

  /// What a provider's hours would fetch if it offered them now. Places nothing.
  ///
  /// - Parameters:
  ///   - ownOffers: the offers of these very hours, which say nothing about their value.
  ///   - parties: the nodes that have a stake in the result. Their orders do not count.
  public func valuation(
    of hours: [OfferBlock], gpuClass: GPUClassIndex, provider: NodeID, ownOffers: [OrderID], parties: Set<NodeID>,
    now: Timestamp
  ) -> Valuation {
    appraiser.valuation(
      of: hours, gpuClass: gpuClass, provider: provider, ownOffers: ownOffers, parties: parties, now: now)
  }

  /// The trades that one of our offers would make if it were placed now.
  public func sales(ifPlacing offer: Offer, now: Timestamp) -> [Match] {
    let hours = StepCalendar([OfferBlock(gpus: Int64(offer.gpus), slots: offer.window)])
    return appraiser.bids(taking: hours, of: offer, by: own, ignoring: ownersNotTaken(now: now), now: now)
  }

  private var appraiser: Appraiser {
    Appraiser(exchange: exchange, feeds: gossip.feeds, search: trader.search(among: gossip.peers))
  }

  // MARK: Supply

  /// What the owner demands of new offers of this node.
  public var offerPolicy: OfferPolicy { trader.inventory.offerPolicy }

  /// The GPUs of this node's machines, and the sales that hold them.
  public var machine: MachineCapacity { trader.inventory.machine }

  /// This node's offers, held against its machines.
  public var ownOffers: OwnOffers { trader.ownOffers }

  /// What is to be done about suspended offers.
  public var resumption: OfferResumption { OfferResumption(offers: ownOffers) }

  /// What is to be done about hours that are sold for others.
  public var resales: OfferResales { OfferResales(offers: ownOffers) }

  /// The sales that have waited too long for their buyers, ascending. There are none unless the node is running.
  public func lapsedReservations(now: Timestamp) -> [TradeID] {
    state == .running ? ownOffers.lapsedReservations(now: now) : []
  }

  /// A provider's offers in both tiers.
  public func tiers(of provider: NodeID) -> ProviderTiers { ProviderTiers(provider: provider, exchange: exchange) }
}
