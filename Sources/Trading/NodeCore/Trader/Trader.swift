import Gossip
import HeapModule
import Market
import MarketData
import NodeCrypto
import OrderBook
import Settlement

/// What the trader has to know of the rest of its node while it builds an entry.
///
/// It is a view of one moment. Keeping it while the gossip changes copies the feeds.
struct NodeFacts {
  let state: NodeState
  let storeTrouble: String?
  let feeds: Feeds
  let peers: PeerTable
  let hasWholeBook: Bool
}

/// The trading half of a node. It tells its parts what has changed in the market, and writes what they decide.
///
/// It knows nothing of connections or the disk. What its parts have to do follows from the feeds. Only its own methods
/// change it, so all of them are in this file.
struct Trader: Sendable {
  let identity: Identity
  let codec: OperationCodec
  /// What the feeds add up to.
  private(set) var exchange: Exchange
  /// Own orders that are to be matched, and those that wait for it.
  private(set) var matching: OwnMatching = OwnMatching()
  private(set) var taker: Taker
  private(set) var maker: Maker = Maker()
  /// Legs that other makers freed, of which it is to be checked whether they were right to.
  private(set) var frees: FreeChecks = FreeChecks()
  private(set) var signer: TermsSigner
  private(set) var pieces: PieceRules = PieceRules()
  private(set) var roster: Roster
  private(set) var credit: CreditGate = CreditGate()
  private(set) var inventory: Inventory = Inventory()
  private(set) var isPaused: Bool = false
  /// Our orders that the next entry cancels first.
  private var withdrawals: Set<OrderID> = []
  /// The other parties of our trades that have changed since ``takeCounterparties()``.
  private var counterparties: [NodeID] = []

  /// - Parameter bookSeed: the key of the book's hash table.
  init(_ configuration: NodeConfiguration, bookSeed: UInt64) {
    let genesis = configuration.genesis
    identity = configuration.identity
    codec = OperationCodec(genesis: genesis)
    exchange = Exchange(genesis: genesis, own: identity.nodeID, seed: bookSeed)
    taker = Taker(limits: genesis.limits)
    signer = TermsSigner(identity: identity, genesis: genesis, seed: configuration.seed)
    roster = Roster(own: identity.nodeID, genesis: genesis, features: configuration.features)
  }

  var own: NodeID { exchange.own }
  var genesis: Genesis { exchange.genesis }
  var ownOffers: OwnOffers { OwnOffers(inventory: inventory, exchange: exchange) }

  /// The next moment at which something is overdue.
  var nextDue: Timestamp {
    min(matching.nextRetry ?? .maximum, taker.sent.nextDue ?? .maximum, roster.nextDue ?? .maximum)
  }

  /// The nodes with which trades are undecided, ascending.
  var undecidedParties: [NodeID] { taker.sent.makers.union(maker.received.takers).sorted() }

  /// Whether those have changed since the last call.
  mutating func takeChangeOfParties() -> Bool {
    let hasOtherMakers = taker.takeChangeOfMakers()
    let hasOtherTakers = maker.takeChangeOfTakers()
    return hasOtherMakers || hasOtherTakers
  }

  mutating func takeCounterparties() -> [NodeID] { Swift.exchange(&counterparties, with: []) }

  // MARK: Changes

