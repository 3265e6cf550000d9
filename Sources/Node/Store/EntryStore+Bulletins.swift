import Foundation
import GRDB

/// A bulletin on disk. The store does not read it.
public struct StoredBulletin: Hashable, Sendable {
  /// The hash by which it is known, which also reveals damage to the bytes.
  public let name: UInt64
  /// Its encoding; nil deletes it.
  public let bytes: [UInt8]?

  /// A bulletin, or its deletion.
  public init(name: UInt64, bytes: [UInt8]?) {
    self.name = name
    self.bytes = bytes
  }
}

extension EntryStore {
  static func insert(_ bulletin: StoredBulletin, into database: Database) throws {
    let name = Int64(bitPattern: bulletin.name)
    guard let bytes = bulletin.bytes else {
      return try database.run("DELETE FROM bulletin WHERE name = ?", [name])
    }
    try database.run("INSERT OR REPLACE INTO bulletin VALUES (?, ?)", [name, Data(bytes)])
  }

  public func bulletins() throws(StoreError) -> [StoredBulletin] {
    try read("SELECT * FROM bulletin ORDER BY name") { row in
      try StoredBulletin(
        name: UInt64(bitPattern: Self.value("name", of: row)), bytes: Array(Self.value("bytes", of: row) as Data))
    }
  }
}
