import Market

/// When a machine's disk has last reached a new high. A download that starts over and over reaches none.
package struct DownloadProgress: Codable, Hashable, Sendable {
  /// More than a stuck server's log adds while it is waited for.
  private static let stepKiB: Int64 = 64 << 10

  private let freeKib: Int64
  package let timeMs: Timestamp

  /// The progress after a look at the disk.
  package init(freeKiB: Int64, now: Timestamp, after former: DownloadProgress?) {
    if let former, freeKiB > former.freeKib - Self.stepKiB {
      self = former
    } else {
      freeKib = freeKiB
      timeMs = now
    }
  }
}
