import Files
import Glibc
import SystemPackage

extension EntryStore {
  /// Whether the write-ahead log has anything in it. Closing empties it.
  static func hasLog(_ path: String) -> Bool {
    Stat(of: path + "-wal").map { $0.size > 0 } ?? false
  }

  /// Syncs the write-ahead log. A killed process may have left commits in it that were written but not synced. They are
  /// read like all others, and the node relies on everything that it has read to survive a loss of power; but SQLite
  /// itself would sync them only with the next commit.
  static func syncLog(of path: String) throws(StoreError) {
    guard let file = try? FileDescriptor(opening: path + "-wal") else { return }
    defer { file.release() }
    guard fdatasync(file.rawValue) == 0 else { throw .failing(path: path, why: Errno(rawValue: errno).description) }
  }
}
