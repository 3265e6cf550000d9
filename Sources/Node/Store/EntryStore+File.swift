import GRDB
import NodeCrypto

/// Whether this is the file to which the node wrote last, or a copy of it.
extension EntryStore {
  /// Whether the node last wrote to this very file. A store of an earlier version, which did not note that, counts as
  /// such.
  public func isWrittenFile() throws(StoreError) -> Bool {
    let birth = FileBirth(path: path)
    return try reading { database in
      guard let row = try Row.fetchOne(database, sql: "SELECT inode, made FROM written_file") else { return false }
      let noted: (Int64, Int64) = (try Self.value("inode", of: row), try Self.value("made", of: row))
      return noted == (0, 0) || birth.map { noted == (Int64(bitPattern: $0.inode), $0.nanoseconds) } ?? false
    }
  }

  /// Notes that the node writes to this file from now on. Where the file system cannot tell a copy from the original,
  /// nothing is noted.
  public func noteWrittenFile() throws(StoreError) {
    let birth = FileBirth(path: path)
    try writing { database in
      try database.execute(sql: "DELETE FROM written_file")
      guard let birth else { return }
      try database.execute(
        sql: "INSERT INTO written_file (id, inode, made) VALUES (1, ?, ?)",
        arguments: [Int64(bitPattern: birth.inode), birth.nanoseconds])
    }
  }

  /// Whether the store holds entries of others or addresses of peers: then others may hold the node's own feed.
  public func hasMetOthers() throws(StoreError) -> Bool {
    try reading { database in
      try Bool.fetchOne(
        database,
        sql: """
          SELECT EXISTS (SELECT 1 FROM address)
            OR EXISTS (SELECT 1 FROM entry WHERE author < ?1) OR EXISTS (SELECT 1 FROM entry WHERE author > ?1)
          """, arguments: [node]) ?? true
    }
  }
}
