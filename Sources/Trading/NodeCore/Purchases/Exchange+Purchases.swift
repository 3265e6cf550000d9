import Market
import NodeCrypto
import OrderBook
import Settlement

/// Purchases over several providers: all legs or none.
///
/// | operation | in whose feed | effect on its owner's order |
/// |---|---|---|
/// | purchase | taker | takes all legs from the bid |
/// | accept of a leg | maker | takes the leg from the offer: a hold |
/// | confirm | taker | none: what is taken stays so |
/// | withdraw, or any entry past the last moment | taker | puts all legs back |
/// | settle | maker | none: the hold is over, what is taken stays so |
/// | free | maker | puts the leg back: the hold is over |
///
/// As with single trades, what is taken of an order follows from its owner's feed alone.
extension Exchange {
  /// Has no effect while another purchase of the author's is open. Otherwise makers might hold more than the author can
  /// buy.
  mutating func purchase(_ legs: [Signed<Terms>], at position: OperationPosition, into changes: inout [Change]) {
    guard authors[position.author]?.state.purchase == nil,
      legs.allSatisfy({ authors[position.author]?.state.isNew(Blake2b.hash($0.bytes)) == true })
    else { return }
    var isTaken = true
    for leg in legs { isTaken = take(leg.statement, from: leg.statement.bid, of: position.author, into: &changes) }
    guard let purchase = AuthorState.Purchase(legs: legs, isTaken: isTaken) else { return }
    authors.change(position.author) {
      $0.purchase = purchase
      $0.counts.proposals += legs.count
    }
    count(position.author, into: &changes)
    note(purchase, into: &changes)
  }

  /// Notes a purchase in the ledger, with the terms of its legs.
  private mutating func note(_ purchase: AuthorState.Purchase, into changes: inout [Change]) {
    tradeTable.note(purchase.id, legs: purchase.trades)
    for leg in purchase.legs {
      note(tradeTable.propose(leg), into: &changes)
    }
  }

  /// Has an effect only if it is for the open purchase, and every leg was accepted in time by its maker.
  mutating func confirm(
    _ confirmation: Signed<Confirmation>, _ acceptances: [Signed<Acceptance>], at position: OperationPosition,
    into changes: inout [Change]
  ) {
    guard let purchase = authors[position.author]?.state.purchase, purchase.id == confirmation.statement.purchase,
      purchase.legs.count == acceptances.count,
      zip(purchase.legs, acceptances).allSatisfy({
        OperationCodec.isConfirmed($0, by: confirmation.statement, $1)
      })
    else { return }
    let keptMilliseconds = genesis.limits.skewMilliseconds
    authors.change(position.author) {
      _ = $0.endPurchase()
      for leg in purchase.legs { $0.settle(leg.statement, by: position.author) }
      $0.confirm(confirmation, of: purchase.legs, keptMilliseconds: keptMilliseconds)
    }
    count(position.author, into: &changes)
    noteConfirmed(purchase.legs, confirmation, acceptances, from: .taker, into: &changes)
  }

  /// Notes a confirmed purchase in the ledger. The confirm contains the makers' acceptances too.
  private mutating func noteConfirmed(
    _ legs: [Signed<Terms>], _ confirmation: Signed<Confirmation>, _ acceptances: [Signed<Acceptance>],
    from source: TradeTable.ConfirmationSource, into changes: inout [Change]
  ) {
    for (leg, accepted) in zip(legs, acceptances) {
      note(tradeTable.accept(leg, accepted, from: .taker), into: &changes)
      note(
        tradeTable.confirm(accepted.statement.trade, confirmation, accepted: accepted, from: source),
        into: &changes)
    }
  }

  mutating func withdraw(_ id: PurchaseID, silent: [Int], at position: OperationPosition, into changes: inout [Change])
  {
    guard let purchase = authors[position.author]?.state.purchase, purchase.id == id else { return }
    for leg in silent where leg < purchase.legs.count {
      complain(of: purchase.legs[leg].statement.maker, expiries: 1, by: position.author, into: &changes)
    }
    void(position.author, at: position.sequence, into: &changes)
  }