  mutating func consider(_ changes: [Change], feeds: Feeds) {
    for change in changes {
      switch change {
      case .placed(let order):
        if order.owner == own { matching.note(order) }
        rematch(around: order.id, owner: order.owner)
        if matching.immediate.contains(order.id) { matching.review(immediate: order.id, in: exchange) }
      case .amended(let order):
        if order.owner == own {
          matching.note(order)
          noteBought(order.id)
          // Its proposals are waited for until its expiry.
          let trades = exchange.tradeTable.trades(of: order.id).sorted()
          for id in trades where exchange.tradeTable[id]?.terms.takerOrder == order.id { review(id, feeds: feeds) }
        }
        rematch(around: order.id, owner: order.owner)
      case .freed(let id), .narrowed(let id):
        guard let owner = exchange.book.order(id)?.owner else { continue }
        if owner == own { noteBought(id) }
        rematch(around: id, owner: owner)
      case .cancelled(let id), .notPlaced(let id): matching.left(id)
      case .trade(let id): review(id, feeds: feeds)
      case .record(let node): matching.match(aroundRecordOf: node, in: exchange)
      case .handedOver(let successor):
        // After a restore, a former key's trades can arrive before the handover that makes them this node's.
        if exchange.isOwn(successor) { for trade in exchange.tradeTable.sorted { noteCounterparty(of: trade) } }
        for order in exchange.book.orders(ownedBy: successor) { rematch(around: order.id, owner: successor) }
      case .checkpoint(let author): afterEntry(of: author, feeds: feeds)
      case .falseCheckpoint, .overfilled, .understated: break
      }
    }
  }

  /// Works out what this node has to do about a trade.
  mutating func review(_ id: TradeID, feeds: Feeds) {
    guard let trade = exchange.tradeTable[id] else {
      maker.forget(id)
      return inventory.forget(id)
    }
    let terms = trade.terms
    noteCounterparty(of: trade)
    if terms.provider == own { inventory.noteSale(trade, in: exchange) }
    if trade.state == .settled, terms.buyer == own { noteBought(terms.bid) }
    if terms.leg != nil { frees.review(trade, own: own) }
    if terms.taker == own, trade.isProposed {
      taker.review(trade, in: exchange, feeds: feeds, &matching, &roster)
    }
    if terms.maker == own { maker.review(trade, in: exchange, feeds: feeds) }
  }

  private mutating func noteCounterparty(of trade: Trade) {
    if let other = exchange.counterparty(in: trade) { counterparties.append(other) }
  }

  private mutating func noteBought(_ id: OrderID) {
    if pieces.mayNeedNarrowing(id, in: exchange) { matching.noteBought(id) }
  }

  /// Reviews everything that waits for `author`, whose feed has grown.
  mutating func afterEntry(of author: NodeID, feeds: Feeds) {
    taker.review(proposalsTo: author, in: exchange.tradeTable, feeds: feeds, &matching)
    if let holds = exchange.authors[own]?.state.holdsByTaker[author] {
      maker.review(holds: holds, in: exchange.tradeTable, feeds: feeds)
    }
    frees.grew(author)
    noteSignOfLife(of: author, in: feeds)
  }

  /// Moves the book's time forward.
  mutating func advance(to time: Timestamp) {
    for id in exchange.advance(to: time) { matching.left(id) }
  }

  /// Stops waiting for whatever is overdue at `now`.
  mutating func expire(feeds: Feeds, now: Timestamp) {
    matching.retry(now: now)
    matching.retryWholeBids(every: genesis.limits.tickMilliseconds, now: now)
    for silent in taker.takeOverdueMakers(now: now) { roster.noteSilence(of: silent, at: now) }
    if roster.expire(now: now) { matchAgain() }
    for counter in taker.expire(in: exchange.tradeTable, now: now) { rematch(crossing: counter) }
  }

  /// Closes the proposals to this node whose deadlines its published feed has passed.
  mutating func closeProposals(passedAt head: Timestamp) { maker.closeProposals(passedAt: head) }

  /// Replaces the credit limits, and matches again the orders that they affect.
  mutating func apply(_ limits: CreditLimits, unpublished: [Trade]) {
    let previous = credit.limits
    credit.replaceLimits(with: limits, in: exchange, unpublished: unpublished)
    if !previous.providers.isSubset(of: limits.providers) {
      matchAgain()
    } else if credit.limits != previous {
      matchOffersAgain()
    }
  }

  mutating func apply(_ event: SupplyEvent, knowsOwnOrders: Bool, now: Timestamp) {
    if inventory.apply(event, in: &exchange, knowsOwnOrders: knowsOwnOrders, now: now) { matchOffersAgain() }
  }

