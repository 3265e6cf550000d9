import Foundation
import GRDB
import NodeCrypto

/// Something that is kept for ever and that no feed has. It takes the place of what was kept of the same thing before.
public enum StoredRecord: Hashable, Sendable {
  /// The documents of a lease.
  case lease(StoredLease)
  /// The encoded record of the account between one of this node's keys and another node.
  case account(own: NodeID, other: NodeID, record: [UInt8])
  /// A time in which a GPU could be leased.
  case service(GPUService)
}

/// A time in which a GPU of this node's worker could be leased. What was not leased of it was idle.
public struct GPUService: Hashable, Sendable {
  /// The GPU's id.
  public let gpu: String
  /// Its class.
  public let gpuClass: String
  /// The name of its machine.
  public let machine: String
  /// The beginning, in milliseconds since 1970.
  public let sinceMs: Int64
  /// The end so far.
  public var untilMs: Int64

  /// A time of service.
  public init(gpu: String, gpuClass: String, machine: String, sinceMs: Int64, untilMs: Int64) {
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
    case .lease(let lease): try insert(lease, into: database)
    case .account(let own, let other, let record):
      try database.execute(
        sql: "INSERT OR REPLACE INTO account VALUES (?, ?, ?)",
        arguments: [Data(own.bytes), Data(other.bytes), Data(record)])
    case .service(let time):
      try database.execute(
        sql: "INSERT OR REPLACE INTO gpu_service VALUES (?, ?, ?, ?, ?)",
        arguments: [time.gpu, time.sinceMs, time.untilMs, time.gpuClass, time.machine])
    }
  }

  /// The encoded records of all accounts.
  public func accounts() throws(StoreError) -> [[UInt8]] { try records(in: "account") }

  /// The encoded records of all leases.
  public func leases() throws(StoreError) -> [[UInt8]] { try records(in: "lease") }

  private func records(in table: String) throws(StoreError) -> [[UInt8]] {
    try using { pool in try pool.read { try Data.fetchAll($0, sql: "SELECT record FROM \(table)").map(Array.init) } }
  }

  /// All times of service, the oldest first.
  public func services() throws(StoreError) -> [GPUService] {
    try using { pool in
      try pool.read { database in
        try Row.fetchAll(database, sql: "SELECT * FROM gpu_service ORDER BY since").map { row in
          try GPUService(
            gpu: Self.value("gpu", of: row), gpuClass: Self.value("class", of: row),
            machine: Self.value("machine", of: row),
            sinceMs: Self.value("since", of: row), untilMs: Self.value("until", of: row))
        }
      }
    }
  }
}
