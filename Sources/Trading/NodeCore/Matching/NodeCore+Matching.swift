import Gossip
import Market
import NodeCrypto
import OrderBook
import Settlement

/// Matching this node's orders with others', and proposing the trades that come of it.
extension NodeCore {
  /// Matches the own orders that are due or wait for a reopened counter-order, the earliest first, and proposes trades.
  mutating func matchAll(_ builder: inout EntryBuilder, now: Timestamp) {
    guard !duties.matching.due.isEmpty || !duties.matching.reopened.isEmpty else { return }
    refreshStaleOwners(now: now)
    let due = duties.matching.due.sorted()
    var queue = MatchQueue(due.map { MatchQueue.Turn(order: $0, priority: priority(of: $0)) })
    for counter in duties.matching.reopened.sorted() {
      let waiting = exchange.book.counterOrders(crossing: counter, ownedBy: own)
      advance(MatchQueue.WaitingLine(counter: counter, orders: waiting[...]), in: &queue)
    }
    var visited = Set<OrderID>(minimumCapacity: due.count)
    while builder.hasRoom, let turn = queue.popFirst() {
      let joined = turn.line.flatMap { canJoinProposals(turn.order, to: $0.counter) ? $0.counter : nil }
      if visited.insert(turn.order).inserted || joined != nil {
        // It stays due if the entry fills up before it is done.
        duties.matching.match(turn.order)
        match(turn.order, joining: joined, &builder)
      }
      if let line = turn.line { advance(line, in: &queue) }
    }
  }

  /// Gives the next order of a line its turn. The line ends at an order that has to wait for the counter-order's answers.
  private mutating func advance(_ line: MatchQueue.WaitingLine, in queue: inout MatchQueue) {
    var line = line
    let isFree = !duties.sent.windows.orders.contains(line.counter)
    guard let next = line.orders.popFirst(), isFree || canJoinProposals(next, to: line.counter) else {
      duties.matching.endLine(for: line.counter)
      duties.sent.windows.resetIfIdle(line.counter)
      return
    }
    queue.insert(MatchQueue.Turn(order: next, priority: priority(of: next), line: line))
  }

  /// Whether a counter-order has open proposals, and an own order may add one. Only a bid in one piece may.
  private func canJoinProposals(_ id: OrderID, to counter: OrderID) -> Bool {
    guard duties.sent.windows.orders.contains(counter), duties.sent.windows.hasRoom(for: counter),
      let body = exchange.ownOrders[id]?.order.body
    else { return false }
    return body.side == .bid && !body.isSplit
  }

  /// Proposes trades for an own order until it has no more matches or the entry is full.
  private mutating func match(_ id: OrderID, joining joined: OrderID?, _ builder: inout EntryBuilder) {
    guard hasWholeBook || duties.matching.placements[id]?.allowsPartialMarket == true else {
      return duties.matching.postpone(id)
    }
    while builder.hasRoom {
      guard case .notSeveral = proposePurchase(id, &builder) else { return }
      guard isOpen(id, at: builder.time), machineAllowsTrading(id, at: builder.time),
        let match = nextMatch(for: id, context: preferredContext(for: id, joining: joined, at: builder.time)),
        let terms = terms(for: match, at: builder.time)
      else {
        duties.matching.matched(id)
        reviewImmediate(id)
        return
      }
      guard isOpen(match.maker, at: builder.time) else {
        // It has expired, so its owner would decline. The book keeps it until some feed's time has passed its expiry.
        duties.matching.failed(own: id, counter: match.maker, until: builder.time + genesis.limits.retryMilliseconds)
        continue
      }
      if exchange.ownOrders[id]?.order.body.isPostOnly == true {
        // Two parts of the network have met, and the order crosses one of the other part. A post-only order does not
        // take, so it is cancelled.
        write(.cancel(id), &builder)
        return
      }
      if awaitMakers(of: CollectionOfOne(match), for: id, now: builder.time) { return }
      write(.propose(terms.signed(by: identity, network: genesis.networkID)), &builder)
      builder.address(terms.maker)
    }
  }

  /// Cancels own immediate orders of which no trade is undecided any more.
  mutating func cancelSpent(_ builder: inout EntryBuilder) {
    for id in duties.matching.spent.sorted() where builder.hasRoom {
      if exchange.isLive(id, of: own) { write(.cancel(id), &builder) }
      duties.matching.left(id)
    }
  }

