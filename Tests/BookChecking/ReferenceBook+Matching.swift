import Market
import NodeCrypto
import OrderBook

extension ReferenceBook {
  /// What a pair of orders would trade.
  struct Piece {
    var start: Int64
    var gpus: Int
  }

  /// Why an order does or does not trade.
  struct Explanation: Equatable {
    var counts: [MatchCondition: Int] = [:]
    var counterOrders = 0
    var bestCounterPrice: Int64?
  }

  func match(_ id: OrderID, _ context: MatchContext) -> Match? {
    entry(id).flatMap { match($0, context) }
  }

  func match(_ order: Order, _ context: MatchContext) -> Match? { match(Entry(order), context) }

  func match(_ taker: Entry, _ context: MatchContext) -> Match? {
    guard taker.isOpen else { return nil }
    let context = gathered(taker, context)
    var best: (maker: Entry, piece: Piece)?
    for maker in entries where maker.rests && maker.terms.side != taker.terms.side {
      guard let piece = judge(taker, maker, context).piece else { continue }
      if best.map({ Self.isBetter((maker, piece), than: $0) }) ?? true { best = (maker, piece) }
    }
    return best.map { result(taker, $0.maker, $0.piece) }
  }

  static func isBetter(_ one: (maker: Entry, piece: Piece), than other: (maker: Entry, piece: Piece)) -> Bool {
    let isTie = one.maker.terms.side == .offer && one.maker.terms.price == other.maker.terms.price
    guard isTie, one.piece.start != other.piece.start else { return one.maker.isBetter(than: other.maker) }
    return one.piece.start < other.piece.start
  }

  private func result(_ taker: Entry, _ maker: Entry, _ piece: Piece) -> Match {
    let (sale, purchase) = taker.terms.side == .offer ? (taker, maker) : (maker, taker)
    return Match(
      offer: sale.id, bid: purchase.id, takerSide: taker.terms.side, gpus: Int32(piece.gpus),
      slots: SlotRange(start: Slot(piece.start), end: Slot(piece.start + purchase.terms.slots)),
      price: Price(micros: maker.terms.price), gpuClass: GPUClassIndex(sale.terms.classes[0]))
  }

  func explain(_ id: OrderID, _ context: MatchContext) -> Explanation? {
    guard let taker = entry(id), taker.isOpen else { return nil }
    var explanation = Explanation()
    var best: Entry?
    // The same for all counter-orders.
    lazy var canTrade = match(taker, context) != nil || !purchase(taker, context).isEmpty
    for maker in entries where maker.rests && maker.terms.side != taker.terms.side {
      var condition = judge(taker, maker, context, inPieces: taker.terms.isWhole).condition
      if condition == .matching, taker.terms.isPostOnly { condition = .postOnly }
      if condition == .matching, taker.terms.isWhole {
        if judge(taker, maker, context).condition == .later {
          condition = .later
        } else if !canTrade {
          condition = .together
        }
      }
      explanation.counts[condition, default: 0] += 1
      explanation.counterOrders += 1
      if condition != .gpuClass, condition != .ownOrder, best.map({ maker.isBetter(than: $0) }) ?? true { best = maker }
    }
    explanation.bestCounterPrice = best?.terms.price
    return explanation
  }

  func counterOrders(crossing id: OrderID, ownedBy owner: NodeID) -> [OrderID] {
    guard let changed = entry(id), changed.rests, changed.terms.owner != owner else { return [] }
    return owned(by: owner).filter { own in
      guard own.rests, own.terms.side != changed.terms.side, own.terms.isWhole || changed.isEarlier(than: own) else {
        return false
      }
      let (sale, purchase) = own.terms.side == .offer ? (own, changed) : (changed, own)
      return sale.terms.price <= purchase.terms.price && purchase.terms.classes.contains(sale.terms.classes[0])
    }.map(\.id)
  }

  func quote(_ bid: Order, _ context: MatchContext) -> (cheapest: [Match], soonest: [Match]) {
    let whole = Entry(bid)
    if context.hours == .together, whole.terms.side == .bid, whole.terms.minimumGPUs < whole.terms.gpus {
      return (together(whole, context, isSoonest: false), together(whole, context, isSoonest: true))
    }
    guard whole.terms.isWhole else {
      return (plan(bid, context) { $0.match($1, $2) }, plan(bid, context) { $0.soonestMatch($1, $2) })
    }
    if let match = match(whole, context) { return ([match], [match]) }
    let soonest = plan(bid, context) { $0.soonestMatch($1, $2) }
    let isAll = soonest.reduce(0) { $0 + Int($1.gpus) } == whole.remaining
    return (purchase(whole, context), isAll ? soonest : [])
  }

