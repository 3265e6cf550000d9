import Market
import NodeCrypto
import Settlement

/// Public records: what each author's own feed adds up to, and what others' feeds say of it.
extension Exchange {
  /// What the feeds say of how a node has kept its word.
  func record(of node: NodeID) -> PublicRecord {
    var record = records[node] ?? PublicRecord()
    record.proofs = predecessors.names(of: node).count(where: frozen.contains)
    return record
  }

  /// Updates an author's record with what its own feed adds up to. A frozen feed does not count.
  mutating func count(_ author: NodeID, into changes: inout [Change]) {
    let own = frozen.contains(author) ? FeedCounts() : authors[author]?.state.counts ?? FeedCounts()
    change(author, into: &changes) { $0.own = own }
  }

  /// Notes that `author` complains about another node, in its own state and in the other's record.
  mutating func complain(
    of node: NodeID, expiries: Int = 0, lapses: Int = 0, by author: NodeID, into changes: inout [Change]
  ) {
    let complaint = AuthorState.Complaint(expiries: expiries, lapses: lapses)
    guard authors.change(author, { $0.complain(of: node, complaint) }) else { return }
    count(complaint, insteadOf: nil, of: node, by: author, into: &changes)
  }

  /// Adds all complaints of an author to the records of the nodes that they name.
  mutating func countComplaints(by author: NodeID, into changes: inout [Change]) {
    for (node, complaint) in complaints(by: author) {
      count(complaint, insteadOf: nil, of: node, by: author, into: &changes)
    }
  }

  /// Takes them out of those records.
  mutating func discountComplaints(by author: NodeID, into changes: inout [Change]) {
    for (node, complaint) in complaints(by: author) {
      count(nil, insteadOf: complaint, of: node, by: author, into: &changes)
    }
  }

  /// Ascending by node.
  private func complaints(by author: NodeID) -> [(key: NodeID, value: AuthorState.Complaint)] {
    authors[author]?.state.complaints.sorted { $0.key < $1.key } ?? []
  }

  /// Replaces what `author` said of another node in that node's record. A frozen or dormant feed does not count.
  mutating func count(
    _ new: AuthorState.Complaint?, insteadOf old: AuthorState.Complaint?, of node: NodeID, by author: NodeID,
    into changes: inout [Change]
  ) {
    guard !frozen.contains(author), !dormant.contains(author) else { return }
    let (new, old) = (new ?? AuthorState.Complaint(), old ?? AuthorState.Complaint())
    change(node, into: &changes) {
      $0.expiries += new.expiries - old.expiries
      $0.holdsLapsed += new.lapses - old.lapses
    }
  }

  /// Sets how many leases a key is proven to have broken. This is the only part of a record that is in no feed.
  mutating func count(brokenLeases: Int, of node: NodeID, into changes: inout [Change]) {
    change(node, into: &changes) { $0.brokenLeases = brokenLeases }
  }

  mutating func change(
    _ node: NodeID, into changes: inout [Change], _ body: (inout PublicRecord) -> Void
  ) {
    var record = ownRecords[node] ?? PublicRecord()
    body(&record)
    ownRecords[node] = record == PublicRecord() ? nil : record
    refreshRecord(of: node, into: &changes)
  }
}

extension RejectCounts {
  subscript(reason: RejectReason) -> Int {
    get { self[keyPath: Self.path(reason)] }
    set { self[keyPath: Self.path(reason)] = newValue }
  }

  private static func path(_ reason: RejectReason) -> WritableKeyPath<RejectCounts, Int> {
    switch reason {
    case .orderClosed: \.orderClosed
    case .noCapacity: \.noCapacity
    case .badTerms: \.badTerms
    case .stopping: \.stopping
    case .noHold: \.noHold
    }
  }
}
