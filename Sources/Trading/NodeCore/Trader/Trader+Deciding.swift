import Gossip
import Market
import Settlement

/// Writing what the taker and the maker have decided about trades.
extension Trader {
  /// Whether the next own entry has nothing to say about trades and spent orders.
  var hasNothingToDecide: Bool { maker.hasNothingToWrite && taker.hasNothingToWrite && matching.spent.isEmpty }

  /// What is to be done about the own open purchase; nil if there is none.
  private func purchaseStep(feeds: Feeds, isStopping: Bool) -> AuthorState.Purchase.Step? {
    exchange.authors[own]?.state.purchase?.step(in: exchange.ledger, feeds: feeds, isStopping: isStopping)
  }

  /// From when on any own entry ends the open purchase without effect; nil if there is none.
  var purchaseEnd: Timestamp? { (exchange.authors[own]?.state.purchase?.confirmBy).map { $0 + 1 } }

  /// Writes everything that can be decided about trades.
  mutating func decideAll(_ builder: inout EntryBuilder, _ node: NodeFacts) {
    while builder.hasRoom, let receipt = taker.nextReceipt(in: exchange.ledger) { write(receipt, &builder, node) }
    while builder.hasRoom,
      let release = taker.nextRelease(at: builder.time, in: exchange.ledger, feeds: node.feeds, &matching, &roster)
    {
      write(release, &builder, node)
    }
    decidePurchase(&builder, node)
    while builder.hasRoom(for: EntryBuilder.largestSettleBytes),
      let conclusion = maker.nextConclusion(in: exchange, feeds: node.feeds)
    {
      write(conclusion, &builder, node)
    }
    while builder.hasRoom, let trade = maker.nextProposal(at: builder.time, in: exchange.ledger) {
      write(Decision(operation: answer(to: trade, builder, node), counterparties: [trade.terms.taker]), &builder, node)
    }
  }

  private func answer(to trade: Trade, _ builder: EntryBuilder, _ node: NodeFacts) -> Operation {
    guard node.state == .running else { return .reject(trade.id, .stopping, gpusLeft: 0) }
    let judge = ProposalJudge(
      offers: ownOffers, pieces: pieces, limits: credit.salesLimits, roster: roster, feeds: node.feeds)
    return judge.answer(to: trade, builder, by: identity)
  }

  /// Confirms or withdraws the own open purchase when it is time.
  private mutating func decidePurchase(_ builder: inout EntryBuilder, _ node: NodeFacts) {
    guard let purchase = exchange.authors[own]?.state.purchase else { return }
    let operation: Operation?
    switch purchaseStep(feeds: node.feeds, isStopping: node.state == .stopping) {
    case .withdraw(let silent)? where builder.hasRoom:
      operation = taker.withdrawal(
        of: purchase, silent: silent, at: builder.time, in: exchange.ledger, &matching, &roster)
    case .confirm? where builder.hasRoom(for: purchase.legs.count * OperationCodec.legBytes):
      operation = purchase.confirmation(in: exchange.ledger, builder, by: identity, network: genesis.networkID)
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
