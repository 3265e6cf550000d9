import NodeCrypto
import Wire

/// Chooses the entries to fetch where a feed may have forked: two entries at one position are a proof.
struct ForkSearch: Sendable {
  /// By connection, the authors whose suspected forks the peer was asked about, so that each costs one request.
  private var suspected: [ConnectionID: Set<NodeID>] = [:]

  /// What to ask a peer for, of the positions at which it holds another entry than this node.
  mutating func ranges(
    toCheck positions: [(author: NodeID, sequence: UInt64)], on connection: ConnectionID, feeds: Feeds
  )
    -> [FeedRange]
  {
    var ranges: [FeedRange] = []
    for (author, sequence) in positions where ranges.count < GossipParameters.Fetching.maximumRanges {
      if feeds.isFrozen(author, at: sequence) { continue }
      guard suspected[connection, default: []].insert(author).inserted else { continue }
      ranges.append(FeedRange(author: author, from: sequence, through: sequence))
    }
    return ranges
  }

  /// Lets one peer be asked about these authors again.
  mutating func forget(_ authors: [NodeID], on connection: ConnectionID) { suspected[connection]?.subtract(authors) }

  /// Lets every peer be asked about an author again.
  mutating func forget(_ author: NodeID) {
    for connection in suspected.keys.sorted() { suspected[connection]?.remove(author) }
  }

  mutating func disconnected(_ connection: ConnectionID) { suspected[connection] = nil }

  /// If the two entries have different predecessors, the feed forked earlier, and peers may hold the other branch. They
  /// are asked for the entries before, each time for twice as many as the last, so that the fork is found in few steps.
  ///
  /// - Parameter before: from where the feed was frozen before this proof.
  static func earlierRange(_ proof: FraudProof, before: UInt64?) -> FeedRange? {
    guard proof.kind == .fork, proof.sequence > 1, proof.entries[0].previous != proof.entries[1].previous else {
      return nil
    }
    let last = proof.sequence - 1
    let span = min(before.map { 2 * ($0 - proof.sequence) } ?? 1, GossipParameters.Arrivals.windowPerFeed)
    return FeedRange(author: proof.author, from: last - min(last, span) + 1, through: last)
  }
}
