import NodeAPI
import WorkerProtocol

/// A lease that holds GPUs of the machine: what the worker keeps on disk of it, before its container exists and until all
/// of it is wiped.
public struct HeldLease: Codable, Hashable, Sendable {
  /// What the node asked for.
  public var lease: WorkerLease
  /// The GPUs that it holds.
  public var gpus: [LeasedGPUDocument]

  /// The folder and the container, which are those of the first lease that went on in this one; nil when it is the first.
  public var folder: String?
  /// The lease that goes on with all of it when this one is over.
  public var next: WorkerLease?
  /// Of a lease that is over: until when its `/workspace` can be fetched.
  public var fetchEndMs: Int64?

  /// A lease with its GPUs.
  public init(lease: WorkerLease, gpus: [LeasedGPUDocument]) {
    self.lease = lease
    self.gpus = gpus
  }

  /// The name of its folder and its container.
  public var id: String { folder ?? lease.lease }
}
