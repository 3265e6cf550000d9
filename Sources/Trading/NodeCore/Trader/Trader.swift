import Gossip
import Market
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
/// It knows nothing of connections or the disk. What its parts have to do follows from the feeds.
struct Trader: Sendable {
  let identity: Identity
  let codec: OperationCodec
  /// What the feeds add up to.
  var exchange: Exchange
  /// Own orders that are to be matched, and those that wait for it.
  var matching: OwnMatching = OwnMatching()
  var taker: Taker
  var maker: Maker = Maker()
  /// Legs that other makers freed, of which it is to be checked whether they were right to.
  var frees: FreeChecks = FreeChecks()
  var signer: TermsSigner
  var pieces: PieceRules = PieceRules()
  var roster: Roster
  var credit: CreditGate = CreditGate()
  var inventory: Inventory = Inventory()
  /// The other parties of the own trades that have changed since ``takeCounterparties()``.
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
  var ownOffers: OwnOffers { OwnOffers(inventory, in: exchange) }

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
          let trades = exchange.ledger.trades(of: order.id).sorted()
          for id in trades where exchange.ledger[id]?.terms.takerOrder == order.id { review(id, feeds: feeds) }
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
        if exchange.isOwn(successor) { for trade in exchange.ledger.sorted { noteCounterparty(of: trade) } }
        for order in exchange.book.orders(ownedBy: successor) { rematch(around: order.id, owner: successor) }
      case .checkpoint(let author): afterEntry(of: author, feeds: feeds)
      case .falseCheckpoint, .overfilled, .understated: break
      }
    }
  }

  /// Works out what this node has to do about a trade.
  mutating func review(_ id: TradeID, feeds: Feeds) {
    guard let trade = exchange.ledger[id] else {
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
    taker.review(proposalsTo: author, in: exchange.ledger, feeds: feeds, &matching)
    if let holds = exchange.authors[own]?.state.holdsByTaker[author] {
      maker.review(holds: holds, in: exchange.ledger, feeds: feeds)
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
    for silent in taker.takeOverdueMakers(now: now) { roster.noteSilence(of: silent, at: now) }
    if roster.expire(now: now) { matchAgain() }
    maker.expire(ownHead: feeds.head(of: own).time)
    for counter in taker.expire(in: exchange.ledger, now: now) { rematch(crossing: counter) }
  }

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
    if roster.note(answers, among: peers, now: now) { matchAgain() }
  }

  mutating func noteSignOfLife(of node: NodeID, in feeds: Feeds) {
    if roster.noteSignOfLife(of: node, in: feeds) { matchAgain() }
  }

  // MARK: Matching again

  mutating func matchAgain() { matching.matchAll(in: exchange) }

  mutating func matchOffersAgain() {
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
    for trade in exchange.ledger.sorted { review(trade.id, feeds: feeds) }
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
