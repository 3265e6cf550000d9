import Foundation
import Market

/// Tells whether a file or a folder has changed, without reading it.
struct FileVersion: Equatable, Sendable {
  private let inode: UInt
  private let modifiedNanoseconds: Int128

  /// Nil if there is nothing at the path.
  init?(of path: String) {
    var status = stat()
    guard stat(path, &status) == 0 else { return nil }
    inode = UInt(status.st_ino)
    modifiedNanoseconds = Int128(status.st_mtim.tv_sec) * 1_000_000_000 + Int128(status.st_mtim.tv_nsec)
  }

  var modifiedMs: Timestamp { Timestamp(milliseconds: Int64(clamping: modifiedNanoseconds / 1_000_000)) }
}
