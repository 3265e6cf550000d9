import NodeProcesses
import Testing

/// The node as its user has it: the real executable, on loopback, with its files on a disk.
///
/// `scripts/test` runs as many of these tests at once as the machine has processors.
@Suite("The node's process")
enum NodeProcessTests {
  /// Tests that look at one trade between two nodes. One waits for the next full minute.
  @Suite("With a trade made", .serialized, .firstTrade)
  enum TradeMade {}
}

/// Tests in which a real worker runs leases. They slow each other down through podman's locks, so they run one at a time.
@Suite(
  "The node's process, with containers", .serialized,
  .enabled(if: WorkerProcess.obstacle == nil, "no containers can run here"))
enum ContainerTests {}

/// Tests of the same executable that measure times, or that a node passes only if it is quick enough. They have to run
/// while nothing else does: `swift test --no-parallel --filter MeasuredNodeTests`.
@Suite("The node's process, measured", .serialized)
enum MeasuredNodeTests {}
