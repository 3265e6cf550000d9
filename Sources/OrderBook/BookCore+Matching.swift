import Market
import NodeCrypto

extension BookCore {
  /// The match of `taker` with the counter-order that a search found.
  @inline(__always)
  func match(_ taker: borrowing Taker, id: OrderID, _ candidate: Candidate) -> Match {
    let counter = records[candidate.index]
    let slots = taker.isBid ? taker.slots : counter.slots
    let start = Slot(candidate.start)
    return Match(
      offer: taker.isBid ? orders[candidate.index] : id, bid: taker.isBid ? id : orders[candidate.index],
      takerSide: taker.isBid ? .bid : .offer, gpus: candidate.gpus,
      slots: SlotRange(start: start, end: start + Int64(slots)), price: Price(micros: counter.price),
      gpuClass: taker.isBid ? counter.gpuClass : taker.classes[0])
  }

  /// The best match for a resting order. ``search`` chooses the counter-order.
  mutating func match(_ id: OrderID, _ context: MatchContext) -> Match? {
    guard let index = orders.index(of: id), var taker = taker(index, earliestStart: context.earliestStart) else {
      return nil
    }
    if context.hours != .apart { gather(&taker, id, context) }
    var stale = StaleHints()
    let candidate = search(taker, context, planned: plannedCalendars(with: context.pending), stale: &stale)
    refresh(stale, after: taker)
    guard let candidate else { return nil }
    return match(taker, id: id, candidate)
  }

  /// The calendars that offers would have if `pending` were taken of them, by the offers' indices.
  private func plannedCalendars(with pending: [SoldGPUs]) -> [RecordIndex: CapacityCalendar] {
    var planned: [RecordIndex: CapacityCalendar] = [:]
    for piece in pending {
      guard let index = orders.index(of: piece.offer) else { continue }
      if planned[index] == nil { planned[index] = state(index).calendar }
      planned[index]?.add(Int32(clamping: piece.gpus), piece.slots)
    }
    return planned
  }

  func match(_ order: Order, _ context: MatchContext) -> Match? {
    guard var taker = taker(order, earliestStart: context.earliestStart) else { return nil }
    if context.hours != .apart { gather(&taker, order.id, context) }
    var stale = StaleHints()
    return search(taker, context, planned: [:], stale: &stale).map { match(taker, id: order.id, $0) }
  }

  // MARK: Quotes

  func quote(_ bid: Order, _ context: MatchContext) -> Quote {
    Quote(
      cheapest: plan(bid, context, isSoonest: false), soonest: plan(bid, context, isSoonest: true))
  }

  /// The matches of a bid one after the other, each as if those before it had been taken.
  private func plan(_ bid: Order, _ context: MatchContext, isSoonest: Bool) -> [Match] {
    guard bid.side == .bid, var taker = taker(bid, earliestStart: context.earliestStart) else { return [] }
    if context.hours == .together, bid.body.isSplit { return together(bid, context, isSoonest ? .soonest : .cheapest) }
    taker.keep(to: context.hours)
    if taker.isWhole {
      if let match = match(bid, context) { return [match] }
      guard isSoonest else {
        guard let whole = self.taker(bid, earliestStart: context.earliestPurchaseStart) else { return [] }
        return purchase(whole, bid.id, minimumGPUs: bid.body.minimumGPUs, context)
      }
      taker = inPieces(taker, minimumGPUs: bid.body.minimumGPUs)
    }
    var planned: [RecordIndex: CapacityCalendar] = [:]
    var matches: [Match] = []
    while taker.gpus > 0 {
      var stale = StaleHints()
      let candidate =
        isSoonest ? soonest(taker, context, planned) : search(taker, context, planned: planned, stale: &stale)
      guard let candidate else { break }
      let match = match(taker, id: bid.id, candidate)
      matches.append(match)
      guard var calendar = planned[candidate.index] ?? state(candidate.index).calendar else {
        preconditionFailure("a bid is planned with a bid")
      }
      calendar.add(match.gpus, match.slots)
      planned[candidate.index] = calendar
      taker.gpus -= match.gpus
      taker.minimumGPUs = min(taker.minimumGPUs, taker.gpus)
    }
    return taker.isWhole && taker.gpus > 0 ? [] : matches
  }

  /// Of all offers that `taker` can trade with, the one with the earliest start, then the best price and priority. O(n).
  func soonest(
    _ taker: borrowing Taker, _ context: MatchContext, _ planned: borrowing [RecordIndex: CapacityCalendar]
  ) -> Candidate? {
    var best: Candidate?
    for index in counterOrders(of: taker) {
      let rank = records[index].rank
      guard rank <= taker.limit, came(index, before: taker), let piece = piece(of: index, for: taker, planned),
        isEligible(index, for: taker, context)
      else { continue }
      if let best {
        guard piece.start <= best.start else { continue }
        if piece.start == best.start {
          guard rank < best.rank || (rank == best.rank && precedes(index, best.index)) else { continue }
        }
      }
      best = Candidate(index: index, rank: rank, start: piece.start, gpus: piece.gpus)
    }
    return best
  }

  // MARK: Explaining

