import Dispatch
import Foundation
import GRDB
import NodeCrypto
import Synchronization

/// An entry as it is stored: exactly the bytes that were signed, and the signature.
public struct StoredEntry: Hashable, Sendable {
  /// Whose feed it belongs to.
  public var author: NodeID
  /// Its position in the feed.
  public var sequence: UInt64
  /// The signed bytes.
  public var bytes: [UInt8]
  /// The signature, 64 bytes.
  public var signature: [UInt8]

  public init(author: NodeID, sequence: UInt64, bytes: [UInt8], signature: [UInt8]) {
    self.author = author
    self.sequence = sequence
    self.bytes = bytes
    self.signature = signature
  }
}

/// A proof of fraud as it is stored: its kind, the entries, and what else was signed.
public struct StoredProof: Hashable, Sendable {
  /// The number of the kind.
  public var kind: UInt8
  /// The author's entries, at least one; the highest sequence among them is the proof's.
  public var entries: [StoredEntry]
  /// The signed bytes of a statement with the signature; both empty where there is none.
  public var statement: [UInt8]
  /// The signature over the statement.
  public var statementSignature: [UInt8]

  public init(kind: UInt8, entries: [StoredEntry], statement: [UInt8] = [], statementSignature: [UInt8] = []) {
    self.kind = kind
    self.entries = entries
    self.statement = statement
    self.statementSignature = statementSignature
  }
}

/// Where a feed begins whose earlier entries are pruned.
public struct StoredBase: Hashable, Sendable {
  /// Whose feed it is.
  public var author: NodeID
  /// The first sequence that is held.
  public var first: UInt64

  public init(author: NodeID, first: UInt64) {
    self.author = author
    self.first = first
  }
}

/// The feeds on disk: one SQLite database in WAL mode.
///
/// What ``append(_:)`` has returned from survives the loss of power: every commit is synced (`synchronous = FULL`). The
/// caller makes that cheap by handing over many entries at once. The live market is derived from the entries. Beside
/// them are proofs of fraud, the market's history (``StoredHistory``), addresses to dial, the keys under which clients have
/// placed orders, which bids may be delivered in pieces that lie apart, and the records of own leases and accounts.
public final class EntryStore: Sendable {
  /// The database's path.
  public let path: String
  /// Whether the last process that wrote to it ended without ``close()``.
  public let wasLeftOpen: Bool

  private let pool: DatabasePool
  /// The reads and writes in progress.
  private let users = DispatchGroup()
  private let isClosed = Atomic(false)
  /// Whose store it is: its own entries are never deleted.
  let node: NodeID

  /// Opens the store, or creates it.
  ///
  /// - Parameters:
  ///   - network: the market whose feeds it holds; a store of another one is refused.
  ///   - node: whose store it is; another node's is refused.
  ///   - hasTakenOver: called when the store belongs to another node, with the last entry of that node's feed. If it
  ///     returns true, since the entry hands over to `node`, the store is `node`'s from then on.
  public init(
    path: String, network: NetworkID, node: NodeID, hasTakenOver: (StoredEntry) -> Bool = { _ in false }
  ) throws(StoreError) {
    self.path = path
    self.node = node
    wasLeftOpen = Self.hasLog(path)
    pool = try Self.guarding(path) {
      var configuration = Configuration()
      configuration.label = "p2pnode.store"
      configuration.busyMode = .timeout(5)
      // Before the pool sets up its log, which writes to the file.
      configuration.prepareDatabase { database in
        if try Self.migrator.hasBeenSuperseded(database) { throw StoreError.laterVersion(path: path) }
      }
      let pool = try DatabasePool(path: path, configuration: configuration)
      try Self.migrator.migrate(pool)
      return pool
    }
    try Self.syncLog(of: path)
    // The pool sets NORMAL when it opens; only FULL makes a commit outlive the loss of power.
    let level = try Self.guarding(path) { [pool] in
      try pool.writeWithoutTransaction { database in
        try database.execute(sql: "PRAGMA synchronous = FULL")
        // A record that is replaced may have held a renter's token.
        try database.execute(sql: "PRAGMA secure_delete = ON")
        return try Int.fetchOne(database, sql: "PRAGMA synchronous")
      }
    }
    guard level == 2 else {
      throw .unusable(path: path, why: "SQLite keeps synchronous at \(level ?? -1); 2 (FULL) is needed")
    }
    try claim(network: network, node: node, hasTakenOver: hasTakenOver)
  }

