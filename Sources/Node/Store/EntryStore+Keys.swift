import Foundation
import GRDB
import Market
import NodeCrypto

/// The idempotency key under which a client has placed an order. It is stored in the same transaction as the entry that
/// places the order, so that a request that is repeated after a crash finds both or neither.
public struct StoredKey: Hashable, Sendable {
  /// A hash of the key.
  public var key: Digest
  /// A hash of the request.
  public var request: Digest
  public var order: OrderID
  /// When the order was placed, in milliseconds since the Unix epoch.
  public var time: Timestamp

  public init(key: Digest, request: Digest, order: OrderID, time: Timestamp) {
    self.key = key
    self.request = request
    self.order = order
    self.time = time
  }
}

/// Keys of orders.
extension EntryStore {
  /// How long a key is kept at least, in milliseconds.
  public static let keyMilliseconds: TimeSpan = 24 * 3_600_000

  /// Keeps a key, and forgets those that are past their time.
  static func insert(_ key: StoredKey, into database: Database) throws {
    try database.run("DELETE FROM order_key WHERE time < ?", [key.time - keyMilliseconds])
    try database.run(
      "INSERT OR IGNORE INTO order_key (key, request, order_id, time) VALUES (?, ?, ?, ?)",
      [key.key, key.request, key.order, key.time])
  }

  /// The order that was placed under a key; nil when there is none, or it was too long ago.
  public func orderKey(_ key: Digest) throws(StoreError) -> StoredKey? {
    try using { pool in
      // Every bid waits for this, and a single statement needs no transaction around it.
      try pool.unsafeRead { database in
        let sql = "SELECT request, order_id, time FROM order_key WHERE key = ?"
        guard let row = try database.rows(sql, [key]).first,
          let request = Digest(bytes: try Self.value("request", of: row) as Data),
          let order = OrderID(bytes: try Self.value("order_id", of: row) as Data)
        else { return nil }
        return StoredKey(key: key, request: request, order: order, time: try Self.value("time", of: row))
      }
    }
  }
}
