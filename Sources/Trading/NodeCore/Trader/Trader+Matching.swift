import Gossip
import Market
import NodeCrypto
import OrderBook
import Settlement

/// Giving this node's orders their turns, and writing the proposals that come of them.
extension Trader {
  func search(among peers: PeerTable) -> OrderSearch {
    OrderSearch(
      maximumLegs: codec.maximumLegs, sent: taker.sent.windows, matching: matching, pieces: pieces, roster: roster,
      credit: credit, peers: peers)
  }

  /// Matches the own orders that are due or wait for a reopened counter-order, the earliest first, and proposes trades.
  mutating func matchAll(_ builder: inout EntryBuilder, _ node: NodeFacts, now: Timestamp) {
    guard !matching.due.isEmpty || !matching.reopened.isEmpty else { return }
    roster.refreshStaleOwners(in: node.feeds, now: now)
    let due = matching.due.sorted()
    var queue = MatchQueue(due.map { MatchQueue.Turn(order: $0, priority: priority(of: $0)) })
    for counter in matching.reopened.sorted() {
      let waiting = exchange.book.counterOrders(crossing: counter, ownedBy: own)
      advance(MatchQueue.WaitingLine(counter: counter, orders: waiting[...]), in: &queue)
    }
    var visited = Set<OrderID>(minimumCapacity: due.count)
    while builder.hasRoom, let turn = queue.popFirst() {
      let joined = turn.line.flatMap { canJoinProposals(turn.order, to: $0.counter) ? $0.counter : nil }
      if visited.insert(turn.order).inserted || joined != nil {
        // It stays due if the entry fills up before it is done.
        matching.match(turn.order)
        match(turn.order, joining: joined, &builder, node)
      }
      if let line = turn.line { advance(line, in: &queue) }
    }
  }

  /// Gives the next order of a line its turn. The line ends at an order that has to wait for the counter-order's answers.
  private mutating func advance(_ line: MatchQueue.WaitingLine, in queue: inout MatchQueue) {
    var line = line
    let isFree = !taker.sent.windows.orders.contains(line.counter)
    guard let next = line.orders.popFirst(), isFree || canJoinProposals(next, to: line.counter) else {
      matching.endLine(for: line.counter)
      taker.endLine(for: line.counter)
      return
    }
    queue.insert(MatchQueue.Turn(order: next, priority: priority(of: next), line: line))
  }

  /// Whether a counter-order has open proposals, and an own order may add one. Only a bid in one piece may.
  private func canJoinProposals(_ id: OrderID, to counter: OrderID) -> Bool {
    guard taker.sent.windows.orders.contains(counter), taker.sent.windows.hasRoom(for: counter),
      let body = exchange.ownOrders[id]?.order.body
    else { return false }
    return body.side == .bid && !body.isSplit
  }

  private func priority(of id: OrderID) -> OrderPriority {
    exchange.ownOrders[id]?.order.priority
      ?? OrderPriority(time: .maximum, owner: own, sequence: .max, index: .max)
  }

  /// Proposes trades for an own order until it has no more matches or the entry is full.
  private mutating func match(_ id: OrderID, joining joined: OrderID?, _ builder: inout EntryBuilder, _ node: NodeFacts)
  {
    guard node.hasWholeBook || matching.placements[id]?.allowsPartialMarket == true else {
      return matching.postpone(id)
    }
    let time = builder.time
    while builder.hasRoom, !proposePurchase(id, &builder, node) {
      guard exchange.isOpen(id, at: time), ownOffers.machineAllowsTrading(id, at: time),
        let match = search(among: node.peers).nextMatch(for: id, joining: joined, at: time, in: &exchange),
        let terms = signer.terms(for: match, at: time, in: exchange.book, feeds: node.feeds)
      else { return finishMatching(id) }
      if skipExpired(CollectionOfOne(match), for: id, at: time) { continue }
      if exchange.ownOrders[id]?.order.body.isPostOnly == true {
        // Two parts of the network have met, and the order crosses one of the other part. A post-only order does not
        // take, so it is cancelled.
        return write(.cancel(id), &builder, node)
      }
      if awaitMakers(of: CollectionOfOne(match), for: id, node, now: time) { return }
      write(Decision(operation: .propose(signer.sign(terms)), counterparties: [terms.maker]), &builder, node)
    }
  }