  /// Ends the open purchase of an author without effect, with its entry at `sequence`.
  mutating func void(_ author: NodeID, at sequence: UInt64, into changes: inout [Change]) {
    guard let purchase = authors.change(author, { $0.endPurchase() }) else { return }
    authors.change(author) { $0.counts.releases += purchase.legs.count }
    count(author, into: &changes)
    if purchase.isTaken {
      var isBack = false
      for leg in purchase.legs { isBack = adjust(purchase.bid, of: author, by: -1, leg.statement) }
      if isBack { changes.append(.freed(purchase.bid)) }
    }
    for trade in purchase.trades { note(tradeTable.void(trade, at: sequence), into: &changes) }
  }

  mutating func settle(
    _ id: TradeID, _ confirmation: Signed<Confirmation>, at position: OperationPosition, into changes: inout [Change]
  ) {
    guard let hold = authors[position.author]?.state.holds[id], hold.signed.statement.taker == confirmation.signer,
      confirmation.statement.confirms(hold.signed.statement, acceptanceBytes: hold.decision.bytes)
    else { return }
    authors.change(position.author) {
      _ = $0.endHold(id)
      $0.settle(hold.signed.statement, by: position.author)
    }
    count(position.author, into: &changes)
    note(
      tradeTable.confirm(id, confirmation, accepted: hold.decision, from: .maker),
      into: &changes)
  }

  mutating func free(
    _ id: TradeID, by reference: EntryReference, at position: OperationPosition, into changes: inout [Change]
  ) {
    guard let hold = authors.change(position.author, { $0.endHold(id) }) else { return }
    let terms = hold.signed.statement
    complain(of: terms.taker, lapses: 1, by: position.author, into: &changes)
    if hold.isTaken, adjust(terms.makerOrder, of: position.author, by: -1, terms) {
      changes.append(.freed(terms.makerOrder))
    }
    note(tradeTable.free(id, by: (reference.sequence, reference.entry)), into: &changes)
  }

  // MARK: Holding

  /// Besides a first purchase, one in so many GPUs of an offer may be held.
  static let holdShare: Int32 = 2

  /// How many GPUs of one of our offers may be held for another purchase: all for the first one, half of them for several
  /// together, whatever their slots. A buyer that never confirms keeps a hold until its feed goes on, and must not
  /// block every offer with that.
  func holdRoom(of order: OrderID, ownedBy owner: NodeID) -> Int32 {
    guard let gpus = book.order(order)?.body.gpus else { return 0 }
    guard let held = authors[owner]?.state.heldGPUs[order] else { return gpus }
    return Int32(clamping: max(0, Int64(gpus / Self.holdShare) - held))
  }

  // MARK: Restating

  /// Applies what a checkpoint says of purchases. Those that were open or confirmed before and are not restated end
  /// without effect, because nodes that read the feed from the checkpoint on do not know them.
  mutating func restatePurchases(
    _ items: CheckpointItems, of author: NodeID, before old: AuthorState, at sequence: UInt64,
    into changes: inout [Change]
  ) {
    for stated in items.purchases {
      guard let purchase = AuthorState.Purchase(legs: stated.legs, isTaken: false) else { continue }
      note(purchase, into: &changes)
      if let confirmed = stated.confirmed {
        noteConfirmed(
          stated.legs, confirmed.confirmation, confirmed.acceptances, from: .checkpoint, into: &changes)
      }
    }
    for (signed, decision) in items.holds {
      note(tradeTable.accept(signed, decision), into: &changes)
    }
    let stated = Set(items.purchases.compactMap(\.id))
    let before = old.confirmed.keys.sorted() + [old.purchase?.id].compactMap { $0 }
    for id in before where !stated.contains(id) {
      for trade in tradeTable.legs(of: id) { note(tradeTable.void(trade, at: sequence), into: &changes) }
    }
  }
}