  private func priority(of id: OrderID) -> OrderPriority {
    exchange.ownOrders[id]?.order.priority
      ?? OrderPriority(time: .maximum, owner: own, sequence: .max, index: .max)
  }

  mutating func rematch(around id: OrderID, owner: NodeID) {
    if owner == own {
      duties.matching.match(id)
    } else {
      rematch(crossing: id)
    }
  }

  mutating func rematch(crossing id: OrderID) {
    // Most nodes hear of far more orders than they have.
    guard exchange.book.hasOrders(ownedBy: own) else { return }
    for order in exchange.book.counterOrders(crossing: id, ownedBy: own) { duties.matching.match(order) }
  }

  /// Matches the bids again that look at a record that has changed.
  mutating func rematch(aroundRecordOf node: NodeID) {
    for bid in duties.matching.recordBids { duties.matching.match(bid) }
    guard node == own else { return }
    let (before, now) = (duties.ownRecord, exchange.record(of: own))
    guard now != before else { return }
    duties.ownRecord = now
    // The results go into a set, so the order of this loop has no effect.
    for bid in exchange.recordBids {
      guard let body = exchange.book.order(bid)?.body, body.accepts(now), !body.accepts(before) else { continue }
      rematch(crossing: bid)
    }
  }

  /// What matching an own order depends on.
  ///
  /// - Parameter joined: an offer that it may take from although proposals to that offer are open.
  func matchContext(for id: OrderID, joining joined: OrderID? = nil, at time: Timestamp) -> MatchContext {
    var excluded = duties.sent.windows.orders
    if let joined { excluded.remove(joined) }
    for (pair, _) in duties.matching.failures where pair.own == id { excluded.insert(pair.counter) }
    let isOffer = exchange.ownOrders[id]?.order.side == .offer
    var skippedOwners = duties.stale.owners
    if !isOffer, !creditLimits.providers.isEmpty { skippedOwners.formUnion(creditLimits.providers) }
    if let order = exchange.ownOrders[id]?.order.body { skippedOwners.formUnion(absentOwners(for: order)) }
    var context = context(at: time, staleOwners: skippedOwners, excluding: excluded)
    if isOffer { context.allowances = buyerAllowances }
    if let joined {
      // The offer's calendar shows a trade only once its owner has accepted it.
      let proposed = duties.sent.windows.proposals(to: joined).sorted().compactMap { exchange.ledger[$0]?.terms }
      context.pending = proposed.compactMap(genesis.sold)
    }
    context.hours = pieceHours(of: id)
    return context
  }

  /// The same without the last resorts, if the order can do without them.
  mutating func preferredContext(for id: OrderID, joining joined: OrderID? = nil, at time: Timestamp) -> MatchContext {
    let context = matchContext(for: id, joining: joined, at: time)
    guard let order = exchange.ownOrders[id]?.order.body else { return context }
    let lastResorts = lastResorts(for: order, now: time)
    guard !lastResorts.isEmpty else { return context }
    var preferred = context
    preferred.staleOwners.formUnion(lastResorts)
    if let alternative = exchange.match(id, context: preferred) {
      let best = exchange.match(id, context: context)
      return deservesAnotherTry(best, before: alternative) ? context : preferred
    }
    return exchange.book.purchase(id, context: preferred).isEmpty ? context : preferred
  }

  func context(at time: Timestamp, staleOwners: Set<NodeID>, excluding tried: Set<OrderID>) -> MatchContext {
    let avoided = duties.silent.avoided
    return MatchContext(
      earliestStart: genesis.slot(startingFrom: time + genesis.limits.proposalMilliseconds),
      earliestPurchaseStart: genesis.slot(startingFrom: time + 2 * genesis.limits.proposalMilliseconds),
      maximumLegs: codec.maximumLegs, staleOwners: avoided.isEmpty ? staleOwners : staleOwners.union(avoided),
      triedOrders: tried,
      records: exchange.records, predecessors: exchange.predecessors)
  }

