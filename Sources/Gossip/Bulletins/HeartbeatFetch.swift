/// Fetching all heartbeats of one peer. They are not stored, so a node that starts has none.
struct HeartbeatFetch: Sendable {
  enum Stage { case unasked, asked, listed }

  var stage = Stage.unasked
  /// The listed names that may still be on their way.
  var awaited: [Bulletin.Name] = []
}
