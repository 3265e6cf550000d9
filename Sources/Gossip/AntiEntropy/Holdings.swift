import NodeCrypto

/// How far a node is with each feed: in memory, in the archive, or on the way in.
struct Holdings {
  let own: NodeID
  let feeds: Feeds
  let intake: Intake
  let archive: ArchiveIndex

  /// Whether the archive has, or may have, a feed that is not in memory.
  func mayBeArchived(_ author: NodeID) -> Bool {
    archive.location(of: author) != .absent && author != own && feeds.feed(of: author) == nil
  }

  /// The last sequence up to which every entry is held, archived, waiting or being verified.
  func horizon(of author: NodeID) -> UInt64 {
    mayBeArchived(author) ? archive.head(of: author) : intake.horizon(of: author, feeds: feeds)
  }

  /// The last sequence to ask for: before entries that have arrived already, and before what a proof voids. Nothing is
  /// asked for while the archive has not answered.
  func limit(of author: NodeID) -> UInt64 {
    if mayBeArchived(author), archive.location(of: author) == nil || archive.isLoading(author) { return 0 }
    let end = intake.firstUpcoming(of: author, after: horizon(of: author)) ?? .max
    return min(end, feeds.feed(of: author)?.frozenFrom ?? .max) - 1
  }
}
