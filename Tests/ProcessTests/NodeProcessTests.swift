import Testing

/// The node as its user has it: the real executable, on loopback, with its files on a disk.
///
/// The suites run beside each other, a few at a time. Those that need about a minute or more take no turns, so that
/// they begin first.
@Suite("The node's process")
enum NodeProcessTests {
  /// Tests that look at one trade between two nodes. One waits for the next full minute.
  @Suite("With a trade made", .serialized, .firstTrade)
  enum TradeMade {}
}

/// Tests of the same executable that measure times, or that a node passes only if it is quick enough. They have to run
/// while nothing else does: `swift test --no-parallel --filter MeasuredNodeTests`.
@Suite("The node's process, measured", .serialized)
enum MeasuredNodeTests {}
