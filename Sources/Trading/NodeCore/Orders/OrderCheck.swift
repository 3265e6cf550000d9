import Market
import NodeCrypto

/// Holds a command to the market's rules, the owner's policy and the machines.
struct OrderCheck {
  let offers: OwnOffers
  let pieces: PieceRules
  /// Where the command would stand in our feed.
  let position: OperationPosition

  private var exchange: Exchange { offers.exchange }
  private var genesis: Genesis { offers.genesis }
  private var time: Timestamp { position.time }

  /// - Returns: the order as it would enter the book, if it remains to be seen whether it would take another one.
  func check(_ command: OrderCommand) throws(CommandRefusal) -> Order? {
    switch command {
    case .place(let body, _, let placement): return try checkPlacing(body, placement)
    case .amend(let id, let body, let isApart): return try checkAmending(id, to: body, isApart: isApart)
    case .resell(let offer, _):
      do { try OrderRules.check(.offer(offer), placedAt: time, genesis: genesis) } catch { throw .order(error) }
      try checkSize(of: .offer(offer), replacing: nil)
    case .cancel(let id):
      if let refusal = exchange.refusal(ofTraded: id) { throw refusal }
      guard exchange.isLive(id, of: position.author) else { throw .noSuchOrder(id) }
    }
    return nil
  }

  private func checkPlacing(_ body: OrderBody, _ placement: OrderPlacement) throws(CommandRefusal) -> Order? {
    if let old = placement.predecessor {
      // A replacement is checked once its predecessor has made room.
      if exchange.canStillSell(old.id, now: time) { return nil }
      if old != exchange.predecessor(old.id) { throw .suspended(old.id) }
    }
    do { try OrderRules.check(body, placedAt: time, genesis: genesis) } catch { throw .order(error) }
    try checkPolicy(for: body, replacing: nil)
    let name = placement.machine ?? .sole
    if let refusal = offers.refusal(by: name, of: body, less: placement.cutouts, replacing: nil, at: time) {
      throw refusal
    }
    try checkSize(of: body, replacing: nil)
    return Order(id: position.orderID(network: genesis.networkID), priority: position.priority, body: body)
  }

  private func checkAmending(_ id: OrderID, to body: OrderBody, isApart: Bool?) throws(CommandRefusal) -> Order {
    if offers.inventory.suspendedOrders.contains(id) { throw .suspended(id) }
    if let refusal = exchange.refusal(ofTraded: id, amendedTo: body) { throw refusal }
    guard exchange.isLive(id, of: position.author), let old = exchange.ownOrders[id]?.order.body, old.expiry > time
    else { throw .noSuchOrder(id) }
    do {
      try OrderRules.check(body, placedAt: time, genesis: genesis)
      try OrderRules.checkAmend(to: body, side: old.side, timeInForce: old.timeInForce)
    } catch { throw .order(error) }
    guard body.tier == old.tier else {
      throw .order(.invalid("an order cannot change between firm and interruptible. Cancel it, and place a new one"))
    }
    if !offers.isResale(id) { try checkPolicy(for: body, replacing: old) }
    let name = offers.machine.machine(selling: id)
    if body.isLarger(than: old), let refusal = offers.refusal(by: name, of: body, replacing: id, at: time) {
      throw refusal
    }
    if pieces.leavesBoughtHours(id, body, isApart: isApart, in: exchange) { throw .otherHours(id) }
    try checkSize(of: body, replacing: id)
    return exchange.amended(id, to: body, at: position)
  }

  private func checkSize(of body: OrderBody, replacing replaced: OrderID?) throws(CommandRefusal) {
    let limits = genesis.limits
    let room = exchange.room(
      for: body, replacing: replaced, of: position.author, at: time,
      without: exchange.boughtBids.filter { $0 != replaced })
    switch room {
    case .enough: break
    case .tooManyOrders: throw .tooManyOrders(maximum: limits.openOrdersPerAuthor)
    case .newcomer(let open):
      throw .newcomer(
        gpus: body.gpus, openGPUs: open, maximum: limits.newcomerGPUs,
        settled: exchange.authors[position.author]?.state.counts.settled ?? 0, trades: limits.newcomerTrades)
    }
  }

  private func checkPolicy(for body: OrderBody, replacing old: OrderBody?) throws(CommandRefusal) {
    let violation = offers.inventory.offerPolicy.violation(
      of: body, replacing: old, openGPUs: exchange.offeredGPUs(of: body.tier), genesis: genesis)
    if let violation { throw .policy(violation) }
  }
}
