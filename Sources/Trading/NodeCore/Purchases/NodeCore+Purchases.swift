import Gossip
import Market
import NodeCrypto
import OrderBook
import Settlement

/// This node's part in purchases over several providers, as taker and as maker.
extension NodeCore {
  /// What the taker of an open purchase does about it.
  enum PurchaseStep {
    /// Some makers have not answered yet.
    case wait
    /// All have accepted.
    case confirm
    /// A maker declined, the makers of these legs did not answer, or the node is stopping.
    case withdraw(silent: [Int])
  }

  /// What is to be done about the own open purchase, according to the feeds; nil if there is none.
  var purchaseStep: PurchaseStep? {
    guard let purchase = exchange.authors[own]?.state.purchase else { return nil }
    var silent: [Int] = []
    var isDoomed = state == .stopping
    var isAccepted = true
    for (index, id) in purchase.trades.enumerated() {
      let state = exchange.ledger[id]?.state
      if state == .held { continue }
      isAccepted = false
      if state != .proposed {
        isDoomed = true
      } else if hasClosed(purchase.legs[index].statement) {
        isDoomed = true
        // If entries of the maker are missing, it may have answered.
        if isHeldWithoutGap(purchase.legs[index].statement) { silent.append(index) }
      }
    }
    if isDoomed { return .withdraw(silent: silent) }
    return isAccepted ? .confirm : .wait
  }

  /// From when on any own entry ends the open purchase without effect; nil if there is none.
  var purchaseEnd: Timestamp? { (exchange.authors[own]?.state.purchase?.confirmBy).map { $0 + 1 } }

  // MARK: Reviewing

  /// Works out what the present state of a leg calls for.
  mutating func reviewLeg(_ leg: Trade) {
    if let named = leg.freedBy, leg.voidedAt ?? .max > named.sequence, leg.terms.maker != own {
      duties.frees.insert(leg.id, leg.terms)
    }
    if leg.terms.taker == own, leg.isProposed { reviewLegAsTaker(leg) }
    guard leg.terms.maker == own, exchange.ownOrders[leg.terms.makerOrder] != nil else { return }
    if leg.state == .proposed {
      duties.received.toDecide.append(leg.id, of: leg.terms.taker)
      duties.received.open(leg.id, taker: leg.terms.taker, deadline: leg.terms.deadline)
      return
    }
    duties.received.toDecide.remove(leg.id)
    guard exchange.authors[own]?.state.holds[leg.id] != nil else {
      duties.conclude.remove(leg.id)
      duties.received.close(leg.id)
      return
    }
    // The taker and this node wait for each other's feeds until the lease begins.
    duties.received.open(leg.id, taker: leg.terms.taker, deadline: leg.terms.start)
    if isDecided(leg) { duties.conclude.append(leg.id) }
  }

  private mutating func reviewLegAsTaker(_ leg: Trade) {
    reviewImmediate(leg.terms.takerOrder)
    switch leg.state {
    case .proposed, .held, .rejected:
      duties.sent.awaitAnswer(
        leg.id, maker: leg.terms.maker, makerOrder: leg.terms.makerOrder, expiry: .maximum,
        answerDue: answerDue(leg.terms))
      if leg.state != .proposed { noteAnswer(leg) }
      return
    case .settled: noteAnswer(leg)
    case .released:
      if leg.voidedAt != nil, !leg.isAccepted, leg.rejection == nil, let confirmBy = leg.terms.leg?.confirmBy {
        duties.matching.failed(
          own: leg.terms.takerOrder, counter: leg.terms.makerOrder,
          until: confirmBy + genesis.limits.retryMilliseconds)
      }
    }
    answered(leg)
  }

  /// Reviews what this node holds for purchases of `taker`, whose feed has grown.
  mutating func reviewHolds(of taker: NodeID) {
    for id in exchange.authors[own]?.state.holdsByTaker[taker]?.sorted() ?? [] {
      if let leg = exchange.ledger[id], isDecided(leg) { duties.conclude.append(id) }
    }
  }