  private func claim(
    network: NetworkID, node: NodeID, hasTakenOver: (StoredEntry) -> Bool
  ) throws(StoreError) {
    let owner = try writing { database -> (Data, Data)? in
      try database.execute(
        sql: "INSERT INTO owner (id, network, node) SELECT 1, ?, ? WHERE NOT EXISTS (SELECT * FROM owner)",
        arguments: [network, node])
      return try Row.fetchOne(database, sql: "SELECT network, node FROM owner WHERE id = 1").map {
        (try Self.value("network", of: $0), try Self.value("node", of: $0))
      }
    }
    guard let owner, owner.0 == Data(network.bytes) else {
      throw .foreign(path: path, what: "network", found: Hex.encode(owner?.0 ?? Data()), expected: network.hex)
    }
    if let before = NodeID(bytes: owner.1), before != node, let last = try lastEntry(of: before), hasTakenOver(last) {
      try writing { try $0.execute(sql: "UPDATE owner SET node = ?", arguments: [node]) }
      return
    }
    guard owner.1 == Data(node.bytes) else {
      throw .foreign(path: path, what: "node", found: Hex.encode(owner.1), expected: node.hex)
    }
  }

  // MARK: Writing

  /// Keeps entries, proofs, bases, records, history and what is noted of orders in one synced transaction; either all of
  /// them or, when it throws, none. Keeping an entry again changes nothing. Entries before the base of their feed are no
  /// longer restored, and ``deletePruned(of:maximum:)`` deletes them.
  public func append(
    _ entries: [StoredEntry], proofs: [StoredProof] = [], bases: [StoredBase] = [], keys: [StoredKey] = [],
    pieces: [StoredPieces] = [], records: [StoredRecord] = [], history: [StoredHistory] = []
  ) throws(StoreError) {
    try writing { database in
      try Self.insert(entries, into: database)
      for proof in proofs { try Self.insert(proof, into: database) }
      for key in keys { try Self.insert(key, into: database) }
      for bid in pieces { try Self.note(bid, in: database) }
      for record in records { try Self.insert(record, into: database) }
      for base in bases {
        try database.execute(
          sql: """
            INSERT INTO base (author, sequence) VALUES (?, ?)
            ON CONFLICT (author) DO UPDATE SET sequence = MAX(sequence, excluded.sequence)
            """,
          arguments: [base.author, Int64(base.first)])
      }
      for change in history { try Self.apply(change, to: database) }
    }
  }

  /// Forgets the entries of a feed from `sequence` on: they are damaged, and the peers have them. If the feed's base is
  /// among them, it is forgotten, too.
  public func truncate(_ author: NodeID, from sequence: UInt64) throws(StoreError) {
    try writing { database in
      try database.execute(
        sql: "DELETE FROM entry WHERE author = ? AND sequence >= ?", arguments: [author, Int64(sequence)])
      try database.execute(
        sql: "DELETE FROM base WHERE author = ? AND sequence >= ?", arguments: [author, Int64(sequence)])
    }
  }

  /// Replaces the addresses to dial after a restart.
  public func replaceAddresses(_ addresses: [(address: String, node: NodeID)]) throws(StoreError) {
    try writing { database in
      try database.execute(sql: "DELETE FROM address")
      for (index, item) in addresses.enumerated() {
        try database.execute(
          sql: "INSERT OR REPLACE INTO address (address, node, place) VALUES (?, ?, ?)",
          arguments: [item.address, item.node, index])
      }
    }
  }

  // MARK: Reading

  /// The entry at a sequence; nil when it is not held.
  public func entry(of author: NodeID, at sequence: UInt64) throws(StoreError) -> StoredEntry? {
    try entries(of: author, from: sequence, through: sequence, maximumBytes: .max).first
  }

  /// The last entry of a feed; nil when none is held.
  public func lastEntry(of author: NodeID) throws(StoreError) -> StoredEntry? {
    let sql = "SELECT author, sequence, bytes, signature FROM entry WHERE author = ? ORDER BY sequence DESC LIMIT 1"
    return try read(sql, [author], Self.entry).first
  }

  /// The last entry of every feed.
  public func lastEntries() throws(StoreError) -> [StoredEntry] {
    let sql = """
      SELECT author, sequence, bytes, signature FROM entry
      JOIN (SELECT author AS feed, MAX(sequence) AS head FROM entry GROUP BY author)
        ON author = feed AND sequence = head
      ORDER BY author
      """
    return try read(sql, [], Self.entry)
  }