  mutating func note(_ answers: [NodeID: Presence], among peers: PeerTable, now: Timestamp) {
    switch roster.note(answers, among: peers, now: now) {
    case .nothingNew: break
    case .firstAnswer: matching.noteAnswer()
    case .changedAnswer: matchAgain()
    }
  }

  private mutating func noteSignOfLife(of node: NodeID, in feeds: Feeds) {
    if roster.noteSignOfLife(of: node, in: feeds) { matchAgain() }
  }

  mutating func noteHeartbeat(of node: NodeID, isGoodbye: Bool, in feeds: Feeds) {
    if isGoodbye { roster.noteGoodbye(of: node) }
    noteSignOfLife(of: node, in: feeds)
  }

  mutating func noteProfile(of node: NodeID) {
    roster.noteProfile(of: node)
    noteOrders(of: node)
  }

  mutating func note(_ outcome: DeliveryOutcome, now: Timestamp) { roster.note(outcome, now: now) }

  /// Matches again, since owners that looked stale in a partial book may not be.
  mutating func noteWholeBook() {
    roster.expireStaleOwners()
    matchAgain()
  }

  mutating func withdraw(_ orders: [OrderID]) { withdrawals.formUnion(orders) }

  mutating func setPaused(_ isPaused: Bool) {
    self.isPaused = isPaused
    if !isPaused { matchAgain() }
  }

  mutating func sellOnly(to renters: Set<NodeID>?) {
    credit.sellOnly(to: renters)
    matchOffersAgain()
  }

  mutating func call(_ nodes: [NodeID], among peers: PeerTable, now: Timestamp) {
    roster.call(nodes, among: peers, now: now)
  }

  mutating func makeCalls(now: Timestamp, into effects: inout [NodeEffect]) {
    if roster.makeCalls(now: now, into: &effects) { matchAgain() }
  }

  /// The makers that have freed a leg without a right to.
  mutating func takeDishonestMakers(feeds: Feeds, now: Timestamp) -> [NodeID] {
    frees.takeDishonestMakers(in: exchange.tradeTable, feeds: feeds, now: now)
  }

  // MARK: Matching again

  private mutating func matchAgain() { matching.matchAll(in: exchange) }

  private mutating func matchOffersAgain() {
    for offer in exchange.book.ownOffers() { matching.match(offer.id) }
  }

  private mutating func rematch(around id: OrderID, owner: NodeID) {
    if owner == own { matching.match(id) } else { rematch(crossing: id) }
  }

  private mutating func rematch(crossing id: OrderID) {
    // Most nodes hear of far more orders than they have.
    guard exchange.book.hasOrders(ownedBy: own) else { return }
    for order in exchange.book.counterOrders(crossing: id, ownedBy: own) { matching.match(order) }
  }

  // MARK: Reading feeds again

  /// Works out from the feeds what this node has to do.
  mutating func resume(feeds: Feeds) {
    taker = Taker(limits: genesis.limits)
    maker = Maker()
    frees = FreeChecks()
    matching = OwnMatching(ownRecord: exchange.record(of: own))
    roster.forgetFeeds()
    let held = exchange.book.orders(ownedBy: own).map(\.order)
    for order in held { matching.note(order) }
    for trade in exchange.tradeTable.sorted { review(trade.id, feeds: feeds) }
    for order in held {
      matching.match(order.id)
      matching.review(immediate: order.id, in: exchange)
    }
  }

  /// Works out again what is to be done about trades of which facts have been undone.
  mutating func reconsider(_ undone: [TradeID], feeds: Feeds) {
    for id in undone {
      maker.forget(id)
      taker.forget(id)
      review(id, feeds: feeds)
    }
  }

  /// Gives up the immediate orders that have not been matched yet.
  mutating func giveUpMatching() {
    for id in matching.giveUp() { matching.review(immediate: id, in: exchange) }
  }
}

// MARK: - The exchange

