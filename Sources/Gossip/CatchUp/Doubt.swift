import Market

/// A node's doubt that it still has all entries that it had received, after a crash or a restore. A restored author must
/// not take its word for where the author's feed ends.
///
/// The doubt ends when the node has fetched what a peer without doubts holds.
struct Doubt: Sendable {
  /// If all nodes have crashed, none is without doubts. By this time every peer has dialled again, twice.
  private static let longestMilliseconds: TimeSpan = 120_000

  /// Nil until a peer has answered.
  private(set) var deadline: Timestamp?
  private var hasComparedWithSurePeer: Bool = false
  /// The entries that comparisons found missing. Some of them may have arrived since.
  private var missing: [CatchUpTracker.Target] = []

  /// Takes a reply in a comparison that this node began.
  mutating func heard(_ targets: [CatchUpTracker.Target], isSureAndLast: Bool, now: Timestamp) {
    deadline = deadline ?? now + Self.longestMilliseconds
    missing += targets
    if isSureAndLast { hasComparedWithSurePeer = true }
  }

  /// Returns whether the doubt is over. An entry that has only arrived does not count: the heads do not show it yet.
  mutating func advance(now: Timestamp, isHeld: (CatchUpTracker.Target) -> Bool) -> Bool {
    while missing.last.map(isHeld) == true { missing.removeLast() }
    return (hasComparedWithSurePeer && missing.isEmpty) || deadline.map { $0 <= now } == true
  }
}
