import Glibc

extension EntryStore {
  /// Whether the write-ahead log has anything in it. Closing empties it.
  static func hasLog(_ path: String) -> Bool {
    var status = stat()
    return stat(path + "-wal", &status) == 0 && status.st_size > 0
  }

  /// Syncs the write-ahead log. A killed process may have left commits in it that were written but not synced. They are
  /// read like all others, and the node relies on everything that it has read to survive a loss of power; but SQLite
  /// itself would sync them only with the next commit.
  static func syncLog(of path: String) throws(StoreError) {
    let file = open(path + "-wal", O_RDONLY | O_CLOEXEC)
    guard file >= 0 else { return }
    defer { Glibc.close(file) }
    guard fdatasync(file) == 0 else { throw .failing(path: path, why: String(cString: strerror(errno))) }
  }
}
