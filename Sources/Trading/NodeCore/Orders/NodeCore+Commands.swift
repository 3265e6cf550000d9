import Gossip
import Market
import NodeCrypto

/// Commands that place, cancel and amend this node's orders.
extension NodeCore {
  /// Takes a command: refuses it at once, or queues it for the next entry.
  mutating func take(
    _ command: OrderCommand, id: CommandID, now: Timestamp, into effects: inout [NodeEffect]
  ) {
    let command = completed(command, at: now)
    if let error = obstacle(now: now).map(CommandRefusal.waiting) ?? refusal(of: command, at: now) {
      effects.append(.reply(id, .failure(error)))
    } else {
      outbox.commands.append((id, command))
    }
  }

  /// Why a command would be refused now; nil if it would be carried out. Nothing is written.
  public mutating func refusal(ofTrying command: OrderCommand, now: Timestamp) -> CommandRefusal? {
    if let obstacle = obstacle(now: now) { return .waiting(obstacle) }
    return refusal(of: completed(command, at: now), at: now)
  }

  /// The command with what the owner's policy and the machine add to an offer.
  private func completed(_ command: OrderCommand, at time: Timestamp) -> OrderCommand {
    guard case .place(let body, let isApart, var placement) = command,
      case .offer(var offer) = offerPolicy.completing(body)
    else { return command }
    let name = placement.machine ?? bestMachine(for: offer, at: time)
    offer.attributes = stock(of: name).availability.addingDriver(to: offer.attributes)
    placement.machine = name
    return .place(.offer(offer), isApart: isApart, placement: placement)
  }

  private mutating func refusal(of command: OrderCommand, at time: Timestamp) -> CommandRefusal? {
    // While the own feed is being recovered, commands wait. That takes a moment, rarely some seconds.
    guard state == .running || state == .recovering else { return .notWriting(state) }
    if let storeTrouble { return .storeFailing(storeTrouble) }
    switch command {
    case .place(let body, _, let placement):
      if let old = placement.predecessor {
        // A replacement is checked once its predecessor has made room.
        if canStillSell(old.id, now: time) { return nil }
        if old != predecessor(old.id) { return .suspended(old.id) }
      }
      do { try OrderRules.check(body, placedAt: time, genesis: genesis) } catch { return .order(error) }
      if let violation = violation(of: body, replacing: nil) { return .policy(violation) }
      let name = placement.machine ?? .sole
      if let refusal = refusal(by: name, of: body, less: placement.cutouts, replacing: nil, at: time) { return refusal }
      if let refusal = refusal(ofSize: body, replacing: nil, at: time) { return refusal }
      let position = nextPosition(at: time)
      return refusal(
        ofPostOnly: Order(id: position.orderID(network: genesis.networkID), priority: position.priority, body: body),
        at: time
      )
    case .resell(let offer, _):
      do { try OrderRules.check(.offer(offer), placedAt: time, genesis: genesis) } catch { return .order(error) }
      return refusal(ofSize: .offer(offer), replacing: nil, at: time)
    case .cancel(let order):
      return refusal(ofTraded: order) ?? (exchange.isLive(order, of: own) ? nil : .noSuchOrder(order))
    case .amend(let id, let body, let isApart):
      if suspendedOrders.contains(id) { return .suspended(id) }
      if let refusal = refusal(ofTraded: id, amendedTo: body) { return refusal }
      guard exchange.isLive(id, of: own), let old = exchange.ownOrders[id]?.order.body, old.expiry > time else {
        return .noSuchOrder(id)
      }
      do {
        try OrderRules.check(body, placedAt: time, genesis: genesis)
        try OrderRules.checkAmend(to: body, side: old.side, timeInForce: old.timeInForce)
      } catch { return .order(error) }
      guard body.tier == old.tier else {
        return .order(.invalid("an order cannot change between firm and interruptible. Cancel it, and place a new one"))
      }
      if !isResale(id), let violation = violation(of: body, replacing: old) { return .policy(violation) }
      let name = machine.machine(selling: id)
      if body.isLarger(than: old), let refusal = refusal(by: name, of: body, replacing: id, at: time) {
        return refusal
      }
      if leavesBoughtHours(id, body, isApart: isApart) { return .otherHours(id) }
      if let refusal = refusal(ofSize: body, replacing: id, at: time) { return refusal }
      return refusal(ofPostOnly: exchange.amended(id, to: body, at: nextPosition(at: time)), at: time)
    }
  }

