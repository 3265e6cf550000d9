import Market
import NodeCrypto
import OrderBook

/// Placing, cancelling and amending orders, as their owners' feeds say.
extension Exchange {
  mutating func place(_ body: OrderBody, at position: OperationPosition, into changes: inout [Change]) {
    let id = position.orderID(network: genesis.networkID)
    // Nothing is taken of a new order.
    let order = Order(id: id, priority: position.priority, body: body)
    let limits = isExcerpt ? nil : genesis.limits
    guard authors.change(position.author, { $0.place(order, limits: limits) }), mayList(order),
      book.insert(order) == .inserted
    else {
      keepIfLapsed(order)
      changes.append(.notPlaced(id))
      return
    }
    if body.demandsRecord { recordBids.insert(id) }
    log?.note(order: id)
    changes.append(.placed(order))
  }

  mutating func cancel(_ id: OrderID, at position: OperationPosition, into changes: inout [Change]) {
    guard authors.change(position.author, { $0.orders.cancel(id) }) else { return }
    leave(id)
    changes.append(.cancelled(id))
  }

  /// Whether an amend counts depends on its author's feed alone. The order may have left the book because another
  /// feed's time has passed its expiry. Then an amend to a later expiry brings it back. It gets the priority of the
  /// amend, as it does on a node that saw the two feeds in the other order, since that amend is not a reduction.
  mutating func amend(_ id: OrderID, to body: OrderBody, at position: OperationPosition, into changes: inout [Change]) {
    guard let live = authors[position.author]?.state.orders.live[id],
      (try? OrderRules.checkAmend(to: body, side: live.side, timeInForce: live.timeInForce)) != nil,
      isExcerpt || authors[position.author]?.state.room(for: body, replacing: id, limits: genesis.limits) == .enough
    else { return }
    authors.change(position.author) { $0.orders.amend(id, to: body) }
    let isInBook: Bool
    let order = amended(id, to: body, at: position)
    if book.order(id) == nil {
      isInBook = insert(order)
    } else if !mayList(order) {
      leave(id)
      isInBook = false
    } else {
      isInBook = book.amend(order) == .amended
      keepIfLapsed(order)
      noteRecordDemand(of: order, isInBook: isInBook)
      log?.note(order: id)
    }
    changes.append(isInBook ? .amended(order) : .notPlaced(id))
  }

  private mutating func keepIfLapsed(_ order: Order) {
    if order.body.expiry <= book.time { lapsed.keep(order, among: authors) }
  }

  /// The order `id` after an amend at `position`. A reduction keeps the priority.
  func amended(_ id: OrderID, to body: OrderBody, at position: OperationPosition) -> Order {
    var priority = position.priority
    if let held = book.order(id) ?? lapsed[id], body.isReduction(of: held.body) { priority = held.priority }
    return Order(id: id, priority: priority, body: body)
  }

  /// It changes nothing. Without `mutating`, the compiler copies the whole exchange for each order that is placed.
  private mutating func mayList(_ order: Order) -> Bool {
    guard !frozen.contains(order.owner) else { return false }
    return laterAuthors.isEmpty || understands(order.id, of: order.owner)
  }

  /// Puts a live order into the book, with what is taken of it. Returns false if it has expired or may not be listed.
  mutating func insert(_ order: Order) -> Bool {
    keepIfLapsed(order)
    guard mayList(order), book.insert(order) == .inserted else { return false }
    authors[order.owner]?.state.orders.live[order.id]?.taken.forEachRun(isBid: order.side == .bid) { gpus, slots in
      let slots = slots ?? order.body.window
      Taken.forEachPiece(of: gpus) { piece in
        if piece > 0 {
          book.take(order.id, gpus: piece, slots: slots)
        } else {
          book.putBack(order.id, gpus: -piece, slots: slots)
        }
      }
    }
    noteRecordDemand(of: order, isInBook: true)
    log?.note(order: order.id)
    return true
  }

  /// Takes an order out of the book.
  mutating func leave(_ id: OrderID) {
    book.cancel(id)
    recordBids.remove(id)
    log?.note(order: id)
  }

  private mutating func noteRecordDemand(of order: Order, isInBook: Bool) {
    if isInBook, order.body.demandsRecord {
      recordBids.insert(order.id)
    } else {
      recordBids.remove(order.id)
    }
  }

  /// The first match of one of our orders if it had the terms and the priority of `order`. Leaves the book as it was.
  mutating func match(asIf order: Order, context: MatchContext) -> Match? {
    guard let held = book.order(order.id), book.time < order.body.expiry else {
      return book.match(order, context: context)
    }
    book.amend(order)
    defer { book.amend(held) }
    return book.match(order.id, context: context)
  }

  /// Whether `id` is an order of `author` that is neither cancelled nor expired.
  func isLive(_ id: OrderID, of author: NodeID) -> Bool { authors[author]?.state.orders.live.contains(id) == true }
}

extension OrderBody {
  /// Whether this is a bid that demands something of the provider's public record.
  var demandsRecord: Bool {
    guard case .bid(let bid) = self, !bid.requirements.isEmpty else { return false }
    return bid.requirements.demands.demandsRecord
  }

  /// Whether a node with this record meets the order's demands.
  func accepts(_ record: PublicRecord) -> Bool {
    guard case .bid(let bid) = self else { return true }
    return bid.requirements.demands.accepts(record)
  }
}
