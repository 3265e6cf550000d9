/// One machine of a cluster. Its GPUs are those whose ids begin with its name and a slash.
public struct ClusterMachineReport: Codable, Hashable, Sendable {
  /// Its name.
  public var name: String
  /// What it can sell.
  public var status: MachineStatus

  public init(name: String, status: MachineStatus) {
    self.name = name
    self.status = status
  }
}
