import GRDB
import NodeCrypto
import Store
import TestFiles
import Testing

@Suite("bids whose pieces may lie apart")
struct OrderPiecesTests {
  private func bid(_ number: UInt64, mayLieApart: Bool = true) -> StoredPieces {
    StoredPieces(order: OrderID(word0: number, word1: 0, word2: 0, word3: 0), mayLieApart: mayLieApart)
  }

  @Test("a bid is there after closing and opening, until its pieces may lie apart no longer")
  func roundTrip() throws {
    try inTemporaryDirectory { directory in
      let first = try EntryStore(in: directory)
      #expect(try first.apartBids().isEmpty)
      try first.append([entry(1, 1)], pieces: [bid(2), bid(1), bid(2)])
      try first.close()
      let store = try EntryStore(in: directory)
      #expect(try store.apartBids() == [bid(1).order, bid(2).order])
      try store.append([entry(1, 2)], pieces: [bid(1, mayLieApart: false), bid(3, mayLieApart: false)])
      #expect(try store.apartBids() == [bid(2).order])
    }
  }

  @Test("a bid and the entry that it came with are both on disk or neither is")
  func atomic() throws {
    try inTemporaryDirectory { directory in
      let store = try EntryStore(in: directory)
      let other = try DatabaseQueue(path: store.path)
      try other.write {
        try $0.execute(
          sql: "CREATE TRIGGER refuse BEFORE INSERT ON apart_bid BEGIN SELECT RAISE(ABORT, 'refused'); END")
      }
      #expect(throws: StoreError.self) { try store.append([entry(1, 1)], pieces: [bid(1)]) }
      #expect(try store.allEntries().isEmpty && store.apartBids().isEmpty)
    }
  }

  @Test("a store of an earlier version has its entries, and no bid whose pieces may lie apart")
  func migration() throws {
    try inTemporaryDirectory { directory in
      let earlier = try EntryStore(in: directory)
      try earlier.append([entry(1, 1)])
      let path = earlier.path
      try earlier.close()
      let file = try DatabaseQueue(path: path)
      try file.write { database in
        try database.execute(sql: "DROP TABLE apart_bid")
        try database.execute(sql: "DELETE FROM grdb_migrations WHERE identifier LIKE '7 %'")
      }
      try file.close()
      let store = try EntryStore(in: directory)
      #expect(try store.allEntries().count == 1 && store.apartBids().isEmpty)
      try store.append([entry(1, 2)], pieces: [bid(1)])
      #expect(try store.apartBids() == [bid(1).order])
    }
  }
}