  /// Whether the purchase of a leg that this node holds is decided, as its taker's feed says.
  private func isDecided(_ leg: Trade) -> Bool {
    leg.state == .settled || leg.voidedAt != nil || isOverdue(leg)
  }

  /// Whether the taker's feed has passed the last moment for a confirm, and has none. In the middle of a checkpoint
  /// this is unknown, since a later part may restate the confirm.
  private func isOverdue(_ leg: Trade) -> Bool {
    guard leg.confirmation == nil, let confirmBy = leg.terms.leg?.confirmBy,
      let feed = gossip.feeds.feed(of: leg.terms.taker), feed.unfinishedCheckpoint == nil
    else { return false }
    return feed.head.time > confirmBy || feed.isClosed
  }

  /// The entry of the taker's that ended the purchase; a later one, if that is not held.
  private func decisiveEntry(of leg: Trade) -> EntryReference {
    let head = gossip.feeds.head(of: leg.terms.taker)
    if let sequence = leg.voidedAt, let entry = gossip.feeds.feed(of: leg.terms.taker)?.id(at: sequence) {
      return EntryReference(sequence: sequence, entry: entry)
    }
    return EntryReference(sequence: head.sequence, entry: head.entry)
  }

  /// Checks whether makers were right to free legs. A maker names an entry of the taker's with which the purchase had
  /// ended. If it had not, the maker has lied, and its orders are not taken any more.
  ///
  /// To be called only when all entries are applied, because a feed's head can be ahead of that.
  mutating func checkFrees(now: Timestamp) {
    for id in duties.frees.takeDue(now: now) {
      guard let leg = exchange.ledger[id], let named = leg.freedBy else {
        duties.frees.remove(id)
        continue
      }
      guard let feed = gossip.feeds.feed(of: leg.terms.taker), feed.head.sequence >= named.sequence else { continue }
      duties.frees.remove(id)
      // If the taker's entry there is another one, one of the two has forked, and this does not tell which. Nothing can
      // be told either if the purchase, or that entry, is not held.
      guard leg.isProposed, feed.id(at: named.sequence) == named.entry else { continue }
      if leg.voidedAt ?? .max > named.sequence { gossip.noteContradiction(by: leg.terms.maker) }
    }
  }

  // MARK: Writing

  /// Confirms or withdraws the own open purchase when it is time.
  mutating func decidePurchase(_ builder: inout EntryBuilder) {
    guard let purchase = exchange.authors[own]?.state.purchase else { return }
    switch purchaseStep {
    case .wait?, nil: return
    case .withdraw(let silent)?:
      guard builder.hasRoom else { return }
      for id in purchase.trades {
        guard let leg = exchange.ledger[id], !leg.isAccepted else { continue }
        duties.matching.failed(
          own: leg.terms.takerOrder, counter: leg.terms.makerOrder,
          until: builder.time + genesis.limits.retryMilliseconds)
      }
      for index in silent { noteSilence(of: purchase.legs[index].statement.maker, at: builder.time) }
      write(.withdraw(purchase.id, silent: silent), &builder)
    case .confirm?:
      guard builder.hasRoom(for: purchase.legs.count * OperationCodec.legBytes) else { return }
      confirm(purchase, &builder)
    }
    for leg in purchase.legs { builder.address(leg.statement.maker) }
    endedPurchase()
  }

  /// Matches the bids that have waited for the open purchase, once it has ended.
  mutating func endedPurchase() {
    if exchange.authors[own]?.state.purchase == nil { duties.matching.endWait() }
  }

