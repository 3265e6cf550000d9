import Market

/// What a machine can sell, and why not more.
public struct MachineStatus: Codable, Hashable, Sendable {
  /// Whether the machine as a whole can sell.
  public enum Condition: Codable, Hashable, Sendable {
    /// Its last trial lease passed.
    case ready
    /// The worker has started, or a lease has failed to start, and the trial lease has no result yet.
    case testing
    /// Its last trial lease failed. The worker repeats the trial until it passes.
    case broken(cause: String, fix: String)
    /// The owner has taken it out of service.
    case drained(reason: String)
  }

  /// Nothing is on sale unless this is ``Condition/ready``.
  public var condition: Condition
  /// The GPUs that cannot be sold for now although the machine can, for example because another program uses them.
  public var withheld: [WithheldGPU] = []
  /// The planned times in which nothing is sold, ascending.
  public var maintenance: [MaintenanceWindow] = []
  /// The version of the GPUs' driver; nil when it is unknown.
  public var driver: String?
  /// What needs the owner's attention but does not stop sales, each as a sentence.
  public var warnings: [String] = []
  /// What leases get; nil until the worker has checked the machine.
  public var specification: MachineSpecification?

  /// A status with no restriction but its condition.
  public init(_ condition: Condition) { self.condition = condition }
}

/// A GPU that cannot be sold for now.
public struct WithheldGPU: Codable, Hashable, Sendable {
  /// The GPU's id.
  public var id: String
  /// Why, and what the owner can do.
  public var reason: String

  public init(id: String, reason: String) {
    self.id = id
    self.reason = reason
  }
}

/// A time in which the owner needs the machine.
public struct MaintenanceWindow: Codable, Hashable, Sendable {
  /// Its start, in milliseconds since 1970.
  public var startMs: Timestamp
  /// Its end, in milliseconds since 1970.
  public var endMs: Timestamp

  public init(startMs: Timestamp, endMs: Timestamp) {
    self.startMs = startMs
    self.endMs = endMs
  }
}
