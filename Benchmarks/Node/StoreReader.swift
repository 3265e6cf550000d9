import GRDB
import Gossip
import NodeCrypto

import struct Foundation.Data

/// Reads the store of a running node.
struct StoreReader {
  private let database: DatabaseQueue

  /// A reader of the store at `path`.
  init(path: String) throws {
    var configuration = Configuration()
    configuration.readonly = true
    database = try DatabaseQueue(path: path, configuration: configuration)
  }

  /// Whether the store has an entry of `author` at `sequence`.
  func holds(_ author: NodeID, at sequence: UInt64) throws -> Bool {
    try database.read { database in
      let statement = try database.cachedStatement(sql: "SELECT 1 FROM entry WHERE author = ? AND sequence = ?")
      return try Int.fetchOne(statement, arguments: [Data(author.bytes), Int64(sequence)]) != nil
    }
  }

  /// The bytes of the pages that are in use. Free pages do not count, because new entries fill them.
  func usedBytes() throws -> Int {
    try database.read { database in
      func pragma(_ name: String) throws -> Int { try Int.fetchOne(database, sql: "PRAGMA \(name)") ?? 0 }
      return try (pragma("page_count") - pragma("freelist_count")) * pragma("page_size")
    }
  }

  /// The entries of a feed after `sequence`.
  func entries(of author: NodeID, after sequence: UInt64) throws -> [SignedEntry] {
    try database.read { database in
      let statement = try database.cachedStatement(
        sql: "SELECT bytes, signature FROM entry WHERE author = ? AND sequence > ? ORDER BY sequence")
      let rows = try GRDB.Row.fetchAll(statement, arguments: [Data(author.bytes), Int64(clamping: sequence)])
      return try rows.map { row in
        try SignedEntry(bytes: Array(row[0] as Data), signature: Array(row[1] as Data), maximumBytes: .max)
      }
    }
  }
}
