/// How much of its disk and memory a lease uses, as its provider says. A figure is nil if it is not measured.
public struct ResourceUse: Codable, Hashable, Sendable {
  /// The part of the disk from which on the renter is warned.
  private static let almostFullPercent: Int64 = 90

  /// The size of its disk.
  public var diskBytes: Int64?
  /// How much of that is taken.
  public var usedDiskBytes: Int64?
  /// The RAM that its programs use, without the page cache.
  public var usedMemoryBytes: Int64?
  /// The memory that is in use on all of its GPUs together.
  public var usedGpuMemoryBytes: Int64?

  /// Nothing is measured.
  public init() {}

  /// The same, with figures that cannot overflow a sum.
  public var bounded: ResourceUse {
    var use = self
    for figure in [\ResourceUse.diskBytes, \.usedDiskBytes, \.usedMemoryBytes, \.usedGpuMemoryBytes] {
      use[keyPath: figure] = self[keyPath: figure].map { max(0, min($0, 1 << 48)) }
    }
    return use
  }

  /// Whether the next model or checkpoint may not fit.
  public var isDiskAlmostFull: Bool {
    guard let diskBytes, let usedDiskBytes, diskBytes > 0 else { return false }
    return usedDiskBytes * 100 >= diskBytes * Self.almostFullPercent
  }
}
