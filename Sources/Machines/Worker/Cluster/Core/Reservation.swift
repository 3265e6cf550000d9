/// What the scheduler sets aside on a machine for one or more pods.
struct Reservation: Equatable, Sendable {
  var gpus = 0
  var milliCPUs: Int64 = 0
  var memoryBytes: Int64 = 0

  static func + (left: Self, right: Self) -> Self {
    Self(
      gpus: left.gpus + right.gpus, milliCPUs: left.milliCPUs + right.milliCPUs,
      memoryBytes: left.memoryBytes + right.memoryBytes)
  }

  /// The larger amount of each resource.
  static func larger(_ left: Self, _ right: Self) -> Self {
    Self(
      gpus: max(left.gpus, right.gpus), milliCPUs: max(left.milliCPUs, right.milliCPUs),
      memoryBytes: max(left.memoryBytes, right.memoryBytes))
  }
}

extension Reservation {
  /// More than any machine has, and small enough for sums.
  private static let largestAmount: Int64 = 1 << 50

  /// - Parameter requests: as a pod's description has them.
  init(gpus: Int, requests: [String: String]?) {
    let milliCPUs = Quantity.value(of: requests?["cpu"], scale: 1000) ?? 0
    let memoryBytes = Quantity.value(of: requests?["memory"]) ?? 0
    self.init(
      gpus: gpus, milliCPUs: min(milliCPUs, Self.largestAmount), memoryBytes: min(memoryBytes, Self.largestAmount))
  }
}
