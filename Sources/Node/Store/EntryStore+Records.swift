import Foundation
import GRDB
import Market

/// Something that no feed has. It takes the place of what was kept of the same thing before.
public enum StoredRecord: Hashable, Sendable {
  /// Rows of the ledger.
  case ledger([LedgerRow])
  /// A time in which a GPU could be leased.
  case service(GPUService)
  /// A profile or the proof of a broken lease.
  case bulletin(StoredBulletin)
}

/// A row of the ledger of leases and accounts. The store does not read it, so a new kind needs no new table.
public struct LedgerRow: Hashable, Sendable {
  /// What it holds, as the ledger numbers it.
  public let kind: Int
  /// Unique within its kind.
  public let key: [UInt8]
  /// The value; nil deletes the row.
  public let bytes: [UInt8]?

  /// A row, or its deletion.
  public init(kind: Int, key: [UInt8], bytes: [UInt8]?) {
    self.kind = kind
    self.key = key
    self.bytes = bytes
  }
}

/// A time in which a GPU of this node's worker could be leased. What was not leased of it was idle.
public struct GPUService: Hashable, Sendable {
  /// The GPU's id.
  public let gpu: String
  public let gpuClass: String
  /// The name of its machine.
  public let machine: String
  /// The beginning, in milliseconds since 1970.
  public let sinceMs: Timestamp
  /// The end so far.
  public var untilMs: Timestamp

  public init(gpu: String, gpuClass: String, machine: String, sinceMs: Timestamp, untilMs: Timestamp) {
    self.gpu = gpu
    self.gpuClass = gpuClass
    self.machine = machine
    self.sinceMs = sinceMs
    self.untilMs = untilMs
  }
}

extension EntryStore {
  static func insert(_ record: StoredRecord, into database: Database) throws {
    switch record {
    case .ledger(let rows):
      for row in rows { try insert(row, into: database) }
    case .bulletin(let bulletin): try insert(bulletin, into: database)
    case .service(let time):
      try database.execute(
        sql: "INSERT OR REPLACE INTO gpu_service VALUES (?, ?, ?, ?, ?)",
        arguments: [time.gpu, time.sinceMs, time.untilMs, time.gpuClass, time.machine])
    }
  }

  private static func insert(_ row: LedgerRow, into database: Database) throws {
    guard let bytes = row.bytes else {
      return try database.run("DELETE FROM ledger WHERE kind = ? AND key = ?", [row.kind, Data(row.key)])
    }
    try database.run("INSERT OR REPLACE INTO ledger VALUES (?, ?, ?)", [row.kind, Data(row.key), Data(bytes)])
  }

  /// All rows of the ledger, by kind and key.
  public func ledgerRows() throws(StoreError) -> [LedgerRow] {
    try read("SELECT * FROM ledger ORDER BY kind, key") { row in
      try LedgerRow(
        kind: Self.value("kind", of: row), key: Array(Self.value("key", of: row) as Data),
        bytes: Array(Self.value("bytes", of: row) as Data))
    }
  }

  /// The bytes of the ledger's rows of one kind, in the order of `keys`; nil for a row that does not exist.
  public func ledgerBytes(ofKind kind: Int, keys: [[UInt8]]) throws(StoreError) -> [[UInt8]?] {
    try reading { database in
      let query = try database.cachedStatement(sql: "SELECT bytes FROM ledger WHERE kind = ? AND key = ?")
      return try keys.map { try Data.fetchOne(query, arguments: [kind, Data($0)]).map(Array.init) }
    }
  }

  /// All times of service, the oldest first.
  public func services() throws(StoreError) -> [GPUService] {
    try read("SELECT * FROM gpu_service ORDER BY since") { row in
      try GPUService(
        gpu: Self.value("gpu", of: row), gpuClass: Self.value("class", of: row),
        machine: Self.value("machine", of: row),
        sinceMs: Self.value("since", of: row), untilMs: Self.value("until", of: row))
    }
  }
}
