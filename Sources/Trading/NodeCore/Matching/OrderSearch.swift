import Gossip
import Market
import NodeCrypto
import OrderBook
import Settlement

/// Finds the trades that this node may propose for its orders. It changes only the book's caches.
///
/// It is a view of one moment. Keeping it while the node changes copies the parts that it reads.
struct OrderSearch {
  /// How many starts are tried for a group. The caller knows from the book when the machines are free.
  private static let maximumGroupStarts: Int64 = 16

  let maximumLegs: Int
  let sent: ProposalWindows
  let matching: OwnMatching
  let pieces: PieceRules
  let roster: Roster
  let credit: CreditGate
  let peers: PeerTable

  // MARK: Contexts

  func context(at time: Timestamp, staleOwners: Set<NodeID>, excluding tried: Set<OrderID>, in exchange: Exchange)
    -> MatchContext
  {
    let genesis = exchange.genesis
    let avoided = roster.silent.avoided
    return MatchContext(
      earliestStart: genesis.slot(startingFrom: time + genesis.limits.proposalMilliseconds),
      earliestPurchaseStart: genesis.slot(startingFrom: time + 2 * genesis.limits.proposalMilliseconds),
      maximumLegs: maximumLegs, staleOwners: avoided.isEmpty ? staleOwners : staleOwners.union(avoided),
      triedOrders: tried, records: exchange.records, predecessors: exchange.predecessors)
  }

  /// What matching one of our orders depends on.
  ///
  /// - Parameter joined: an offer that it may take from although proposals to that offer are open.
  func context(for id: OrderID, joining joined: OrderID? = nil, at time: Timestamp, in exchange: Exchange)
    -> MatchContext
  {
    var excluded = sent.orders
    if let joined { excluded.remove(joined) }
    for (pair, _) in matching.failures where pair.own == id { excluded.insert(pair.counter) }
    let isOffer = exchange.ownOrders[id]?.order.side == .offer
    var skippedOwners = roster.stale.owners
    if !isOffer, !credit.limits.providers.isEmpty { skippedOwners.formUnion(credit.limits.providers) }
    if let order = exchange.ownOrders[id]?.order.body { skippedOwners.formUnion(roster.absentOwners(for: order)) }
    var context = context(at: time, staleOwners: skippedOwners, excluding: excluded, in: exchange)
    if isOffer { context.allowances = credit.buyerAllowances(slotSeconds: exchange.genesis.slotMilliseconds.seconds) }
    if let joined {
      // The offer's calendar shows a trade only once its owner has accepted it.
      let proposed = sent.proposals(to: joined).sorted().compactMap { exchange.tradeTable[$0]?.terms }
      context.pending = proposed.compactMap(exchange.genesis.sold)
    }
    context.hours = pieces.pieceHours(of: id, in: exchange)
    return context
  }

  /// The same without the last resorts, if the order can do without them.
  private func preferredContext(
    for id: OrderID, joining joined: OrderID? = nil, at time: Timestamp, in exchange: inout Exchange
  ) -> MatchContext {
    let context = context(for: id, joining: joined, at: time, in: exchange)
    guard let order = exchange.ownOrders[id]?.order.body else { return context }
    let lastResorts = roster.lastResorts(for: order, now: time)
    guard !lastResorts.isEmpty else { return context }
    var preferred = context
    preferred.staleOwners.formUnion(lastResorts)
    if let alternative = exchange.book.match(id, context: preferred) {
      let best = exchange.book.match(id, context: context)
      return deservesAnotherTry(best, before: alternative, in: exchange.book) ? context : preferred
    }
    return exchange.book.purchase(id, context: preferred).isEmpty ? context : preferred
  }

  /// Another failure would cost nothing, so a provider that has failed is better than waiting for someone else.
  private func deservesAnotherTry(_ match: Match?, before alternative: Match?, in book: OrderBook) -> Bool {
    guard let match, let alternative, let provider = book.order(match.maker)?.owner else { return false }
    let isReachable = roster.presence(of: provider, among: peers) != .unreachable
    return isReachable && match.slots.start + 1 < alternative.slots.start
  }

