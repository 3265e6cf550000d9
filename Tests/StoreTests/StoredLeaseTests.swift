import GRDB
import NodeCrypto
import Store
import Testing

@Suite("records of leases")
struct StoredLeaseTests {
  private func lease(_ number: UInt64, _ record: [UInt8]) -> StoredLease {
    StoredLease(trade: TradeID(word0: number, word1: 0, word2: 0, word3: 0), record: record)
  }

  @Test("the last record of a lease is there after closing and opening")
  func roundTrip() throws {
    try inTemporaryDirectory { directory in
      let first = try EntryStore(in: directory)
      try first.append([], records: [lease(1, [1]), lease(2, [2])].map(StoredRecord.lease))
      try first.append([entry(1, 1)], records: [lease(1, [3, 4])].map(StoredRecord.lease))
      try first.close()
      let store = try EntryStore(in: directory)
      #expect(try store.lease(lease(1, []).trade) == lease(1, [3, 4]))
      #expect(try store.lease(lease(2, []).trade) == lease(2, [2]))
      #expect(try store.lease(lease(3, []).trade) == nil)
    }
  }

  @Test("a store of an earlier version has its entries, and takes leases")
  func migration() throws {
    try inTemporaryDirectory { directory in
      let earlier = try EntryStore(in: directory)
      try earlier.append([entry(1, 1)])
      let path = earlier.path
      try earlier.close()
      let file = try DatabaseQueue(path: path)
      try file.write { database in
        try database.execute(sql: "DROP TABLE lease")
        try database.execute(sql: "DELETE FROM grdb_migrations WHERE identifier LIKE '8 %'")
      }
      try file.close()
      let store = try EntryStore(in: directory)
      #expect(try store.allEntries().count == 1)
      try store.append([], records: [lease(1, [1])].map(StoredRecord.lease))
      #expect(try store.lease(lease(1, []).trade) == lease(1, [1]))
    }
  }
}