  /// Proposes a purchase for a split bid, or has it wait for one.
  ///
  /// - Returns: false unless several offers fill it together. A single trade may fill it then.
  private mutating func proposePurchase(_ id: OrderID, _ builder: inout EntryBuilder, _ node: NodeFacts) -> Bool {
    let time = builder.time
    guard let body = exchange.ownOrders[id]?.order.body, body.isSplit, !body.isPostOnly, exchange.isOpen(id, at: time)
    else { return false }
    var matches: [Match]
    repeat {
      matches = search(among: node.peers).purchase(for: id, at: time, in: &exchange)
    } while skipExpired(matches, for: id, at: time)
    guard matches.count >= Confirmation.legCounts.lowerBound else { return false }
    guard exchange.authors[own]?.state.purchase == nil else {
      matching.wait(id)
      return true
    }
    guard !awaitMakers(of: matches, for: id, node, now: time),
      builder.hasRoom(for: matches.count * OperationCodec.legBytes)
    else { return true }
    let legs = signer.legs(of: matches, at: time, in: exchange.book, feeds: node.feeds)
    guard legs.count == matches.count else { return false }
    write(Decision(operation: .purchase(legs), counterparties: legs.map(\.statement.maker)), &builder, node)
    if body.timeInForce.isImmediate { finishMatching(id) } else { matching.wait(id) }
    return true
  }

  private mutating func finishMatching(_ id: OrderID) {
    matching.matched(id)
    if matching.immediate.contains(id) { matching.review(immediate: id, in: exchange) }
  }

  /// Sets aside the counter-orders that have expired, since their owners would decline. The book keeps them until some
  /// feed's time has passed their expiry. Returns whether there were any.
  private mutating func skipExpired(_ matches: some Sequence<Match>, for id: OrderID, at time: Timestamp) -> Bool {
    let expired = matches.filter { !exchange.isOpen($0.maker, at: time) }
    for match in expired {
      matching.failed(own: id, counter: match.maker, until: time + genesis.limits.retryMilliseconds)
    }
    return !expired.isEmpty
  }

  /// Postpones an own order until the makers of its matches have answered a call; false if they have.
  private mutating func awaitMakers(
    of matches: some Sequence<Match>, for id: OrderID, _ node: NodeFacts, now: Timestamp
  ) -> Bool {
    guard let order = exchange.ownOrders[id]?.order.body else { return false }
    let nodes = roster.nodesToCall(
      before: matches, of: order, in: exchange.book, feeds: node.feeds, peers: node.peers, now: now)
    guard !nodes.isEmpty else { return false }
    roster.call(nodes, among: node.peers, now: now)
    matching.postpone(id)
    return true
  }

  /// Narrows the windows of own bids to the hours in which they have bought a piece.
  mutating func narrowBids(_ builder: inout EntryBuilder, _ node: NodeFacts) {
    for id in matching.bought.sorted() where builder.hasRoom {
      matching.narrowed(id)
      if let operation = pieces.narrowing(of: id, at: builder.time, in: exchange) { write(operation, &builder, node) }
    }
  }

  /// Cancels own immediate orders of which no trade is undecided any more.
  mutating func cancelSpent(_ builder: inout EntryBuilder, _ node: NodeFacts) {
    for id in matching.spent.sorted() where builder.hasRoom {
      if exchange.isLive(id, of: own) { write(.cancel(id), &builder, node) }
      matching.left(id)
    }
  }
}
