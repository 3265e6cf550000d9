import Market
import WorkerProtocol

/// A lease that holds GPUs of the machine. The worker keeps this record on disk from before the lease's container exists
/// until all of the lease is wiped.
package struct HeldLease: Codable, Hashable, Sendable {
  /// What the node asked for.
  package var lease: WorkerLease
  /// The GPUs that it holds.
  package var gpus: [LeasedGPUDocument]
  /// The folder and container of the first lease in a chain of extensions; nil when this is the first.
  package var folder: WorkerLeaseID?
  /// The lease that takes over the container when this one is over.
  package var next: WorkerLease?
  /// For a lease that is over: until when its `/workspace` can be fetched.
  package var fetchEndMs: Timestamp?
  /// When it started again without its files; nil if it never has.
  package var filesLostMs: Timestamp?

  /// The size that its disk was promised when it was made. The disk never grows.
  package var promisedDiskBytes: Int64?

  /// Whether it has an earlier rental's disk, and its renter has yet to accept the machine.
  package var isOnKeptDisk: Bool { lease.resumes != nil && folder != nil && folder != lease.lease }

  /// Whether its disk is large enough for a later lease. A provider's promise varies a little with its free space.
  func hasRoom(for later: WorkerLease) -> Bool { promisedDiskBytes ?? 0 >= (later.minimumDiskBytes ?? 0) / 50 * 49 }

  /// The name of its folder and its container.
  package var id: WorkerLeaseID { folder ?? lease.lease }

  /// Whether a container that suits this lease also suits `other` as it is.
  func runsLike(_ other: HeldLease) -> Bool {
    lease.setup == other.lease.setup && lease.isPaused == other.lease.isPaused
  }
}