  func purchase(_ id: OrderID, _ context: MatchContext) -> [Match] {
    entry(id).map { purchase($0, context) } ?? []
  }

  /// What a bid takes of several offers at once, the best price first, each offer once.
  private func purchase(_ bid: Entry, _ context: MatchContext) -> [Match] {
    guard bid.isOpen, bid.terms.side == .bid else { return [] }
    var context = context
    context.earliestStart = context.earliestPurchaseStart
    var chosen = context
    if context.hours == .together {
      guard let slots = bestSlots(bid, context) else { return [] }
      chosen.hours = .only(slots)
    }
    let plan = legs(bid, chosen, alone: context)
    return bid.terms.isWhole && plan.reduce(0) { $0 + Int($1.gpus) } < bid.remaining ? [] : plan
  }

  /// What a bid takes of one offer after the other, the best price first, each offer once.
  ///
  /// - Parameter alone: tells which later offers could fill the bid alone.
  func legs(_ bid: Entry, _ context: MatchContext, alone: MatchContext) -> [Match] {
    var context = context
    var (rest, plan) = (bid, [Match]())
    // A bid never wants more than its GPUs, even when more was put back than taken.
    if rest.taken < 0 { rest = rest.changed(by: Int(-rest.taken), SlotRange(start: Slot(0), end: Slot(0))) }
    while rest.remaining > 0, plan.count < context.maximumLegs {
      var best: (maker: Entry, piece: Piece)?
      for maker in entries where maker.rests && maker.terms.side == .offer {
        // A later offer that can fill an all-or-none bid alone is for its owner to propose.
        if bid.terms.isWhole, judge(bid, maker, alone).condition == .later { continue }
        guard let piece = judge(rest, maker, context, inPieces: bid.terms.isWhole).piece else { continue }
        if best.map({ Self.isBetter((maker, piece), than: $0) }) ?? true { best = (maker, piece) }
      }
      guard let best else { break }
      let match = result(rest, best.maker, best.piece)
      plan.append(match)
      context.triedOrders.insert(best.maker.id)
      rest = rest.changed(by: Int(match.gpus), match.slots)
    }
    return plan
  }

  /// One match after the other, each as if those before were taken.
  private func plan(
    _ bid: Order, _ context: MatchContext, next: (ReferenceBook, Entry, MatchContext) -> Match?
  ) -> [Match] {
    var (book, taker, plan) = (self, Entry(bid), [Match]())
    while let match = next(book, taker, context) {
      plan.append(match)
      _ = book.take(match.offer, gpus: match.gpus, slots: match.slots)
      taker = taker.changed(by: Int(match.gpus), match.slots)
    }
    return plan
  }

  /// The trade that starts first; among several the best price, then the earliest offer.
  ///
  /// - Parameter inPieces: whether an all-or-none bid takes a piece here and others elsewhere.
  func soonestMatch(_ taker: Entry, _ context: MatchContext, inPieces: Bool = true) -> Match? {
    guard taker.isOpen else { return nil }
    var best: (maker: Entry, piece: Piece)?
    for maker in entries where maker.rests && maker.terms.side != taker.terms.side {
      guard let piece = judge(taker, maker, context, inPieces: inPieces && taker.terms.isWhole).piece else { continue }
      if let best {
        if piece.start > best.piece.start { continue }
        if piece.start == best.piece.start, !maker.isBetter(than: best.maker) { continue }
      }
      best = (maker, piece)
    }
    return best.map { result(taker, $0.maker, $0.piece) }
  }

