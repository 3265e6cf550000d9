import NodeCrypto

/// The legs that a split bid takes of several offers at once, as they are found.
struct PurchaseLegs {
  let bid: OrderID
  /// What is still wanted.
  var taker: Taker
  var context: MatchContext
  var legs: [Match] = []
}

/// Purchases: what a split bid takes of several offers at once.
///
/// The cheapest offer gives as much as it can, then the next one: another choice might fill an all-or-none bid where this
/// one does not, if offers have smallest pieces. O(legs) searches, and one for the hours if the pieces are to be delivered
/// together.
extension BookCore {
  /// The legs of a purchase, the best price first, each from another offer, at most as many as the context allows; none for
  /// a bid that is all-or-none where they do not make up all that is left of it.
  mutating func purchase(_ id: OrderID, _ context: MatchContext) -> [Match] {
    guard let index = orders.index(of: id), let whole = taker(index, earliestStart: context.earliestPurchaseStart),
      whole.isBid
    else { return [] }
    var purchase = begin(whole, id, minimumGPUs: records[index].minimumGPUs, context)
    guard gather(&purchase) else { return [] }
    var isGoingOn = true
    while isGoingOn {
      var stale = StaleHints()
      isGoingOn = addLeg(to: &purchase, stale: &stale)
      refresh(stale, after: purchase.taker)
    }
    return whole.isWhole && purchase.taker.gpus > 0 ? [] : purchase.legs
  }

  /// The same for a bid that may not be in the book. Corrects no hints.
  func purchase(_ whole: Taker, _ id: OrderID, minimumGPUs: Int32, _ context: MatchContext) -> [Match] {
    guard whole.isBid else { return [] }
    var purchase = begin(whole, id, minimumGPUs: minimumGPUs, context)
    guard gather(&purchase) else { return [] }
    complete(&purchase)
    return whole.isWhole && purchase.taker.gpus > 0 ? [] : purchase.legs
  }

  /// Adds all the legs that there are. Corrects no hints.
  func complete(_ purchase: inout PurchaseLegs) {
    var stale = StaleHints()
    while addLeg(to: &purchase, stale: &stale) {}
  }

  func begin(_ whole: Taker, _ id: OrderID, minimumGPUs: Int32, _ context: MatchContext) -> PurchaseLegs {
    var taker = whole
    taker.keep(to: context.hours)
    if whole.isWhole {
      let alone = Taker.Alone(time: whole.time, gpus: whole.gpus, start: taker.start, end: taker.end)
      taker = inPieces(taker, minimumGPUs: minimumGPUs)
      taker.alone = alone
    }
    return PurchaseLegs(bid: id, taker: taker, context: context)
  }

  /// Adds the next leg; false when there is none, or none is wanted.
  private func addLeg(to purchase: inout PurchaseLegs, stale: inout StaleHints) -> Bool {
    guard purchase.taker.gpus > 0, purchase.legs.count < purchase.context.maximumLegs,
      let candidate = search(purchase.taker, purchase.context, planned: [:], stale: &stale)
    else { return false }
    purchase.context.triedOrders.insert(orders[candidate.index])
    purchase.legs.append(match(purchase.taker, id: purchase.bid, candidate))
    purchase.taker.gpus -= candidate.gpus
    purchase.taker.minimumGPUs = min(purchase.taker.minimumGPUs, purchase.taker.gpus)
    return true
  }

  /// A bid that is all-or-none, as it takes pieces: of later offers too, since none of those can fill it alone.
  func inPieces(_ whole: borrowing Taker, minimumGPUs: Int32) -> Taker {
    var taker = copy whole
    taker.minimumGPUs = min(minimumGPUs, taker.gpus)
    taker.time = .max
    return taker
  }

  /// Whether a bid that takes pieces leaves the offer at `index` to its owner.
  func leaves(_ index: RecordIndex, _ taker: borrowing Taker, _ alone: Taker.Alone) -> Bool {
    guard records[index].gpus >= alone.gpus, records[index].time >= alone.time else { return false }
    var whole = copy taker
    whole.time = alone.time
    whole.gpus = alone.gpus
    whole.minimumGPUs = alone.gpus
    (whole.start, whole.end) = (alone.start, alone.end)
    return isForItsOwner(index, of: whole)
  }

  /// Whether the offer at `index` came after the bid and can fill it alone: then its owner is the taker.
  func isForItsOwner(_ index: RecordIndex, of whole: borrowing Taker) -> Bool {
    !came(index, before: whole) && piece(of: index, for: whole, [:]) != nil
  }
}