/// Changing what the feeds add up to. The caller passes the changes to ``consider(_:feeds:)``, unless it is restoring.
extension Trader {
  mutating func apply(_ entry: SignedEntry, operations: [Operation], into changes: inout [Change]) {
    exchange.apply(entry, operations: operations, into: &changes)
    advance(to: entry.time)
  }

  mutating func jump(_ author: NodeID) { exchange.jump(author) }

  mutating func freeze(_ author: NodeID, into changes: inout [Change]) { exchange.freeze(author, into: &changes) }

  /// - Returns: the trades of which facts have been undone.
  mutating func undo(_ author: NodeID, into changes: inout [Change]) -> [TradeID] {
    exchange.undo(author, into: &changes)
  }

  mutating func rewind(to time: Timestamp) { exchange.rewind(to: time) }

  mutating func markDormant(_ author: NodeID, into changes: inout [Change]) {
    exchange.markDormant(author, into: &changes)
  }

  mutating func archive(_ author: NodeID, into changes: inout [Change]) { exchange.archive(author, into: &changes) }

  /// Undoes an author's entries, and forgets what others have said about it.
  mutating func discard(_ author: NodeID, feeds: Feeds, into changes: inout [Change]) {
    let undone = exchange.undo(author, into: &changes)
    exchange.forgetRecord(of: author, into: &changes)
    reconsider(undone, feeds: feeds)
  }

  mutating func forgetPresence(of author: NodeID) { roster.forget(author) }

  mutating func count(brokenLeases: Int, of node: NodeID, into changes: inout [Change]) {
    exchange.count(brokenLeases: brokenLeases, of: node, into: &changes)
  }

  /// Takes a trade that only a receipt proves, as one of its parties.
  mutating func adopt(_ trade: Trade, as party: NodeID, into changes: inout [Change]) {
    exchange.note(exchange.tradeTable.adopt(trade, as: party), into: &changes)
  }

  /// The same from the store, which is no change of the market.
  mutating func restore(_ trade: Trade, as party: NodeID) { _ = exchange.tradeTable.adopt(trade, as: party) }

  mutating func restore(apart bids: Set<OrderID>) { pieces = PieceRules(apart: bids) }

  // MARK: Prices and ended trades

  mutating func restore(_ prices: [SettledTrade], since start: Timestamp) {
    forgetPrices(before: start)
    for price in prices { exchange.tradeTable.tape.replace(nil, by: price) }
  }

  mutating func takePrice(
    of trade: Trade, with keeper: inout PriceKeeper, gossip: some KeyStanding, now: Timestamp,
    into effects: inout [NodeEffect]
  ) {
    keeper.take(trade, in: &exchange, gossip: gossip, now: now, into: &effects)
  }

  mutating func storePrices(
    with keeper: inout PriceKeeper, gossip: some KeyStanding, now: Timestamp, into effects: inout [NodeEffect]
  ) {
    keeper.storeChanges(in: &exchange, gossip: gossip, now: now, into: &effects)
  }

  mutating func forgetPrices(before start: Timestamp) { exchange.tradeTable.tape.forget(before: start) }

  mutating func drop(_ price: SettledTrade) { exchange.tradeTable.tape.replace(price, by: nil) }

  mutating func takeTradeToReview(now: Timestamp) -> TradeID? {
    guard let next = exchange.tradeReviews.min, next.until <= now else { return nil }
    return exchange.tradeReviews.removeMin().name
  }

  mutating func scheduleReview(of id: TradeID, knownSince time: Timestamp) {
    exchange.scheduleReview(of: id, knownSince: time)
  }

  mutating func forgetTrade(_ id: TradeID) { exchange.tradeTable.forget(id) }

  // MARK: Questions that update caches

  mutating func advanceDigest(by orders: Int) -> Bool { exchange.book.advanceDigest(by: orders) }

  mutating func digest() -> Digest { exchange.book.digest() }

