import Gossip
import Settlement

/// What the feed of a trade's other party shows.
extension Feeds {
  /// Whether the maker's feed shows that there will be no answer: without a gap, it reaches past the deadline, to the
  /// fork at which it is frozen, or to its end.
  func hasClosed(_ terms: Terms) -> Bool {
    let head = self.head(of: terms.maker)
    // A later part of the checkpoint may restate the accept. After the lease's end no checkpoint does.
    if let feed = self.feed(of: terms.maker), feed.unfinishedCheckpoint != nil { return false }
    if !isHeldWithoutGap(terms), head.time >= terms.end { return false }
    let feed = self.feed(of: terms.maker)
    return head.time > terms.deadline || feed?.isClosed == true || feed?.frozenFrom == head.sequence + 1
  }

  /// Whether all entries of the maker are held that follow the proposal.
  func isHeldWithoutGap(_ terms: Terms) -> Bool {
    (feed(of: terms.maker)?.base ?? 0) <= terms.makerSequence
  }

  /// Whether the purchase of a leg that this node holds is decided, as its taker's feed says.
  func isDecided(_ leg: Trade) -> Bool {
    leg.state == .settled || leg.voidedAt != nil || isOverdue(leg)
  }

  /// Whether the taker's feed has passed the last moment for a confirm, and has none. In the middle of a checkpoint
  /// this is unknown, since a later part may restate the confirm.
  private func isOverdue(_ leg: Trade) -> Bool {
    guard leg.confirmation == nil, let confirmBy = leg.terms.leg?.confirmBy,
      let feed = self.feed(of: leg.terms.taker), feed.unfinishedCheckpoint == nil
    else { return false }
    return feed.head.time > confirmBy || feed.isClosed
  }

  /// The entry of the taker's that ended the purchase; a later one, if that is not held.
  func decisiveEntry(of leg: Trade) -> EntryReference {
    let head = self.head(of: leg.terms.taker)
    if let sequence = leg.voidedAt, let entry = feed(of: leg.terms.taker)?.id(at: sequence) {
      return EntryReference(sequence: sequence, entry: entry)
    }
    return EntryReference(sequence: head.sequence, entry: head.entry)
  }
}
