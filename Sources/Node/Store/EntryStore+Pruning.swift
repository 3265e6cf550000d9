import GRDB
import NodeCrypto

/// Deletes the entries before the bases of feeds.
///
/// A base is kept with the entries that follow it in one transaction; from then on the entries before it are ignored,
/// whether they are still there or not. So they can be deleted a little at a time, and a crash between two steps
/// changes nothing.
extension EntryStore {
  /// Deletes at most `maximum` entries that are before their feeds' bases, in one synced transaction. Entries of the
  /// node's own stay: its receipts are in them.
  ///
  /// - Parameter authors: the feeds to look at; nil for all.
  /// - Returns: how many were deleted; fewer than `maximum` when there are no more.
  /// - Complexity: O(feeds looked at + entries deleted), each times log n.
  public func deletePruned(of authors: [NodeID]? = nil, maximum: Int) throws(StoreError) -> Int {
    let pruned = if let authors { authors } else { try bases().map(\.author) }
    return try writing { database in
      var count = 0
      for author in pruned where author != node && count < maximum {
        try database.run(
          """
          DELETE FROM entry WHERE author = ?1 AND sequence IN (
            SELECT sequence FROM entry
            WHERE author = ?1 AND sequence < (SELECT sequence FROM base WHERE author = ?1) LIMIT ?2)
          """,
          [author, maximum - count])
        count += database.changesCount
      }
      return count
    }
  }

  /// The bases of all pruned feeds, ascending by author.
  public func bases() throws(StoreError) -> [StoredBase] {
    try read("SELECT author, sequence FROM base ORDER BY author") { row in
      StoredBase(author: try Self.author(of: row), first: try Self.sequence(of: row))
    }
  }
}
