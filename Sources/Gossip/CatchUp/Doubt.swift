import Market

/// A node's doubt that it still has all entries that it had received, after a crash or a restore. A restored author must
/// not take its word for where the author's feed ends.
///
/// The doubt ends when the node has fetched what a peer without doubts holds.
struct Doubt: Sendable {
  /// If all nodes have crashed, none is without doubts. By this time every peer has dialled again, twice.
  private static let longestMilliseconds: Int64 = 120_000

  /// Nil until a peer has answered.
  private(set) var deadline: Timestamp?
  private var hasComparedWithSurePeer: Bool = false

  mutating func noteComparison(isPeerUnsure: Bool, now: Timestamp) {
    deadline = deadline ?? now + Self.longestMilliseconds
    if !isPeerUnsure { hasComparedWithSurePeer = true }
  }

  func isOver(isFetching: Bool, now: Timestamp) -> Bool {
    (hasComparedWithSurePeer && !isFetching) || deadline.map { $0 <= now } == true
  }
}
