import Market

/// A token bucket for the bytes that a node spends on sending its network file.
struct NetworkFileBudget {
  static let burstBytes: Int64 = 4 << 20
  static let bytesPerSecond: Int64 = 256 << 10
  /// What a request costs at least, which limits the requests for a small file to 4 per second.
  static let minimumBytes: Int64 = 64 << 10

  private var available = burstBytes
  private var updatedAt = Timestamp.zero

  /// Takes the cost of one transfer from the budget; false if it is not there.
  mutating func spend(bytes: Int, now: Timestamp) -> Bool {
    let elapsedMilliseconds = max(0, now - updatedAt)
    available = min(Self.burstBytes, available + elapsedMilliseconds * (Self.bytesPerSecond / 1000))
    updatedAt = now
    let cost = max(Int64(bytes), Self.minimumBytes)
    guard cost <= available else { return false }
    available -= cost
    return true
  }
}