  private mutating func confirm(_ purchase: AuthorState.Purchase, _ builder: inout EntryBuilder) {
    var accepted: [Signed<Acceptance>] = []
    var legs: [Confirmation.Leg] = []
    for (index, id) in purchase.trades.enumerated() {
      guard let held = exchange.ledger[id]?.acceptance else { return }
      accepted.append(held)
      legs.append(
        Confirmation.Leg(terms: purchase.legs[index].statement.legDigest, acceptance: Blake2b.hash(held.bytes)))
    }
    let confirmation = Confirmation(
      purchase: purchase.id, time: builder.time, sequence: builder.sequence, previous: builder.previous, legs: legs)
    write(.confirm(confirmation.signed(by: identity, network: genesis.networkID), accepted), &builder)
  }

  /// Settles or frees the holds for purchases that are decided.
  mutating func concludeHolds(_ builder: inout EntryBuilder) {
    while builder.hasRoom(for: EntryBuilder.largestSettleBytes), let id = duties.conclude.popFirst() {
      guard exchange.authors[own]?.state.holds[id] != nil, let leg = exchange.ledger[id], isDecided(leg) else {
        continue
      }
      if leg.state == .settled, let confirmation = leg.confirmation {
        write(.settle(id, confirmation), &builder)
      } else {
        write(.free(id, by: decisiveEntry(of: leg)), &builder)
      }
      builder.address(leg.terms.taker)
    }
  }

  /// The result of matching a split bid with several offers.
  enum PurchaseAttempt {
    /// There are not several offers for it. A single trade may fill it.
    case notSeveral
    /// A purchase is proposed, or the bid has to wait.
    case done
    /// The entry is full.
    case noRoom
  }

  /// Proposes a purchase for a split bid, if several offers fill it together.
  mutating func proposePurchase(_ id: OrderID, _ builder: inout EntryBuilder) -> PurchaseAttempt {
    guard let body = exchange.ownOrders[id]?.order.body, body.isSplit, !body.isPostOnly, isOpen(id, at: builder.time)
    else {
      return .notSeveral
    }
    var matches: [Match] = []
    while true {
      if let placement = duties.matching.placements[id], placement.leases > 1 {
        matches = groupMatches(for: id, placement: placement, at: builder.time)
      } else {
        let context = preferredContext(for: id, at: builder.time)
        matches = exchange.book.purchase(id, context: context)
      }
      let expired = matches.map(\.maker).filter { !isOpen($0, at: builder.time) }
      if expired.isEmpty { break }
      for maker in expired {
        duties.matching.failed(own: id, counter: maker, until: builder.time + genesis.limits.retryMilliseconds)
      }
    }
    guard matches.count >= Confirmation.legCounts.lowerBound else { return .notSeveral }
    guard exchange.authors[own]?.state.purchase == nil else {
      duties.matching.wait(id)
      return .done
    }
    if awaitMakers(of: matches, for: id, now: builder.time) { return .done }
    guard builder.hasRoom(for: matches.count * OperationCodec.legBytes) else { return .noRoom }
    let legs = legs(of: matches, at: builder.time)
    guard legs.count == matches.count else { return .notSeveral }
    write(.purchase(legs), &builder)
    for leg in legs { builder.address(leg.statement.maker) }
    if body.timeInForce.isImmediate {
      duties.matching.matched(id)
      reviewImmediate(id)
    } else {
      duties.matching.wait(id)
    }
    return .done
  }

  /// The signed terms of a purchase of these matches.
  private mutating func legs(of matches: [Match], at time: Timestamp) -> [Signed<Terms>] {
    let confirmBy = time + 2 * genesis.limits.proposalMilliseconds
    var legs: [Terms] = []
    for match in matches {
      guard var terms = terms(for: match, at: time) else { return [] }
      // This is a placeholder: the purchase's id is the hash of the legs without it.
      terms.leg = Terms.Leg(purchase: Blake2b.hash([]), confirmBy: confirmBy)
      legs.append(terms)
    }
    let purchase = Confirmation.purchase(of: legs.map(\.legDigest), network: genesis.networkID)
    return legs.map { terms in
      var terms = terms
      terms.leg?.purchase = purchase
      return terms.signed(by: identity, network: genesis.networkID)
    }
  }
}
