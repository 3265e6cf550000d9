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
    for (node, complaint) in complaints(by: author) {
      count(nil, insteadOf: complaint, of: node, by: author, into: &changes)
    }
    removeState(of: author, into: &changes)
    undoRotation(by: author, into: &changes)
    if author == own {
      ownOrders = [:]
      ownCutouts = Cutouts()
    }
    let trades = ledger.retract(by: author)
    if !trades.isEmpty { log?.lose() }
    return trades
  }

  /// Forgets an author whose feed goes to the archive. Its trades end by themselves, and its complaints stay in the
  /// records of the nodes that are still in memory.
  mutating func archive(_ author: NodeID, into changes: inout [Change]) {
    for (node, complaint) in complaints(by: author) {
      count(nil, insteadOf: complaint, of: node, by: author, into: &changes)
      if authors[node] != nil { addArchived(complaint, of: node, sign: 1, into: &changes) }
    }
    removeState(of: author, into: &changes)
    forgetRecord(of: author, into: &changes)
  }

  /// Notes that the feed of an author is back from the archive, so that its complaints do not count twice.
  mutating func noteUnarchived(_ author: NodeID, into changes: inout [Change]) {
    for (node, complaint) in complaints(by: author) where archivedComplaints[node] != nil {
      addArchived(complaint, of: node, sign: -1, into: &changes)
    }
  }

  /// Forgets the parts of a record that are not from its node's feed.
  mutating func forgetRecord(of node: NodeID, into changes: inout [Change]) {
    frozen.remove(node)
    count(brokenLeases: 0, of: node, into: &changes)
    if let archived = archivedComplaints[node] { addArchived(archived, of: node, sign: -1, into: &changes) }
  }

  /// Adds what archived feeds say of a node to its record, or takes it away if `sign` is negative.
  mutating func addArchived(
    _ complaint: AuthorState.Complaint, of node: NodeID, sign: Int, into changes: inout [Change]
  ) {
    let old = archivedComplaints[node] ?? AuthorState.Complaint()
    let new = AuthorState.Complaint(
      expiries: max(0, old.expiries + sign * complaint.expiries), lapses: max(0, old.lapses + sign * complaint.lapses))
    archivedComplaints[node] = new == AuthorState.Complaint() ? nil : new
    change(node, into: &changes) {
      $0.expiries += new.expiries - old.expiries
      $0.holdsLapsed += new.lapses - old.lapses
    }
  }

  /// The complaints of an author that count, ascending by node.
  func complaints(by author: NodeID) -> [(node: NodeID, complaint: AuthorState.Complaint)] {
    guard !frozen.contains(author), let complaints = authors[author]?.state.complaints else { return [] }
    return complaints.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }

  private mutating func removeState(of author: NodeID, into changes: inout [Change]) {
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
