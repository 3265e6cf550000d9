import HeapModule
import Market
import NodeCrypto
import Settlement

/// Taking one author, or one trade, out of the exchange. Each costs only what is held of it.
extension Exchange {
  // MARK: Authors

  /// Undoes all entries of an author, as if they had never come.
  ///
  /// - Returns: the trades that this concerns.
  mutating func undo(_ author: NodeID, into changes: inout [Change]) -> [TradeID] {
    removeState(of: author, into: &changes)
    undoRotation(by: author, into: &changes)
    if author == own {
      ownOrders = [:]
      ownOrderPlaces = SortedIndex()
      ownCutouts = Cutouts()
    }
    let trades = tradeTable.retract(by: author)
    if !trades.isEmpty { log?.lose() }
    return trades
  }

  /// Forgets an author whose feed goes to the archive. Its trades end by themselves.
  mutating func archive(_ author: NodeID, into changes: inout [Change]) {
    removeState(of: author, into: &changes)
    forgetRecord(of: author, into: &changes)
  }

  /// Takes an author's complaints out of the records. Newcomers do not get its feed, and must arrive at the same records.
  mutating func markDormant(_ author: NodeID, into changes: inout [Change]) {
    discountComplaints(by: author, into: &changes)
    dormant.insert(author)
  }

  /// Counts them again, because the feed has grown.
  mutating func revive(_ author: NodeID, into changes: inout [Change]) {
    guard dormant.remove(author) != nil else { return }
    countComplaints(by: author, into: &changes)
  }

  /// Forgets the parts of a record that are not from its node's feed.
  mutating func forgetRecord(of node: NodeID, into changes: inout [Change]) {
    frozen.remove(node)
    count(brokenLeases: 0, of: node, into: &changes)
  }

  private mutating func removeState(of author: NodeID, into changes: inout [Change]) {
    markDormant(author, into: &changes)
    dormant.remove(author)
    laterAuthors.remove(author)
    for id in authors.remove(author)?.orders.live.ids.sorted() ?? [] where book.order(id) != nil {
      leave(id)
      changes.append(.cancelled(id))
    }
    count(author, into: &changes)
  }

  // MARK: Trades

  /// Has a trade, or an early reject, looked at when it can have ended.
  mutating func scheduleReview(of id: TradeID, knownSince time: Timestamp) {
    tradeReviews.insert(Ending(until: time + Retention.endedTradeMilliseconds, name: id))
  }
}

extension Trade {
  /// When the maker accepted; the deadline if it has not.
  var agreedAt: Timestamp { acceptance?.statement.time ?? terms.deadline }
}
