import Market
import NodeCrypto

/// Handing a feed's record over to a new key.
extension Exchange {
  /// Closes a feed. Its open purchase ends without effect, its orders are cancelled, and its record goes on with the
  /// new key.
  ///
  /// If several keys name the same new one, the earliest entry counts, then the smaller key. So the order in which the
  /// feeds arrive does not matter.
  mutating func rotate(to successor: NodeID, at position: OperationPosition, into changes: inout [Change]) {
    let author = position.author
    thaw(author, into: &changes)
    void(author, at: position.sequence, into: &changes)
    for id in authors[author]?.state.orders.live.ids.sorted() ?? [] { cancel(id, at: position, into: &changes) }
    successors[author] = (successor, position.time)
    if let time = handoverTimes[successor], let held = predecessors[successor],
      (time, held) <= (position.time, author)
    {
      return
    }
    handoverTimes[successor] = position.time
    predecessors[successor] = author
    refreshRecord(of: successor, into: &changes)
    changes.append(.handedOver(to: successor))
  }

  /// Takes back the handover of a feed. Another key that named the same new one then counts instead. O(handovers).
  mutating func undoRotation(by author: NodeID, into changes: inout [Change]) {
    guard let successor = successors.removeValue(forKey: author)?.key, predecessors[successor] == author else { return }
    let next = successors.filter { $0.value.key == successor }.min { ($0.value.time, $0.key) < ($1.value.time, $1.key) }
    predecessors[successor] = next?.key
    handoverTimes[successor] = next?.value.time
    refreshRecord(of: successor, into: &changes)
  }

  /// Undoes a proof about entries past the end of a closed feed. Whoever holds the old key could sign anything there,
  /// and the old owner no longer answers for it.
  private mutating func thaw(_ author: NodeID, into changes: inout [Change]) {
    guard frozen.remove(author) != nil else { return }
    count(author, into: &changes)
    countComplaints(by: author, into: &changes)
  }

  /// Adds up the records of a key and of its successors from the records of single keys.
  mutating func refreshRecord(of node: NodeID, into changes: inout [Change]) {
    var next: NodeID? = node
    for _ in 0...Predecessors.maximumCount {
      guard let key = next else { return }
      var sum = PublicRecord()
      for name in predecessors.names(of: key) { if let own = ownRecords[name] { sum.add(own) } }
      if records[key] ?? PublicRecord() != sum {
        // Empty records are left out, so that equal records are equal dictionaries.
        records[key] = sum == PublicRecord() ? nil : sum
        changes.append(.record(key))
      }
      next = (successors[key]?.key).flatMap { predecessors[$0] == key ? $0 : nil }
    }
  }

  /// A key and those that took over from it, the oldest first. Strangers can hand over in a circle, so no key repeats.
  func succession(from first: NodeID) -> [NodeID] {
    var keys = [first]
    var seen: Set = [first]
    while let next = keys.last.flatMap({ successors[$0] })?.key, seen.insert(next).inserted { keys.append(next) }
    return keys
  }

  /// Whether `key` is this node's own, or one from which it took over.
  func isOwn(_ key: NodeID) -> Bool {
    // Every trade is checked, and most nodes have no former key.
    key == own || (predecessors[own] != nil && predecessors.names(of: own).contains(key))
  }
}