  /// The context without the other offers of the provider that has these; nil if none of them is in the book.
  private func narrow(_ context: MatchContext, to offers: [OrderID], in book: OrderBook) -> MatchContext? {
    guard let provider = offers.lazy.compactMap(book.order).first?.owner else { return nil }
    var narrowed = context
    narrowed.triedOrders.formUnion(Set(book.orders(ownedBy: provider).map(\.id)).subtracting(offers))
    return narrowed
  }

  // MARK: Matches

  /// The next single trade of one of our orders.
  func nextMatch(for id: OrderID, joining joined: OrderID?, at time: Timestamp, in exchange: inout Exchange) -> Match? {
    let context = preferredContext(for: id, joining: joined, at: time, in: &exchange)
    guard let placement = matching.placements[id] else { return exchange.book.match(id, context: context) }
    // A group is bought in one purchase or not at all.
    guard placement.leases == 1 else { return nil }
    let narrowed = narrow(context, to: placement.preferredOffers, in: exchange.book)
    return narrowed.flatMap { exchange.book.match(id, context: $0) } ?? exchange.book.match(id, context: context)
  }

  /// The matches that fill a split bid together.
  func purchase(for id: OrderID, at time: Timestamp, in exchange: inout Exchange) -> [Match] {
    if let placement = matching.placements[id], placement.leases > 1 {
      return groupMatches(for: id, placement: placement, at: time, in: &exchange)
    }
    let context = preferredContext(for: id, at: time, in: &exchange)
    return exchange.book.purchase(id, context: context)
  }

  /// One match for each lease of a group, each with another offer and all for the same hours; empty unless all of them
  /// can be had. An offer of a cluster sells one machine, so the leases get a machine each.
  private func groupMatches(for id: OrderID, placement: OrderPlacement, at time: Timestamp, in exchange: inout Exchange)
    -> [Match]
  {
    guard let whole = exchange.book.order(id), case .bid(var piece) = whole.body else { return [] }
    piece.gpus /= Int32(placement.leases)
    piece.minimumGPUs = piece.gpus
    var context = context(for: id, at: time, in: exchange)
    context.earliestStart = context.earliestPurchaseStart

    let window = piece.window
    let first = max(window.start, context.earliestStart)
    for start in (0..<Self.maximumGroupStarts).map({ first + $0 }) where start + piece.durationSlots <= window.end {
      piece.window = SlotRange(start: start, end: start + piece.durationSlots)
      let order = Order(id: id, priority: whole.priority, body: .bid(piece))
      var remaining = context
      var matches: [Match] = []
      while let match = bestMatch(for: order, preferring: placement.preferredOffers, context: remaining, in: &exchange)
      {
        matches.append(match)
        if matches.count == placement.leases { return matches }
        remaining.triedOrders.insert(match.offer)
      }
    }
    return []
  }

  private func bestMatch(
    for order: Order, preferring offers: [OrderID], context: MatchContext, in exchange: inout Exchange
  ) -> Match? {
    let preferred = narrow(context, to: offers, in: exchange.book).flatMap { exchange.match(asIf: order, context: $0) }
    return preferred ?? exchange.match(asIf: order, context: context)
  }

  /// The counter-order that a post-only order would take at once if it were in the book at `time`, with its price.
  ///
  /// Counter-orders count even if this node cannot take them just now because it waits for an answer about them.
  func taken(by order: Order, at time: Timestamp, in exchange: inout Exchange) -> (order: OrderID, price: Price)? {
    var expired: Set<OrderID> = []
    while true {
      let context = context(at: time, staleOwners: roster.stale.owners, excluding: expired, in: exchange)
      guard let match = exchange.match(asIf: order, context: context) else { return nil }
      if exchange.isOpen(match.maker, at: time) { return (match.maker, match.price) }
      expired.insert(match.maker)
    }
  }

  // MARK: Quotes

