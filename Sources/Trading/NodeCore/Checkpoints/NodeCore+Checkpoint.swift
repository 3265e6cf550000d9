import Gossip
import Market

/// Writing own checkpoints, and pruning the feeds of others that have written theirs.
extension NodeCore {
  /// Whether one of our checkpoints has begun and is not complete: nothing else may be written then.
  var isWritingCheckpoint: Bool { gossip.feeds.feed(of: own)?.unfinishedCheckpoint != nil }

  /// Whether it is time for one of our checkpoints.
  var isCheckpointDue: Bool {
    let restatesAccepts = !trader.maker.received.withoutReceipt.isEmpty
    return state == .running && checkpoints.clock.isDue(restatesAccepts: restatesAccepts)
  }

  /// When to write a checkpoint that closes the feed; nil if there is no need.
  ///
  /// A node that stops writes them at once, since it may never come back. A feed that is minutes old is short anyway.
  var closingTime: Timestamp? {
    guard let time = checkpoints.clock.closingTime, trader.hasNothingToDecide,
      exchange.authors[own]?.state.purchase == nil
    else { return nil }
    guard state == .stopping else { return state == .running && !trader.hasOpenBusiness && hasWholeBook ? time : nil }
    let age = gossip.feeds.head(of: own).time - (exchange.authors[own]?.state.counts.since ?? .maximum)
    return age >= CheckpointClock.pauseMilliseconds ? .zero : nil
  }

  /// Whether a stopping node still has to close its feed, and can.
  var isClosing: Bool { state == .stopping && closingTime != nil && nextWrite != nil }

  /// Writes the next part of one of our checkpoints when one is under way or due; false when there is nothing to write.
  mutating func writeCheckpoint(now: Timestamp, into effects: inout [NodeEffect]) -> Bool {
    let head = gossip.feeds.head(of: own)
    let isUnderWay = isWritingCheckpoint
    let time = isUnderWay ? head.time : max(now, head.time)
    // An overdue purchase is ended by another entry first, so that the checkpoint agrees with the entries.
    if let end = trader.purchaseEnd, end <= time { return false }
    let dated = min(closingTime ?? .maximum, checkpoints.clock.owedAt ?? .maximum)
    guard isUnderWay || isCheckpointDue || dated <= now,
      let part = checkpoints.nextPart(of: checkpointDraft(at: time), isUnderWay: isUnderWay)
    else { return false }
    writeAlone(.checkpoint(part), at: time, into: &effects)
    return true
  }

  private func checkpointDraft(at time: Timestamp) -> CheckpointDraft {
    CheckpointDraft(
      identity: identity, codec: codec, exchange: exchange, feeds: gossip.feeds,
      withoutReceipt: trader.maker.received.withoutReceipt, time: time)
  }

  /// Forgets the entries of others that their checkpoints have made needless.
  mutating func pruneFeeds(into effects: inout [NodeEffect]) {
    for author in checkpoints.takePrunable() where !isOwn(author) && !keepsHistory {
      guard let first = gossip.feeds.feed(of: author)?.firstNeededSequence else { continue }
      gossip.prune(author, below: first)
      effects.append(.prune(author, below: first))
    }
  }
}