  /// The entries of a feed from one sequence through another, ascending, at most as many as make up `maximumBytes`
  /// (at least one, when there is one).
  public func entries(
    of author: NodeID, from: UInt64, through: UInt64, maximumBytes: Int
  ) throws(StoreError) -> [StoredEntry] {
    try reading { database in
      let rows = try Row.fetchCursor(
        database,
        sql: """
          SELECT author, sequence, bytes, signature FROM entry
          WHERE author = ? AND sequence BETWEEN ? AND ? ORDER BY sequence
          """,
        arguments: [author, Int64(clamping: from), Int64(clamping: through)])
      var out: [StoredEntry] = []
      var size = 0
      while size < maximumBytes, let row = try rows.next() {
        let entry = try Self.entry(row)
        out.append(entry)
        size += entry.bytes.count + entry.signature.count
      }
      return out
    }
  }

  /// Calls `body` with every entry that is not before its feed's base, feed by feed, each feed in its order.
  public func forEachEntry(_ body: (StoredEntry) -> Void) throws(StoreError) {
    try reading { database in
      let rows = try Row.fetchCursor(
        database,
        sql: """
          SELECT entry.author, entry.sequence, bytes, signature FROM entry LEFT JOIN base USING (author)
          WHERE base.sequence IS NULL OR entry.sequence >= base.sequence ORDER BY entry.author, entry.sequence
          """)
      while let row = try rows.next() { body(try Self.entry(row)) }
    }
  }

  /// The addresses kept by ``replaceAddresses(_:)``, in the order in which they were given.
  public func addresses() throws(StoreError) -> [String] {
    try reading { try String.fetchAll($0, sql: "SELECT address FROM address ORDER BY place, address") }
  }

  /// Waits for the reads and writes in progress, moves the write-ahead log into the database and closes it. Later calls
  /// are refused.
  public func close() throws(StoreError) {
    isClosed.store(true, ordering: .sequentiallyConsistent)
    users.wait()
    try Self.guarding(path) {
      try pool.writeWithoutTransaction { _ = try $0.checkpoint(.truncate) }
      try pool.close()
    }
  }

  /// Checks the whole database file for damage beyond single entries.
  ///
  /// - Complexity: O(size of the file).
  public func checkFile() throws(StoreError) {
    let found = try reading { try String.fetchOne($0, sql: "PRAGMA integrity_check(1)") }
    guard found == "ok" else { throw .corrupt(path: path, why: found ?? "it cannot be checked") }
  }

  static func entry(_ row: Row) throws -> StoredEntry {
    StoredEntry(
      author: try author(of: row), sequence: try sequence(of: row), bytes: Array(try value("bytes", of: row) as Data),
      signature: Array(try value("signature", of: row) as Data))
  }

  static func author(of row: Row) throws -> NodeID { try value("author", of: row) }

  static func sequence(of row: Row) throws -> UInt64 {
    guard let sequence = UInt64(exactly: try value("sequence", of: row) as Int64) else { throw badRow("sequence") }
    return sequence
  }

  /// A column's value. In a damaged file it may not have the type that was written.
  static func value<Value: DatabaseValueConvertible>(_ column: String, of row: Row) throws -> Value {
    guard let value = Value.fromDatabaseValue(row[column]) else { throw badRow(column) }
    return value
  }

  private static func badRow(_ column: String) -> DatabaseError {
    DatabaseError(resultCode: .SQLITE_CORRUPT, message: "a row's \(column) is corrupted")
  }

  /// What `convert` makes of a query's rows. It returns nil for those to leave out.
  func read<Value>(
    _ sql: String, _ arguments: StatementArguments = [], _ convert: (Row) throws -> Value?
  ) throws(StoreError) -> [Value] {
    try reading { database in
      let rows = try Row.fetchCursor(database, sql: sql, arguments: arguments)
      var values: [Value] = []
      while let row = try rows.next() {
        if let value = try convert(row) { values.append(value) }
      }
      return values
    }
  }

  func reading<Value>(_ body: (Database) throws -> Value) throws(StoreError) -> Value {
    try using { try $0.read(body) }
  }

  /// Runs `body` in one synced transaction.
  func writing<Value>(_ body: (Database) throws -> Value) throws(StoreError) -> Value {
    try using { try $0.write(body) }
  }

  /// Reads or writes while the database is open. ``close()`` waits for it, since closing frees memory that a read still
  /// uses.
  func using<Value>(_ body: (DatabasePool) throws -> Value) throws(StoreError) -> Value {
    users.enter()
    defer { users.leave() }
    guard !isClosed.load(ordering: .sequentiallyConsistent) else {
      throw .unusable(path: path, why: "it is closed")
    }
    return try Self.guarding(path) { try body(pool) }
  }

  private static func guarding<Value>(_ path: String, _ body: () throws -> Value) throws(StoreError) -> Value {
    do {
      return try body()
    } catch {
      throw error as? StoreError ?? StoreError(error, path: path)
    }
  }
}
