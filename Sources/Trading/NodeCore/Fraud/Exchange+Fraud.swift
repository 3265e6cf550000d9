import Gossip
import Market
import NodeCrypto
import OrderBook
import Settlement

/// What a proof of fraud does to its author's orders, records and trades. Receipts stay valid, since both parties have
/// signed them. If the author sold more than it had, all nodes agree on which buyers come first.
extension Exchange {
  /// Freezes an author against whom there is a proof of fraud. All its orders leave the book, later ones never enter
  /// it, and what its feed says counts in no record.
  mutating func freeze(_ author: NodeID, into changes: inout [Change]) {
    // From now on settled trades may be disputed too, so everything has to be looked up again.
    log?.lose()
    recordBids.subtract(book.removeAll(ownedBy: author))
    discountComplaints(by: author, into: &changes)
    frozen.insert(author)
    count(author, into: &changes)
  }

  /// Whether a settled trade is disputed: a frozen author sold the same GPUs to others who come first.
  ///
  /// Trades in the author's feed before the point at which it is frozen are honoured. Of those that only the
  /// counterparties' feeds have, as many are honoured as the order had room for, ordered by the acceptances' sequences
  /// and times, then by trade id. The rest is disputed.
  ///
  /// - Complexity: O(n log n) in the trades of the order; O(1) when neither party is frozen.
  func isDisputed(_ trade: Trade, feeds: Feeds) -> Bool {
    guard trade.state == .settled else { return false }
    return [trade.terms.maker, trade.terms.taker].contains { author in
      guard let frozenFrom = feeds.feed(of: author)?.frozenFrom else { return false }
      return !isHonoured(trade, by: author, frozenFrom: frozenFrom)
    }
  }

  private func isHonoured(_ trade: Trade, by author: NodeID, frozenFrom: UInt64) -> Bool {
    guard isContested(trade, by: author, frozenFrom: frozenFrom) else { return true }
    let order = trade.terms.maker == author ? trade.terms.makerOrder : trade.terms.takerOrder
    guard let live = authors[author]?.state.orders.live[order] else { return false }
    let contested = tradeTable.trades(of: order).compactMap { tradeTable[$0] }
      .filter { $0.state == .settled && isContested($0, by: author, frozenFrom: frozenFrom) }
      .sorted { Self.precedes($0, $1, isMaker: trade.terms.maker == author) }
    var taken = live.taken
    for other in contested {
      guard let lease = genesis.slots(of: other.terms) else { continue }
      let slots = live.side == .offer ? lease : nil
      let fits = taken.maximum(in: slots) + Int64(other.terms.gpus) <= Int64(live.gpus)
      if other.id == trade.id { return fits }
      if fits { taken.add(Int64(other.terms.gpus), in: slots) }
    }
    return false
  }

  /// Whether a frozen author's own feed, as far as it counts, lacks its part of the trade.
  private func isContested(_ trade: Trade, by author: NodeID, frozenFrom: UInt64) -> Bool {
    if trade.terms.maker == author { return trade.acceptance.map { $0.statement.sequence >= frozenFrom } ?? true }
    return !trade.isProposed
  }

  private static func precedes(_ left: Trade, _ right: Trade, isMaker: Bool) -> Bool {
    guard let one = left.acceptance?.statement, let other = right.acceptance?.statement else {
      return left.id < right.id
    }
    let places = isMaker ? (one.sequence, other.sequence) : (0, 0)
    return (places.0, one.time, left.id) < (places.1, other.time, right.id)
  }
}
