/// One machine of a provider's cluster, as its owner sees it.
public struct ClusterMachineDocument: Codable, Hashable, Sendable {
  /// Whether a machine sells.
  public enum State: String, OpenEnum {
    case selling
    /// Its trial lease has no result yet.
    case testing
    /// The owner has drained or cordoned it.
    case drained
    /// It does not answer, or has failed its trial lease.
    case down
    /// A newer node has sent a state that this version does not know.
    case unknown
  }

  /// Its name.
  public var name: String
  /// Whether it sells.
  public var state: State
  /// Why it does not sell, and what to do.
  public var reason: String?
  /// The class of its GPUs. Nil if they have none in this market.
  public var gpuClass: String?
  /// How many GPUs it has.
  public var gpus: Int64 = 0
  /// The number of GPUs that are leased now.
  public var leased: Int64 = 0
  /// The number of GPUs that run idle work.
  public var idle: Int64 = 0
  /// The number of GPUs that are not for sale because the owner's own pods use them.
  public var withheld: Int64 = 0

  /// A machine without GPUs.
  public init(name: String, state: State) {
    self.name = name
    self.state = state
  }
}