  mutating func explain(_ id: OrderID, feeds: Feeds, peers: PeerTable, now: Timestamp) -> MatchExplanation? {
    roster.expireStaleOwners()
    roster.refreshStaleOwners(in: feeds, now: now)
    return exchange.book.explain(id, context: search(among: peers).context(for: id, at: now, in: exchange))
  }

  // MARK: The log of changes

  mutating func setNotesChanges(_ isOn: Bool) { exchange.log = isOn ? exchange.log ?? ChangeLog() : nil }

  mutating func takeChanges() -> ChangeLog {
    guard let log = exchange.log, !log.isEmpty else { return ChangeLog() }
    exchange.log = ChangeLog()
    return log
  }

  mutating func notePublished(_ trades: some Sequence<TradeID>) {
    guard exchange.log != nil else { return }
    for trade in trades { exchange.log?.note(trade: trade) }
  }

  /// Tells listeners that the documents of a node's orders have changed, since these show its profile and record.
  mutating func noteOrders(of node: NodeID) {
    guard exchange.log != nil else { return }
    for state in exchange.book.orders(ownedBy: node) { exchange.log?.note(order: state.order.id) }
  }
}

// MARK: - Writing

/// Filling the next own entry. Every decision of this node is taken while the entry that contains it is being built.
extension Trader {
  /// Writes all that is to be decided, ordered and proposed, as far as it fits. Removes the commands that it has answered.
  ///
  /// - Returns: whether the entry ends an overdue purchase, so that it has to be written even if it is empty.
  mutating func fill(
    _ builder: inout EntryBuilder, commands: inout [(id: CommandID, command: OrderCommand)], _ node: NodeFacts,
    now: Timestamp, into effects: inout [NodeEffect]
  ) -> Bool {
    let isOverdue = enterPastPurchase(builder, node)
    for id in withdrawals.sorted() where builder.hasRoom {
      if exchange.isLive(id, of: own) { write(.cancel(id), &builder, node) }
      withdrawals.remove(id)
    }
    decideAll(&builder, node)
    run(&commands, &builder, node, into: &effects)
    if node.state == .running {
      narrowBids(&builder, node)
      // It is enough to look for spent cutouts once a tick.
      let tick = genesis.limits.tickMilliseconds
      if builder.time.roundedDown(to: tick) != node.feeds.head(of: own).time.roundedDown(to: tick) {
        for id in exchange.spentCutouts(at: builder.time) where builder.hasRoom {
          write(.release(id, isClosure: false), &builder, node)
        }
      }
      matchAll(&builder, node, now: now)
    }
    cancelSpent(&builder, node)
    return isOverdue
  }

  /// Ends our open purchase if its last moment has passed. Then the entry has to be written even if it is empty.
  private mutating func enterPastPurchase(_ builder: EntryBuilder, _ node: NodeFacts) -> Bool {
    guard let end = purchaseEnd, end <= builder.time else { return false }
    enter(builder, feeds: node.feeds)
    endedPurchase()
    return true
  }

  /// Applies the time of the entry that is being built. Its first operation does that too.
  mutating func enter(_ builder: EntryBuilder, feeds: Feeds) {
    var changes: [Change] = []
    exchange.enter(own, at: builder.time, sequence: builder.sequence, into: &changes)
    consider(changes, feeds: feeds)
  }

  /// Adds an operation to the entry that is being built, and applies it at once, so that the next decision takes it
  /// into account.
  mutating func write(_ operation: Operation, _ builder: inout EntryBuilder, _ node: NodeFacts) {
    var changes: [Change] = []
    exchange.apply(operation, at: builder.position, into: &changes)
    builder.append(operation, codec.encode(operation))
    builder.note(changes)
    if credit.note(operation, of: own, in: exchange.tradeTable) { matchOffersAgain() }
    consider(changes, feeds: node.feeds)
  }

  mutating func write(_ decision: Decision, _ builder: inout EntryBuilder, _ node: NodeFacts) {
    write(decision.operation, &builder, node)
    for counterparty in decision.counterparties { builder.address(counterparty) }
  }
}

