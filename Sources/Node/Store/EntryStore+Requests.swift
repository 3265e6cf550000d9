import Foundation
import GRDB
import Market
import NodeCrypto

/// A request that came with an idempotency key. Orders have a ``StoredKey`` instead.
public struct StoredRequest: Hashable, Sendable {
  /// A hash of the request.
  public let request: Digest
  /// The body of its answer; nil until it has succeeded.
  public let answer: [UInt8]?

  public init(request: Digest, answer: [UInt8]?) {
    self.request = request
    self.answer = answer
  }
}

extension EntryStore {
  /// Keeps a request under its key, or frees the key with nil. Forgets the requests that are past their time.
  ///
  /// - Parameter time: the present, in milliseconds since the Unix epoch.
  public func setRequest(_ stored: StoredRequest?, under key: Digest, time: Timestamp) throws(StoreError) {
    try writing { database in
      try database.execute(
        sql: "DELETE FROM request_key WHERE key = ? OR time < ?", arguments: [key, time - Self.keyMilliseconds])
      guard let stored else { return }
      let answer = stored.answer.map { Data($0) }
      try database.execute(
        sql: "INSERT INTO request_key VALUES (?, ?, ?, ?)", arguments: [key, stored.request, answer, time])
    }
  }

  /// The request under a key; nil when there is none, or it was too long ago.
  public func request(under key: Digest) throws(StoreError) -> StoredRequest? {
    try using { pool in
      try pool.unsafeRead { database in
        let sql = "SELECT request, answer FROM request_key WHERE key = ?"
        guard let row = try database.rows(sql, [key]).first else { return nil }
        guard let request = Digest(bytes: try Self.value("request", of: row) as Data) else {
          throw DatabaseError(resultCode: .SQLITE_CORRUPT, message: "the hash of a request is damaged")
        }
        let answer = Data.fromDatabaseValue(row["answer"])
        return StoredRequest(request: request, answer: answer.map { Array($0) })
      }
    }
  }
}
