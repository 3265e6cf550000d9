import Files
import Foundation
import Market
import SystemPackage

/// Tells whether a file or a folder has changed, without reading it.
struct FileVersion: Equatable, Sendable {
  private let inode: Inode
  private let modifiedNanoseconds: Int128

  /// Nil if there is nothing at the path.
  init?(of path: String) {
    guard let status = Stat(of: path) else { return nil }
    inode = status.inode
    modifiedNanoseconds = status.modifiedNanoseconds
  }

  var modifiedMs: Timestamp { Timestamp(milliseconds: Int64(clamping: modifiedNanoseconds / 1_000_000)) }
}
