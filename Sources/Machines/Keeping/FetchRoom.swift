/// How much one transfer may bring to this computer.
package struct FetchRoom: Sendable {
  /// No transfer continues with less free space than this.
  package static let leastFreeBytes: Int64 = 1_000_000_000
  /// With less free space than this, a transfer takes only ``tightDiskBytes``.
  private static let spareBytes: Int64 = 5_000_000_000
  private static let tightDiskBytes: Int64 = 100_000_000
  private static let runningAllowanceBytes: Int64 = 1_000_000_000
  private static let lastAllowanceBytes: Int64 = 20_000_000_000

  /// How much may be written.
  let diskBytes: Int64
  /// By how much the copy may grow. It is negative if the copy is far beyond its limit, and nothing is fetched then.
  let growthBytes: Int64
  /// The size of the copy beyond which the machine has sent more than it has listed, apart from replaced files.
  let ceilingBytes: Int64

  /// - Parameter limitBytes: the most that the copy may take; nil if only the disk limits it.
  package init(freeBytes: Int64, limitBytes: Int64? = nil, usedBytes: Int64 = 0) {
    diskBytes = max(freeBytes - Self.spareBytes, min(freeBytes - Self.leastFreeBytes, Self.tightDiskBytes))
    let limitBytes = min(limitBytes ?? .max, .max / 4)
    // Folders and the snapshots of databases are not listed.
    let toleranceBytes = limitBytes / 10
    let remainingBytes = limitBytes - usedBytes
    growthBytes = remainingBytes < -toleranceBytes ? remainingBytes : max(0, remainingBytes)
    ceilingBytes = max(limitBytes, usedBytes) + toleranceBytes
  }

  /// The limit for a copy of files that the renter has not named.
  ///
  /// A copy that has been brought home whole once may keep its size while the next machine runs.
  package static func allowanceBytes(isLast: Bool, isRelayed: Bool, freeBytes: Int64, usedBytes: Int64) -> Int64 {
    let divisor: Int64 = isRelayed ? 10 : 1
    let lastBytes = min(lastAllowanceBytes / divisor, (freeBytes + usedBytes) / 10)
    return isLast ? lastBytes : min(lastBytes, max(runningAllowanceBytes / divisor, usedBytes))
  }
}
