import CFiles

/// Which file a path names: its inode, and when the file was made. A copy of a file, by whatever program, differs in
/// both; a file that is renamed, written or restarted with keeps them.
public struct FileBirth: Hashable, Sendable {
  /// The inode's number.
  public let inode: UInt64
  /// When the file was made, in nanoseconds since the Unix epoch.
  public let nanoseconds: Int64

  public init(inode: UInt64, nanoseconds: Int64) {
    self.inode = inode
    self.nanoseconds = nanoseconds
  }

  /// The file at `path`; nil when there is none, or when its file system does not keep when a file was made.
  public init?(path: String) {
    var (inode, nanoseconds): (UInt64, Int64) = (0, 0)
    guard file_birth(path, &inode, &nanoseconds) != 0 else { return nil }
    self.init(inode: inode, nanoseconds: nanoseconds)
  }
}