// MARK: - Commands

/// Checking and carrying out commands.
extension Trader {
  mutating func refusal(of command: OrderCommand, at time: Timestamp, _ node: NodeFacts) -> CommandRefusal? {
    // While our feed is being recovered, commands wait. That takes a moment, rarely some seconds.
    guard node.state == .running || node.state == .recovering else { return .notWriting(node.state) }
    if let storeTrouble = node.storeTrouble { return .storeFailing(storeTrouble) }
    if isPaused, case .place(let body, _, _) = command, body.timeInForce.isImmediate { return .paused }
    let order: Order?
    do {
      order = try OrderCheck(offers: ownOffers, pieces: pieces, position: nextPosition(at: time, node)).check(command)
    } catch {
      return error
    }
    guard let order, order.body.isPostOnly else { return nil }
    roster.refreshStaleOwners(in: node.feeds, now: time)
    let taken = search(among: node.peers).taken(by: order, at: time, in: &exchange)
    return taken.map { .wouldTake(counterOrder: $0.order, price: $0.price) }
  }

  /// A position after everything that this node has written, for an order that is only tried out.
  private func nextPosition(at time: Timestamp, _ node: NodeFacts) -> OperationPosition {
    OperationPosition(
      author: own, time: time, sequence: node.feeds.head(of: own).sequence + 1,
      index: UInt32(genesis.limits.operationsPerEntry) - 1)
  }

  /// Carries out the commands that wait, as far as they fit into the entry.
  mutating func run(
    _ commands: inout [(id: CommandID, command: OrderCommand)], _ builder: inout EntryBuilder, _ node: NodeFacts,
    into effects: inout [NodeEffect]
  ) {
    var done = 0
    for (id, command) in commands {
      guard builder.hasRoom else { break }
      if case .place(_, _, let placement) = command, let old = placement.predecessor, exchange.isLive(old.id, of: own) {
        write(.cancel(old.id), &builder, node)
      }
      // Checked again: time has passed, and earlier commands of the same entry count.
      if let error = refusal(of: command, at: builder.time, node) {
        done += 1
        effects.append(.reply(id, .failure(error)))
        continue
      }
      guard makeRoom(for: command, &builder, node) else { break }
      if case .place(_, _, let placement) = command, !builder.hasRoom(forCutouts: placement.cutouts.count) { break }
      done += 1
      switch command {
      case .place(let body, let isApart, let placement):
        let order = builder.position.orderID(network: genesis.networkID)
        pieces.note(order, isApart: isApart && body.isSplit, into: &effects)
        builder.replies.append((id, order))
        effects.append(.places(id, order))
        if body.timeInForce.isImmediate, node.state == .running { matching.expect(order) }
        note(placement, of: order)
        write(.place(body), &builder, node)
        guard case .offer(let offer) = body else { continue }
        for cutout in placement.cutouts {
          let proposal = signer.proposal(cutting: cutout, outOf: offer, id: order, at: builder.time)
          if let proposal { write(.propose(proposal), &builder, node) }
        }
      case .resell(let offer, let noticeMilliseconds):
        let order = builder.position.orderID(network: genesis.networkID)
        inventory.noteResale(order, noticeMilliseconds: noticeMilliseconds)
        builder.replies.append((id, order))
        effects.append(.places(id, order))
        write(.place(.offer(offer)), &builder, node)
      case .cancel(let order):
        builder.replies.append((id, order))
        write(.cancel(order), &builder, node)
      case .amend(let order, let body, let isApart):
        builder.replies.append((id, order))
        pieces.note(order, isApart: body.isSplit && (isApart ?? pieces.isApart(order)), into: &effects)
        write(.amend(order, body), &builder, node)
      }
    }
    commands.removeFirst(done)
  }