  func explain(_ index: RecordIndex, _ context: MatchContext) -> MatchExplanation? {
    guard var whole = taker(index, earliestStart: context.earliestStart) else { return nil }
    whole.keep(to: context.hours)
    let taker = whole.isWhole ? inPieces(whole, minimumGPUs: records[index].minimumGPUs) : whole
    let isPostOnly = records[index].flags.contains(.postOnly)
    var orders: [MatchCondition: Int] = [:]
    var best: (rank: Int64, price: Price)?
    var ofAcceptableClass = 0
    var sufficesTogether: Bool?
    var staleOwners: Set<NodeID> = []
    for counter in counterOrders(of: taker) {
      ofAcceptableClass += 1
      var failed = failedCondition(counter, taker, context)
      if failed != .ownOrder, best.map({ records[counter].rank < $0.rank }) ?? true {
        best = (records[counter].rank, Price(micros: records[counter].price))
      }
      if failed == .staleOwner { staleOwners.insert(owners[records[counter].owner]) }
      if failed == nil, isPostOnly { failed = .postOnly }
      if failed == nil, whole.isWhole {
        if isForItsOwner(counter, of: whole) {
          failed = .later
        } else {
          let suffices = sufficesTogether ?? canTakeWhole(whole, in: index, context)
          sufficesTogether = suffices
          if !suffices { failed = .together }
        }
      }
      orders[failed ?? .matching, default: 0] += 1
    }
    let counterOrders = taker.isBid ? restingOffers : restingBids
    orders[.gpuClass] = counterOrders - ofAcceptableClass
    return MatchExplanation(
      counterOrders: counterOrders, bestCounterPrice: best?.price, staleOwners: staleOwners.sorted(), orders: orders)
  }

  /// Whether an all-or-none bid can have all that it wants now, of one offer or of several.
  private func canTakeWhole(_ whole: borrowing Taker, in index: RecordIndex, _ context: MatchContext) -> Bool {
    var stale = StaleHints()
    if search(whole, context, planned: [:], stale: &stale) != nil { return true }
    guard let buyer = taker(index, earliestStart: context.earliestPurchaseStart) else { return false }
    return !purchase(buyer, orders[index], minimumGPUs: records[index].minimumGPUs, context).isEmpty
  }

  /// The first condition of matching that the order at `index`, of a class that the two share, fails.
  private func failedCondition(
    _ index: RecordIndex, _ taker: borrowing Taker, _ context: MatchContext
  ) -> MatchCondition? {
    let counter = records[index]
    let owner = owners[counter.owner]
    if owner == taker.owner { return .ownOrder }
    if counter.rank > taker.limit { return .price }
    if let demand = unmetDemand(index, taker, context) { return .demand(demand) }
    let (duration, minimum) = taker.isBid ? (taker.slots, counter.slots) : (counter.slots, taker.slots)
    let shared = min(taker.end, Int64(counter.end)) - max(taker.start, Int64(counter.start))
    if duration < minimum || shared < Int64(duration) || duration < 1 { return .window }
    let piece = taker.isBid ? piece(of: index, for: taker, [:]) : pieceOfTaker(taker, for: index)
    guard let piece else { return .gpus }
    if context.staleOwners.contains(owner) { return .staleOwner }
    if !taker.isBid, !isAllowed(bid: index, gpus: piece.gpus, context) { return .staleOwner }
    if context.triedOrders.contains(orders[index]) { return .alreadyTried }
    return came(index, before: taker) ? nil : .later
  }

  /// The resting orders on the other side that share a class with `taker`, each once, ladder by ladder.
  private func counterOrders(of taker: borrowing Taker) -> [RecordIndex] {
    var found: [RecordIndex] = []
    for (position, gpuClass) in taker.classes.enumerated()
    where taker.classes.firstIndex(of: gpuClass) == position {
      forEachResting(gpuClass, isBid: !taker.isBid) {
        found.append($0)
        return true
      }
    }
    return found
  }

  // MARK: Walking

  /// Calls `body` with the slots of a ladder, the best first, until it gives false.
  func forEachResting(_ gpuClass: GPUClassIndex, isBid: Bool, _ body: (RecordIndex) -> Bool) {
    forEachLeaf(gpuClass, isBid: isBid) { leaf in
      (0..<blocks[leaf].count).allSatisfy { body(blocks.order(in: leaf, at: $0)) }
    }
  }

  /// The same with the ladder's leaves.
  @inline(__always)
  func forEachLeaf(_ gpuClass: GPUClassIndex, isBid: Bool, _ body: (BlockIndex) -> Bool) {
    let ladder = Self.ladderIndex(of: gpuClass, isBid: isBid)
    guard ladder < ladders.count else { return }
    for shelf in ladders[ladder] {
      for position in 0..<blocks[shelf].count where !body(blocks.leaf(on: shelf, at: position)) { return }
    }
  }

  /// The resting orders of `owner` that might take from the order at `index`: those that came after it, and bids that are
  /// all-or-none over several offers.
  func counterOrders(crossing index: RecordIndex, ownedBy owner: NodeID) -> [OrderID] {
    let record = records[index]
    guard record.flags.contains(.open), !record.isImmediate, owners[record.owner] != owner else { return [] }
    let limit = OrderRecord.rank(of: record.price, isBid: !record.isBid)
    let candidates =
      owner == own
      ? (record.isBid ? ownOffers : ownBids) : indices(ownedBy: owner).filter { records[$0].isBid != record.isBid }
    return candidates.filter { candidate in
      let counter = records[candidate]
      let mayTake = counter.flags.contains(.whole) || precedes(index, candidate)
      return counter.flags.contains(.open) && !counter.isImmediate && counter.rank <= limit
        && mayTake && sharesClass(record, counter)
    }.map { orders[$0] }
  }

  private func sharesClass(_ left: OrderRecord, _ right: OrderRecord) -> Bool {
    let classes = classes(left)
    return self.classes(right).contains { classes.contains($0) }
  }
}
