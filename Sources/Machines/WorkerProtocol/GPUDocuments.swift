/// A GPU of a lease.
public struct LeasedGPUDocument: Codable, Hashable, Sendable {
  /// The driver's unchanging name for the board, such as NVIDIA's UUID.
  public var id: String
  /// The maker's name for it.
  public var name: String
  /// Its memory in MiB.
  public var memoryMib: Int64

  public init(id: String, name: String, memoryMib: Int64) {
    self.id = id
    self.name = name
    self.memoryMib = memoryMib
  }
}

/// How busy a leased GPU is, as its provider's worker says: the element of `GET /v1/leases/{id}/load`.
public struct GPULoadDocument: Codable, Hashable, Sendable {
  /// The GPU's id.
  public var id: String
  /// How busy it is, 0 to 100; nil when the driver does not report it.
  public var loadPercent: Int64?

  public init(id: String, loadPercent: Int64?) {
    self.id = id
    self.loadPercent = loadPercent
  }
}

/// What a GPU does now.
public struct GPUUseDocument: Codable, Hashable, Sendable {
  /// Who has a GPU.
  public enum Use: String, Codable, Hashable, Sendable, CaseIterable {
    case lease, idle, off
  }

  /// Its id.
  public var id: String
  /// Its number among its driver's GPUs; nil in a cluster.
  public var index: Int?
  /// Who has it.
  public var use: Use
  /// Whether the worker has idle work for it.
  public var hasIdleWork: Bool
  /// What it draws; nil when that is not measured.
  public var watts: Int64?
  /// How busy it is.
  public var loadPercent: Int64?
  /// Its temperature.
  public var celsius: Int64?
  /// The driver that has measured it.
  public var source: String?
  /// Why its idle work has ended by itself.
  public var problem: String?

  /// What the owner calls it: its number, or else its id.
  public var label: String { index.map { "\($0)" } ?? id }

  /// One with the fields that are always there.
  public init(id: String, use: Use, hasIdleWork: Bool) {
    self.id = id
    self.use = use
    self.hasIdleWork = hasIdleWork
  }
}