  private mutating func note(_ placement: OrderPlacement, of order: OrderID) {
    if let name = placement.machine {
      if name != .sole { inventory.bind(order, to: name) }
      if placement.allowsPartialMarket { matching.placements[order] = placement }
    } else if placement != OrderPlacement() {
      matching.placements[order] = placement
    }
  }

  /// Cancels our bids that are bought if an order needs the room that they take.
  ///
  /// - Returns: whether the entry still has room for the order.
  private mutating func makeRoom(for command: OrderCommand, _ builder: inout EntryBuilder, _ node: NodeFacts) -> Bool {
    let body: OrderBody
    var replaced: OrderID?
    switch command {
    case .cancel: return true
    case .place(let placed, _, _): body = placed
    case .resell(let offer, _): body = .offer(offer)
    case .amend(let id, let amended, _):
      body = amended
      replaced = id
    }
    guard exchange.room(for: body, replacing: replaced, of: own, at: builder.time) != .enough else { return true }
    for id in exchange.boughtBids where id != replaced && builder.hasRoom { write(.cancel(id), &builder, node) }
    return builder.hasRoom
  }
}

// MARK: - Deciding

/// Writing what the taker and the maker have decided about trades.
extension Trader {
  /// Whether the next own entry has nothing to say about trades and spent orders.
  var hasNothingToDecide: Bool {
    maker.hasNothingToWrite && taker.hasNothingToWrite && matching.spent.isEmpty && withdrawals.isEmpty
  }

  /// What is to be done about our open purchase; nil if there is none.
  private func purchaseStep(feeds: Feeds, isStopping: Bool) -> AuthorState.Purchase.Step? {
    exchange.authors[own]?.state.purchase?.step(in: exchange.tradeTable, feeds: feeds, isStopping: isStopping)
  }

  /// From when on any own entry ends the open purchase without effect; nil if there is none.
  var purchaseEnd: Timestamp? { (exchange.authors[own]?.state.purchase?.confirmBy).map { $0 + 1 } }

  /// Writes everything that can be decided about trades.
  mutating func decideAll(_ builder: inout EntryBuilder, _ node: NodeFacts) {
    while builder.hasRoom, let receipt = taker.nextReceipt(in: exchange.tradeTable) { write(receipt, &builder, node) }
    while builder.hasRoom,
      let release = taker.nextRelease(at: builder.time, in: exchange.tradeTable, feeds: node.feeds, &matching, &roster)
    {
      write(release, &builder, node)
    }
    decidePurchase(&builder, node)
    while builder.hasRoom(for: EntryBuilder.largestSettleBytes),
      let conclusion = maker.nextConclusion(in: exchange, feeds: node.feeds)
    {
      write(conclusion, &builder, node)
    }
    while builder.hasRoom, let trade = maker.nextProposal(at: builder.time, in: exchange.tradeTable) {
      write(Decision(operation: answer(to: trade, builder, node), counterparties: [trade.terms.taker]), &builder, node)
    }
  }

  private func answer(to trade: Trade, _ builder: EntryBuilder, _ node: NodeFacts) -> Operation {
    guard node.state == .running else { return .reject(trade.id, .stopping, gpusLeft: 0) }
    // Unlike silence or a shutdown, this reason does not count against the public record.
    guard !isPaused else { return .reject(trade.id, .noHold, gpusLeft: 0) }
    let judge = ProposalJudge(
      offers: ownOffers, pieces: pieces, limits: credit.salesLimits, roster: roster, feeds: node.feeds)
    return judge.answer(to: trade, builder, by: identity)
  }

  /// Confirms or withdraws our open purchase when it is time.
  private mutating func decidePurchase(_ builder: inout EntryBuilder, _ node: NodeFacts) {
    guard let purchase = exchange.authors[own]?.state.purchase else { return }
    let operation: Operation?
    switch purchaseStep(feeds: node.feeds, isStopping: node.state == .stopping) {
    case .withdraw(let silent)? where builder.hasRoom:
      operation = taker.withdrawal(
        of: purchase, silent: silent, at: builder.time, in: exchange.tradeTable, &matching, &roster)
    case .confirm? where builder.hasRoom(for: purchase.legs.count * OperationCodec.legBytes):
      operation = purchase.confirmation(in: exchange.tradeTable, builder, by: identity, network: genesis.networkID)
    case .withdraw?, .confirm?, .wait?, nil: return
    }
    if let operation { write(operation, &builder, node) }
    for leg in purchase.legs { builder.address(leg.statement.maker) }
    endedPurchase()
  }