  /// The first condition that fails for a taker and a maker on different sides, and the piece when none does.
  ///
  /// - Parameter inPieces: whether the taker is an all-or-none bid that takes a piece here and others elsewhere: of later
  ///   offers too.
  private func judge(_ taker: Entry, _ maker: Entry, _ context: MatchContext, inPieces: Bool = false) -> (
    condition: MatchCondition, piece: Piece?
  ) {
    let (sale, purchase) = taker.terms.side == .offer ? (taker, maker) : (maker, taker)
    let (offer, bid) = (sale.terms, purchase.terms)
    if !bid.classes.contains(offer.classes[0]) { return (.gpuClass, nil) }
    if offer.owner == bid.owner { return (.ownOrder, nil) }
    if offer.price > bid.price { return (.price, nil) }
    if let failed = unmet(bid.demands ?? Requirements.Demands(), offer, context) { return (.demand(failed), nil) }

    var window = (start: bid.start, end: bid.end)
    if taker.terms.side == .bid, case .only(let slots) = context.hours {
      window.start = max(window.start, slots.start.index)
      window.end = slots.count == bid.slots ? min(window.end, slots.end.index) : window.start
    }
    let start = max(offer.start, window.start, context.earliestStart.index)
    let end = min(offer.end, window.end)
    let shared = start < end ? end - start : 0
    if shared < bid.slots || bid.slots < offer.slots { return (.window, nil) }
    let remaining = purchase.remaining
    let least = bid.isWhole && !inPieces ? remaining : min(bid.minimumGPUs, remaining)
    let smallest = max(least, offer.minimumGPUs)
    guard smallest <= remaining,
      let first = sale.earliestStart(gpus: smallest, count: bid.slots, from: start, to: end)
    else { return (.gpus, nil) }

    if context.staleOwners.contains(maker.terms.owner) { return (.staleOwner, nil) }
    if context.triedOrders.contains(maker.id) { return (.alreadyTried, nil) }
    if !inPieces, !maker.isEarlier(than: taker) { return (.later, nil) }
    let gpus = min(remaining, sale.fewestFree(from: first, count: bid.slots))
    return (.matching, Piece(start: first, gpus: gpus))
  }

  /// The first demand that the machine or the provider does not meet.
  private func unmet(_ demands: Requirements.Demands, _ offer: Terms, _ context: MatchContext) -> Requirements.Demand? {
    let machine = offer.attributes
    if !demands.regions.isEmpty {
      let parts = machine.region.split(separator: "-", maxSplits: 1).map(String.init)
      let accepted = demands.regions.filter { $0 == machine.region || (parts.count == 2 && $0 == parts[0]) }
      if accepted.isEmpty { return .attribute(.region) }
    }
    var vram = machine.numbers[.vram]
    if vram == 0, Int(offer.classes[0]) < classVRAMMiB.count { vram = classVRAMMiB[Int(offer.classes[0])] }
    if vram < demands.numbers[.vram] { return .attribute(.number(.vram)) }
    if demands.interconnect != "", demands.interconnect != machine.interconnect { return .attribute(.interconnect) }
    if demands.numbers[.watts] > 0 {
      if machine.numbers[.watts] == 0 || machine.numbers[.watts] > demands.numbers[.watts] {
        return .attribute(.number(.watts))
      }
    }
    if demands.numbers[.co2] > 0 {
      if machine.numbers[.co2] == 0 || machine.numbers[.co2] > demands.numbers[.co2] {
        return .attribute(.number(.co2))
      }
    }
    if demands.probedOnly {
      let demanded: [(Bool, Attribute)] = [
        (!demands.regions.isEmpty, .region), (demands.interconnect != "", .interconnect),
        (demands.numbers[.vram] > 0, .number(.vram)), (demands.numbers[.watts] > 0, .number(.watts)),
        (demands.numbers[.co2] > 0, .number(.co2)),
      ]
      for (isDemanded, attribute) in demanded where isDemanded {
        if !machine.probed.contains(attribute) { return .probed }
      }
    }
    var names = [offer.owner]
    while names.count <= 16, let before = context.predecessors[names[names.count - 1]] { names.append(before) }
    if !demands.providers.isEmpty, Set(names).isDisjoint(with: demands.providers) { return .provider }
    if !Set(names).isDisjoint(with: demands.excludedProviders) { return .provider }
    let record = context.records[offer.owner] ?? PublicRecord()
    if record.settled < Int(demands.minimumSettledTrades) { return .record }
    if let percent = demands.maximumFailurePercent, record.failed > 0 {
      if record.failed * 100 > Int(percent) * (record.failed + record.settled) { return .record }
    }
    if (machine.notice == nil) != (demands.minimumNotice == nil) { return .interruptible }
    if machine.notice?.duration ?? 0 < demands.minimumNotice?.duration ?? 0 { return .interruptible }
    return nil
  }
}