  private func refusal(
    ofSize body: OrderBody, replacing replaced: OrderID?, at time: Timestamp
  ) -> CommandRefusal? {
    let limits = genesis.limits
    switch exchange.room(
      for: body, replacing: replaced, of: own, at: time, without: boughtBids.filter { $0 != replaced })
    {
    case .enough: return nil
    case .tooManyOrders: return .tooManyOrders(maximum: limits.openOrdersPerAuthor)
    case .newcomer(let open):
      return .newcomer(
        gpus: body.gpus, openGPUs: open, maximum: limits.newcomerGPUs,
        settled: exchange.authors[own]?.state.counts.settled ?? 0, trades: limits.newcomerTrades)
    }
  }

  private func violation(of body: OrderBody, replacing old: OrderBody?) -> PolicyViolation? {
    offerPolicy.violation(of: body, replacing: old, openGPUs: offeredGPUs(of: body.tier), genesis: genesis)
  }

  private mutating func refusal(ofPostOnly order: Order, at time: Timestamp) -> CommandRefusal? {
    guard order.body.isPostOnly, let taken = taken(by: order, at: time) else { return nil }
    return .wouldTake(counterOrder: taken.order, price: taken.price)
  }

  /// A position after everything that this node has written, for an order that is only tried out.
  private func nextPosition(at time: Timestamp) -> OperationPosition {
    OperationPosition(
      author: own, time: time, sequence: gossip.feeds.head(of: own).sequence + 1,
      index: UInt32(genesis.limits.operationsPerEntry) - 1)
  }

  /// Carries out the commands that wait, as far as they fit into the entry.
  mutating func runCommands(_ builder: inout EntryBuilder, into effects: inout [NodeEffect]) {
    var done = 0
    for (id, command) in outbox.commands {
      guard builder.hasRoom else { break }
      if case .place(_, _, let placement) = command, let old = placement.predecessor, exchange.isLive(old.id, of: own) {
        write(.cancel(old.id), &builder)
      }
      // Checked again: time has passed, and earlier commands of the same entry count.
      if let error = refusal(of: command, at: builder.time) {
        done += 1
        effects.append(.reply(id, .failure(error)))
        continue
      }
      guard makeRoom(for: command, &builder) else { break }
      if case .place(_, _, let placement) = command, !builder.hasRoom(forCutouts: placement.cutouts.count) { break }
      done += 1
      switch command {
      case .place(let body, let isApart, let placement):
        let order = builder.position.orderID(network: genesis.networkID)
        note(order, isApart: isApart && body.isSplit, into: &effects)
        builder.replies.append((id, order))
        effects.append(.places(id, order))
        if body.timeInForce.isImmediate, state == .running { duties.matching.expect(order) }
        note(placement, of: order)
        write(.place(body), &builder)
        if case .offer(let offer) = body { write(placement.cutouts, of: offer, id: order, &builder) }
      case .resell(let offer, let noticeMilliseconds):
        let order = builder.position.orderID(network: genesis.networkID)
        machine.resales.notices[order] = noticeMilliseconds
        builder.replies.append((id, order))
        effects.append(.places(id, order))
        write(.place(.offer(offer)), &builder)
      case .cancel(let order):
        builder.replies.append((id, order))
        write(.cancel(order), &builder)
      case .amend(let order, let body, let isApart):
        builder.replies.append((id, order))
        note(order, isApart: body.isSplit && (isApart ?? apartBids.contains(order)), into: &effects)
        write(.amend(order, body), &builder)
      }
    }
    outbox.commands.removeFirst(done)
  }

  private mutating func note(_ placement: OrderPlacement, of order: OrderID) {
    if let name = placement.machine {
      if name != .sole { machine.placements.bind(order, to: name) }
      if placement.allowsPartialMarket { duties.matching.placements[order] = placement }
    } else if placement != OrderPlacement() {
      duties.matching.placements[order] = placement
    }
  }

  /// Cancels the own bids that are bought if an order needs the room that they take.
  ///
  /// - Returns: whether the entry still has room for the order.
  private mutating func makeRoom(for command: OrderCommand, _ builder: inout EntryBuilder) -> Bool {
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
    for id in boughtBids where id != replaced && builder.hasRoom { write(.cancel(id), &builder) }
    return builder.hasRoom
  }
}
