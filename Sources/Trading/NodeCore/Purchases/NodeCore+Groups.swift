import Market
import NodeCrypto
import OrderBook

/// Matching bids that are about machines: a group of equal leases, and the extension of a lease.
extension NodeCore {
  /// How many starts are tried for a group. The caller knows from the book when the machines are free.
  private static let maximumGroupStarts: Int64 = 16

  /// One match for each lease of a group, each with another offer and all for the same hours; empty unless all of them
  /// can be had. An offer of a cluster sells one machine, so the leases get a machine each.
  mutating func groupMatches(for id: OrderID, placement: OrderPlacement, at time: Timestamp) -> [Match] {
    guard let whole = exchange.book.order(id), case .bid(var piece) = whole.body else { return [] }
    piece.gpus /= Int32(placement.leases)
    piece.minimumGPUs = piece.gpus
    var context = matchContext(for: id, at: time)
    context.earliestStart = context.earliestPurchaseStart

    let window = piece.window
    let first = max(window.start, context.earliestStart)
    for start in (0..<Self.maximumGroupStarts).map({ first + $0 }) where start + piece.durationSlots <= window.end {
      piece.window = SlotRange(start: start, end: start + piece.durationSlots)
      let order = Order(id: id, priority: whole.priority, body: .bid(piece))
      var remaining = context
      var matches: [Match] = []
      while let match = bestMatch(for: order, preferring: placement.preferredOffers, context: remaining) {
        matches.append(match)
        if matches.count == placement.leases { return matches }
        remaining.triedOrders.insert(match.offer)
      }
    }
    return []
  }

  /// The next trade of an own order.
  mutating func nextMatch(for id: OrderID, context: MatchContext) -> Match? {
    guard let placement = duties.matching.placements[id] else { return exchange.match(id, context: context) }
    // A group is bought in one purchase or not at all.
    guard placement.leases == 1 else { return nil }
    let narrowed = narrow(context, to: placement.preferredOffers)
    return narrowed.flatMap { exchange.match(id, context: $0) } ?? exchange.match(id, context: context)
  }

  private mutating func bestMatch(for order: Order, preferring offers: [OrderID], context: MatchContext) -> Match? {
    let preferred = narrow(context, to: offers).flatMap { exchange.match(asIf: order, context: $0) }
    return preferred ?? exchange.match(asIf: order, context: context)
  }

  /// The context without the other offers of the provider that has these; nil if none of them is in the book.
  private func narrow(_ context: MatchContext, to offers: [OrderID]) -> MatchContext? {
    guard let provider = offers.lazy.compactMap(exchange.book.order).first?.owner else { return nil }
    var narrowed = context
    narrowed.triedOrders.formUnion(Set(exchange.book.orders(ownedBy: provider).map(\.id)).subtracting(offers))
    return narrowed
  }
}
