/// How often a provider has interrupted, among the interruptible leases of the last week.
public struct InterruptionHistory: Hashable, Sendable {
  /// The number of interruptions.
  public private(set) var count: Int64
  /// For how long those leases have run, added up.
  public private(set) var rentedSeconds: Int64

  public init(count: Int64 = 0, rentedSeconds: Int64 = 0) {
    self.count = count
    self.rentedSeconds = rentedSeconds
  }

  /// Whether the published figures are off by more than a quarter. A node may sign only a few profiles an hour.
  public func outdates(_ published: InterruptionHistory) -> Bool {
    let hasOtherCount = abs(count - published.count) > published.count / 4
    return hasOtherCount || abs(rentedSeconds - published.rentedSeconds) > max(3600, published.rentedSeconds / 4)
  }

  package mutating func replace(_ old: InterruptionHistory?, with new: InterruptionHistory?) {
    count += (new?.count ?? 0) - (old?.count ?? 0)
    rentedSeconds += (new?.rentedSeconds ?? 0) - (old?.rentedSeconds ?? 0)
  }
}
