import Gossip
import Market
import NodeCrypto

/// Checking and carrying out commands.
extension Trader {
  mutating func refusal(of command: OrderCommand, at time: Timestamp, _ node: NodeFacts) -> CommandRefusal? {
    // While the own feed is being recovered, commands wait. That takes a moment, rarely some seconds.
    guard node.state == .running || node.state == .recovering else { return .notWriting(node.state) }
    if let storeTrouble = node.storeTrouble { return .storeFailing(storeTrouble) }
    let order: Order?
    do { order = try OrderCheck(ownOffers, pieces, at: nextPosition(at: time, node)).check(command) } catch {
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

  /// Cancels the own bids that are bought if an order needs the room that they take.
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