  /// What a bid would get if this node placed it now.
  func quote(
    _ bid: Bid, isApart: Bool, skipping skipped: Set<NodeID>, in exchange: Exchange, feeds: Feeds, now: Timestamp
  ) -> Quote {
    let order = trialOrder(.bid(bid), in: exchange, feeds: feeds, now: now)
    let unusable = unusableProviders(for: order, feeds: feeds, now: now).union(skipped)
    let anywhere = quote(order, isApart: isApart, without: unusable, in: exchange)
    let lastResorts = roster.lastResorts(for: order.body, now: now)
    let providers = (anywhere.cheapest + anywhere.soonest).compactMap { exchange.book.order($0.offer)?.owner }
    guard !lastResorts.isDisjoint(with: providers) else { return anywhere }
    let preferred = quote(order, isApart: isApart, without: unusable.union(lastResorts), in: exchange)
    func gpus(in quote: Quote) -> Int32 { quote.cheapest.reduce(0) { $0 + $1.gpus } }
    let isSooner = deservesAnotherTry(anywhere.cheapest.first, before: preferred.cheapest.first, in: exchange.book)
    return isSooner || gpus(in: preferred) < gpus(in: anywhere) ? anywhere : preferred
  }

  func chainSearch(for bid: Bid, in exchange: Exchange, feeds: Feeds, now: Timestamp) -> ChainSearch {
    let order = trialOrder(.bid(bid), in: exchange, feeds: feeds, now: now)
    let unusable = unusableProviders(for: order, feeds: feeds, now: now)
    let context = context(at: order.priority.time, staleOwners: unusable, excluding: sent.orders, in: exchange)
    return ChainSearch(order: order, context: context, exchange: exchange)
  }

  private func unusableProviders(for order: Order, feeds: Feeds, now: Timestamp) -> Set<NodeID> {
    roster.staleOwners(in: feeds, now: now).union(credit.limits.providers).union(roster.absentOwners(for: order.body))
  }

  func matchingPrice(for id: OrderID, in exchange: Exchange, feeds: Feeds, now: Timestamp) -> Price? {
    guard let state = exchange.book.state(of: id), state.isOpen else { return nil }
    let limits = exchange.genesis.limits
    switch state.order.body {
    case .bid(var bid):
      bid.price = Price(micros: limits.priceMicros)
      bid.gpus = state.remainingGPUs
      bid.minimumGPUs = min(bid.minimumGPUs, bid.gpus)
      let matches = quote(bid, isApart: pieces.isApart(id), skipping: [], in: exchange, feeds: feeds, now: now).cheapest
      return matches.map(\.price).max().flatMap { $0 > state.price ? $0 : nil }
    case .offer(var offer):
      offer.price = Price(micros: limits.priceTickMicros)
      let order = trialOrder(.offer(offer), in: exchange, feeds: feeds, now: now)
      guard let match = exchange.book.match(order, context: context(for: id, at: now, in: exchange)),
        state.calendar?.minimumFree(in: match.slots) ?? 0 >= match.gpus, match.price < state.price
      else { return nil }
      return match.price
    }
  }

  /// An order as it would be if this node placed it now.
  private func trialOrder(_ body: OrderBody, in exchange: Exchange, feeds: Feeds, now: Timestamp) -> Order {
    let head = feeds.head(of: exchange.own)
    let time = max(now, head.time)
    let position = OperationPosition(author: exchange.own, time: time, sequence: head.sequence + 1, index: 0)
    return Order(id: position.orderID(network: exchange.genesis.networkID), priority: position.priority, body: body)
  }

  private func quote(_ order: Order, isApart: Bool, without owners: Set<NodeID>, in exchange: Exchange) -> Quote {
    let time = order.priority.time
    var excluded = sent.orders
    while true {
      var context = context(at: time, staleOwners: owners, excluding: excluded, in: exchange)
      if order.body.isSplit, !isApart { context.hours = .together }
      let quote = exchange.book.quote(order, context: context)
      // The book keeps expired orders until some feed's time has passed their expiry.
      let expired = (quote.cheapest + quote.soonest).map(\.maker).filter { !exchange.isOpen($0, at: time) }
      if expired.isEmpty { return quote }
      excluded.formUnion(expired)
    }
  }
}
