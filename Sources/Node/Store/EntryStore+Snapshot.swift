import GRDB

extension EntryStore {
  /// Copies a store as it is at one instant, while its node may keep writing to it.
  ///
  /// - Parameter shouldCopy: called after that instant, and before anything is copied.
  /// - Returns: whether the copy was made.
  public static func copy(from path: String, to destination: String, if shouldCopy: () throws -> Bool) throws -> Bool {
    var configuration = Configuration()
    configuration.readonly = true
    configuration.busyMode = .timeout(5)
    return try DatabaseQueue(path: path, configuration: configuration).inDatabase { source in
      // A transaction sees the database as it is at its first read.
      try source.beginTransaction(.deferred)
      defer { try? source.rollback() }
      let tables = try Int.fetchOne(source, sql: "SELECT count(*) FROM sqlite_master")
      guard tables != 0 else { throw DatabaseError(resultCode: .SQLITE_CORRUPT, message: "the database is empty") }
      guard try shouldCopy() else { return false }

      let copy = try DatabaseQueue(path: destination)
      let verdict = try copy.inDatabase { target in
        try source.backup(to: target)
        // Pages are copied without being checked, so damage would otherwise show only at the restore.
        return try String.fetchOne(target, sql: "PRAGMA integrity_check(1)")
      }
      try copy.close()
      guard verdict == "ok" else { throw DatabaseError(resultCode: .SQLITE_CORRUPT, message: verdict) }
      return true
    }
  }
}