  /// Matches the bids that have waited for the open purchase, once it has ended.
  mutating func endedPurchase() {
    if exchange.authors[own]?.state.purchase == nil { matching.endWait() }
  }

  func hasPurchaseToDecide(feeds: Feeds, isStopping: Bool) -> Bool {
    switch purchaseStep(feeds: feeds, isStopping: isStopping) {
    case .confirm?, .withdraw?: true
    case .wait?, nil: false
    }
  }

  /// Whether others need to see that this node is alive.
  var hasOpenBusiness: Bool {
    exchange.book.hasOrders(ownedBy: own) || taker.sent.count > 0 || maker.received.hasOpen
  }
}

// MARK: - Matching

/// Giving this node's orders their turns, and writing the proposals that come of them.
extension Trader {
  func search(among peers: PeerTable) -> OrderSearch {
    OrderSearch(
      maximumLegs: codec.maximumLegs, sent: taker.sent.windows, matching: matching, pieces: pieces, roster: roster,
      credit: credit, peers: peers)
  }

  /// Matches our orders that are due or wait for a reopened counter-order, the earliest first, and proposes trades.
  mutating func matchAll(_ builder: inout EntryBuilder, _ node: NodeFacts, now: Timestamp) {
    guard !matching.due.isEmpty || !matching.reopened.isEmpty else { return }
    roster.refreshStaleOwners(in: node.feeds, now: now)
    let due = matching.due.sorted()
    var queue = Heap(due.map { MatchTurn(order: $0, priority: priority(of: $0)) })
    for counter in matching.reopened.sorted() {
      let waiting = exchange.book.counterOrders(crossing: counter, ownedBy: own)
      advance(MatchTurn.WaitingLine(counter: counter, orders: waiting[...]), in: &queue)
    }
    var visited = Set<OrderID>(minimumCapacity: due.count)
    while builder.hasRoom, let turn = queue.popMin() {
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
  private mutating func advance(_ line: MatchTurn.WaitingLine, in queue: inout Heap<MatchTurn>) {
    var line = line
    let isFree = !taker.sent.windows.orders.contains(line.counter)
    guard let next = line.orders.popFirst(), isFree || canJoinProposals(next, to: line.counter) else {
      matching.endLine(for: line.counter)
      taker.endLine(for: line.counter)
      return
    }
    queue.insert(MatchTurn(order: next, priority: priority(of: next), line: line))
  }

  /// Whether a counter-order has open proposals, and one of our orders may add one. Only a bid in one piece may.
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

  /// Proposes trades for one of our orders until it has no more matches or the entry is full.
  private mutating func match(_ id: OrderID, joining joined: OrderID?, _ builder: inout EntryBuilder, _ node: NodeFacts)
  {
    guard node.hasWholeBook || matching.placements[id]?.allowsPartialMarket == true else {
      return matching.postpone(id)
    }
    guard !isPaused else { return finishMatching(id) }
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

  /// Postpones one of our orders until the makers of its matches have answered a call; false if they have.
  private mutating func awaitMakers(
    of matches: some Sequence<Match>, for id: OrderID, _ node: NodeFacts, now: Timestamp
  ) -> Bool {
    guard let order = exchange.ownOrders[id]?.order.body else { return false }
    let nodes = roster.nodesToCall(
      before: matches, of: order, in: exchange.book, feeds: node.feeds, peers: node.peers, now: now)
    guard !nodes.isEmpty else { return false }
    roster.call(nodes, among: node.peers, now: now)
    matching.awaitCalls(id)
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