  /// The counter-order that a post-only order would take at once if it were in the book at `time`, with its price.
  ///
  /// Counter-orders count even if this node cannot take them just now because it waits for an answer about them.
  mutating func taken(by order: Order, at time: Timestamp) -> (order: OrderID, price: Price)? {
    refreshStaleOwners(now: time)
    var expired: Set<OrderID> = []
    while let match = exchange.match(
      asIf: order, context: context(at: time, staleOwners: duties.stale.owners, excluding: expired))
    {
      if isOpen(match.maker, at: time) { return (match.maker, match.price) }
      expired.insert(match.maker)
    }
    return nil
  }

  /// What a bid would get if this node placed it now. Places nothing.
  ///
  /// - Parameters:
  ///   - isApart: whether the pieces of a split bid may lie apart.
  ///   - skipped: providers whose offers are left out.
  /// - Complexity: that of ``OrderBook/quote(_:context:)`` and O(feeds).
  public func quote(_ bid: Bid, isApart: Bool = false, skipping skipped: Set<NodeID> = [], now: Timestamp) -> Quote {
    let stale = staleOwners(now: now).union(creditLimits.providers).union(skipped).union(absentOwners(for: .bid(bid)))
    let anywhere = quote(bid, isApart: isApart, without: stale, now: now)
    let lastResorts = lastResorts(for: .bid(bid), now: now)
    let providers = (anywhere.cheapest + anywhere.soonest).compactMap { book.order($0.offer)?.owner }
    guard !lastResorts.isDisjoint(with: providers) else { return anywhere }
    let preferred = quote(bid, isApart: isApart, without: stale.union(lastResorts), now: now)
    func gpus(in quote: Quote) -> Int32 { quote.cheapest.reduce(0) { $0 + $1.gpus } }
    let isSooner = deservesAnotherTry(anywhere.cheapest.first, before: preferred.cheapest.first)
    return isSooner || gpus(in: preferred) < gpus(in: anywhere) ? anywhere : preferred
  }

  private func quote(_ bid: Bid, isApart: Bool, without stale: Set<NodeID>, now: Timestamp) -> Quote {
    let head = gossip.feeds.head(of: own)
    let time = max(now, head.time)
    let position = OperationPosition(author: own, time: time, sequence: head.sequence + 1, index: 0)
    let order = Order(id: position.orderID(network: genesis.networkID), priority: position.priority, body: .bid(bid))
    var excluded = duties.sent.windows.orders
    while true {
      var context = context(at: time, staleOwners: stale, excluding: excluded)
      if order.body.isSplit, !isApart { context.hours = .together }
      let quote = exchange.book.quote(order, context: context)
      // The book keeps expired orders until some feed's time has passed their expiry.
      let expired = (quote.cheapest + quote.soonest).map(\.maker).filter { !isOpen($0, at: time) }
      if expired.isEmpty { return quote }
      excluded.formUnion(expired)
    }
  }

  /// Whether an order in the book has not expired by `time`.
  func isOpen(_ id: OrderID, at time: Timestamp) -> Bool {
    exchange.book.order(id).map { $0.body.expiry > time } ?? false
  }

  /// The terms that follow from a match; nil if the total is too large, which the genesis's limits rule out, or if the
  /// own order was placed by a version that knows more GPU classes than this one.
  mutating func terms(for match: Match, at time: Timestamp) -> Terms? {
    guard genesis.knowsClass(at: match.gpuClass),
      let offer = exchange.book.order(match.offer), let bid = exchange.book.order(match.bid),
      let total = genesis.total(match.price, gpus: match.gpus, slots: match.slots.count)
    else { return nil }
    let maker = match.maker == match.offer ? offer.owner : bid.owner
    let head = gossip.feeds.head(of: maker)
    var terms = Terms(
      offer: match.offer, bid: match.bid, provider: offer.owner, buyer: bid.owner,
      takerSide: match.taker == match.offer ? .offer : .bid, gpuClass: genesis.gpuClass(at: match.gpuClass).id,
      gpus: match.gpus, start: genesis.start(of: match.slots.start), end: genesis.start(of: match.slots.end),
      price: match.price, total: total, currency: genesis.currency,
      deadline: time + genesis.limits.proposalMilliseconds, makerSequence: head.sequence, makerHead: head.entry,
      nonce: Terms.Nonce(high: nonces.next(), low: nonces.next()))
    if case .offer(let sold) = offer.body { terms.notice = sold.attributes.notice }
    return terms
  }
}
