import Gossip
import Market
import NodeCrypto
import Profiles

/// Replacing what is in memory of one author: when its feed comes back from the archive, when a proof voids some of its
/// entries, and when it is dropped. No other feed is read for that.
extension NodeCore {
  /// Replaces an author's state with what its stored entries add up to, as far as they count.
  mutating func load(_ loaded: LoadedFeed, now: Timestamp, into effects: inout [NodeEffect]) {
    let author = loaded.author
    let wasArchived = gossip.feeds.feed(of: author) == nil
    guard gossip.beginLoad(of: author) else { return }
    var changes: [Change] = []
    let undone = trader.undo(author, into: &changes)
    for proof in loaded.proofs { restore(proof) }
    for entry in loaded.entries {
      guard restore(entry, operations: nil, into: &changes) == nil else { break }
    }
    if !wasArchived, gossip.feeds.feed(of: author)?.frozenFrom != nil {
      gossip.forgetTimeOfVoidEntries()
      trader.rewind(to: gossip.feeds.latestTime)
    }
    if wasArchived {
      for case let content? in loaded.bulletins.map({ try? BulletinContent(decoding: $0) }) {
        if restore(content) == nil { effects.append(.keepBulletin(content.bulletin)) }
      }
    }
    if author == own {
      trader.resume(feeds: gossip.feeds)
      favourCounterparties()
    } else {
      trader.reconsider(undone, feeds: gossip.feeds)
      consider(changes)
      trader.afterEntry(of: author, feeds: gossip.feeds)
    }
    scheduleReviews(of: [author], notBefore: now + Retention.loadedStayMilliseconds, now: now)
    gossip.finishLoad(of: author, isEstablished: loaded.isEstablished, now: now, into: &gossipEffects)
  }

  /// Undoes the entries of a new key that had to make room.
  mutating func discard(_ author: NodeID, into effects: inout [NodeEffect]) {
    var changes: [Change] = []
    trader.discard(author, feeds: gossip.feeds, into: &changes)
    consider(changes)
    trader.forgetPresence(of: author)
    effects.append(.changeHistory(.discard(author)))
  }

  /// Whether the archive has, or may have, the feed of a node, so that ``NodeEvent/recall(_:)`` can complete its record.
  public func mayBeArchived(_ node: NodeID) -> Bool { gossip.mayBeArchived(node) }
}
